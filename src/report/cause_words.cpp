// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/report/cause_words.hpp"

#include "ballast/report/words.hpp"

namespace ballast::report {

std::string cause_text(const plan::Plan& plan, const plan::Blocked& blocked) {
  plan::Blocked cause{
      blocked.step, blocked.code, blocked.text, blocked.subject, {}, {}, {}, {}, {}};
  // The headline names the cluster, unless the plan has several.
  if (cause.subject.kind == "cluster" && plan.cluster.find("objects") == nullptr)
    cause.subject = {};
  const std::string text = blocked_text(cause);
  const bool lacks_code = plan.system == plan::System::Fdb && !blocked.text.empty();
  return lacks_code ? coded_text(plan.system, {blocked.code, text}) : text;
}

std::vector<std::string> cause_values(const plan::Plan& plan, const plan::Blocked& blocked) {
  std::vector<std::string> lines;
  if (plan.system == plan::System::Ganeti) return lines;
  if (!blocked.required.is_null()) lines.push_back("Required: " + value_text(blocked.required));
  if (!blocked.observed.is_null()) lines.push_back("Found: " + value_text(blocked.observed));
  return lines;
}

}  // namespace ballast::report

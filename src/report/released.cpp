// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include "core/file.hpp"
#include "report/check_output.hpp"
#include "report/formats.hpp"

namespace ballast::report {

std::string check_to_text(const plan::Plan& plan, const PlanCheck& check) {
  return check_summary(plan, check) + "\n" + check_details(plan, check);
}

std::string check_to_json(const plan::Plan& plan, const PlanCheck& check) {
  return value_to_json(check_value(plan, check));
}

Status write_plan_metrics(const plan::Plan& plan, const std::string& file) {
  Metrics metrics;
  add_plan(plan, metrics);
  return write_file(file, metrics.text());
}

Status write_document_metrics(const Document& document, const std::string& file) {
  Metrics metrics;
  add_document(document, metrics);
  return write_file(file, metrics.text());
}

}  // namespace ballast::report

// SPDX-License-Identifier: BSD-2-Clause
// Prints the registry of rules for rules_test.py, with one JSON object in each line.
#include <array>
#include <iostream>
#include <utility>

#include "fdb/checks/warnings.hpp"
#include "operators/rules/pods.hpp"
#include "tidb/checks/rules.hpp"

namespace {

using namespace ballast;

void print(std::string_view scope, const operators::Registry& registry) {
  for (const auto& [about, sample, judges_field] : registry) {
    const operators::ConsequenceRow& consequence = consequence_row(about->consequence);
    doc::Tree object = doc::Tree::map({{"judges_field", doc::Tree::boolean(judges_field)}});
    for (const auto& [key, text] :
         {std::pair("scope", scope),
          {"sample", std::array{"Pod", "FoundationDBCluster", "TidbCluster"}.at(
                         static_cast<std::size_t>(sample))},
          {"name", about->name},
          {"summary", about->summary},
          {"consequence", consequence.words},
          {"severity", to_string(consequence.severity)},
          {"hfdb", about->code_in(plan::System::Fdb)},
          {"htidb", about->code_in(plan::System::Tidb)},
          {"fields", about->fields},
          {"needs", needs_text(about->needs)},
          {"options", about->options},
          {"evidence", about->evidence},
          {"before", about->before},
          {"failing", about->failing},
          {"passing", about->passing}})
      object.set(key, doc::Tree::string(std::string(text)));
    std::cout << doc::emit_json(object) << '\n';
  }
}

}  // namespace

int main() {
  print("Both databases", operators::shared_rules());
  print("FoundationDB", fdb::own_rules());
  print("TiDB", tidb::own_rules());
}

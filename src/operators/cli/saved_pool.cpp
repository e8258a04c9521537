// SPDX-License-Identifier: BSD-2-Clause
// The directory of `kubectl ballast roll --save`.
#include "operators/cli/saved_pool.hpp"

#include <algorithm>

#include "core/collect.hpp"
#include "core/file.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "operators/input/saved_input.hpp"
#include "plan/gate.hpp"

namespace ballast::operators {
namespace {

constexpr std::string_view kPoolStart = R"({"format":"ballast-pool","version":1,)";

std::string unread_json(const UnreadDatabase& one) {
  return fmt::format(R"({{"label":{},"reason":{},"nodes":{}}})", plan::jq_text(one.label),
                     plan::jq_text(one.reason),
                     one.nodes ? plan::jq_list({one.nodes->begin(), one.nodes->end()}) : "null");
}

}  // namespace

std::string saved_name(std::string label) {
  std::ranges::replace(label, '/', '_');
  return label;
}

bool is_saved_pool(const std::string& directory) {
  return read_file_raw(directory + "/" + kPoolFile).value_or("").contains(R"("ballast-pool")");
}

std::string saved_pool_text(const Pool& pool, const std::string& objects) {
  const auto assumption_json = [](const CodedText& one) {
    return fmt::format(R"({{"code":{},"text":{}}})", plan::jq_text(one.code),
                       plan::jq_text(one.text));
  };
  return fmt::format(
      "{}\n\"cluster_uid\":{},\n\"databases\":{},\n\"unread\":[{}],\n\"assumptions\":[{}],"
      "\n\"objects\":{}}}\n",
      kPoolStart, plan::jq_text(pool.cluster_uid),
      plan::jq_list(mapped(pool.databases, [](const auto& one) { return one->facts().label(); })),
      joined(pool.unread, ",", unread_json), joined(pool.assumptions, ",", assumption_json),
      objects);
}

Result<Pool> read_saved_pool(const std::string& directory, const PoolLoader& load) {
  const std::string file = directory + "/" + kPoolFile;
  const auto documents = read_file(file).and_then(
      [&](const std::string& text) { return doc::parse_json(text, file); });
  if (!documents) return fail(documents.error());
  if (documents->size() != 1 || text_at(documents->front(), {"version"}) != "1" ||
      documents->front().at({"objects", "items"}) == nullptr)
    return fail("expected version 1 of the file that kubectl ballast roll --save writes",
                {file, 1, 1});
  const doc::Tree& index = documents->front();
  Pool pool;
  pool.cluster_uid = text_at(index, {"cluster_uid"});
  for (const doc::Tree& label : doc::items_of(index.find("databases"))) {
    const std::string path = directory + "/" + saved_name(label.text());
    const auto saved = read_saved_input(path);
    if (!saved) return fail(saved.error());
    auto one = load(path, saved->kind == "FoundationDBCluster");
    if (!one) return fail(one.error());
    pool.databases.push_back(std::move(one->databases.front()));
  }
  for (const doc::Tree& one : doc::items_of(index.find("unread"))) {
    const doc::Tree& nodes = doc::value_at(one, {"nodes"});
    const auto names = mapped(nodes.items(), [](const doc::Tree& node) { return node.text(); });
    pool.unread.push_back(
        {text_at(one, {"label"}), text_at(one, {"reason"}),
         nodes.is_list() ? std::optional(NameSet(names.begin(), names.end())) : std::nullopt});
  }
  for (const doc::Tree& one : doc::items_of(index.find("assumptions")))
    pool.assumptions.push_back({text_at(one, {"code"}), text_at(one, {"text"})});
  for (const doc::Tree& object : doc::items_of(index.at({"objects", "items"})))
    pool.objects.add(object);
  return pool;
}

}  // namespace ballast::operators

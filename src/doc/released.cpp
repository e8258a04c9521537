// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include <algorithm>
#include <deque>
#include <map>
#include <sstream>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include "doc/manifest.hpp"
#include "doc/reader.hpp"
#include "doc/repeated_keys.hpp"
#include "doc/tree.hpp"
#include "doc/yaml_reader.hpp"

namespace ballast::doc {
namespace {

/// An entry of a mapping, from its key up to the next key.
struct OverriddenEntry {
  std::string key;
  YAML::Mark start;
  int end = 0;
  int overriding_line = 0;
};

class RepeatFinder : public YAML::EventHandler {
 public:
  std::vector<OverriddenEntry> found;

  void OnDocumentStart(const YAML::Mark& mark) override {
    // After a stray comma, the parser would report empty documents for ever.
    if (mark.pos <= document_start_) throw YAML::ParserException(mark, "no progress");
    document_start_ = mark.pos;
  }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& /*mark*/, YAML::anchor_t /*anchor*/) override { starts_key(); }
  void OnAlias(const YAML::Mark& /*mark*/, YAML::anchor_t /*anchor*/) override { starts_key(); }
  void OnSequenceStart(const YAML::Mark& /*mark*/, const std::string& /*tag*/,
                       YAML::anchor_t /*anchor*/, YAML::EmitterStyle::value /*style*/) override {
    starts_key();
    open_.emplace_back();
  }
  void OnMapStart(const YAML::Mark& /*mark*/, const std::string& /*tag*/, YAML::anchor_t /*anchor*/,
                  YAML::EmitterStyle::value /*style*/) override {
    starts_key();
    open_.emplace_back().is_map = true;
  }
  void OnSequenceEnd() override { open_.pop_back(); }
  void OnMapEnd() override { open_.pop_back(); }

  void OnScalar(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t /*anchor*/,
                const std::string& text) override {
    if (!starts_key()) return;
    Collection& map = open_.back();
    if (map.last != nullptr) map.last->end = mark.pos;
    const auto [entry, is_new] = map.entries.try_emplace(text);
    if (!is_new && text != "<<") {
      found.push_back(entry->second);
      found.back().overriding_line = mark.line + 1;
    }
    entry->second = {text, mark};
    map.last = &entry->second;
  }

 private:
  struct Collection {
    bool is_map = false;
    std::size_t nodes = 0;
    std::map<std::string, OverriddenEntry> entries;
    OverriddenEntry* last = nullptr;
  };

  /// Counts a node. In a mapping, keys and values alternate.
  bool starts_key() {
    return !open_.empty() && open_.back().is_map && open_.back().nodes++ % 2 == 0;
  }

  std::deque<Collection> open_;  ///< a deque does not move its elements, so `last` stays valid
  int document_start_ = -1;
};

}  // namespace

std::vector<CodedText> drop_repeated_keys(std::string& text, const std::string& file) {
  const auto strict = parse_documents(text, file);
  if (strict || !is_duplicate_key(strict.error())) return {};
  RepeatFinder finder;
  try {
    std::istringstream stream(text);
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(finder)) {
    }
  } catch (const YAML::Exception&) {
    return {};
  }
  std::string kept = text;
  std::vector<CodedText> assumptions;
  for (const OverriddenEntry& entry : finder.found) {
    std::replace_if(
        kept.begin() + entry.start.pos, kept.begin() + entry.end, [](char c) { return c != '\n'; },
        ' ');
    assumptions.push_back(repeated_key(entry.key, file,
                                       static_cast<std::size_t>(entry.overriding_line),
                                       static_cast<std::size_t>(entry.start.line) + 1));
  }
  if (!parse_documents(kept, file)) return {};
  text = std::move(kept);
  return assumptions;
}

}  // namespace ballast::doc

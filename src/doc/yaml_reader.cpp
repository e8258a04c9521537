// SPDX-License-Identifier: BSD-2-Clause
// The reader of YAML.
#include "doc/yaml_reader.hpp"

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <sstream>
#include <unordered_map>

#include "core/numbers.hpp"
#include "core/terminal_text.hpp"
#include "doc/manifest.hpp"
#include "doc/reader.hpp"
#include "doc/yaml_line_breaks.hpp"

namespace ballast::doc {

// YAML by the events of yaml-cpp, which keeps places and the text of scalars; what that parser lets
// pass is refused here.

namespace {

constexpr std::size_t kTextPerNode = 100;  ///< bytes of text that weigh as much as a node

/// Skips the anchor, the tag and the comments in front of a scalar.
std::size_t skip_properties(std::string_view text, std::size_t offset) {
  while (offset < text.size() && std::string_view("&!#").contains(text[offset])) {
    offset = text.find_first_of(text[offset] == '#' ? "\n" : " \t\r\n", offset);
    offset = text.find_first_not_of(" \t\r\n", offset);
  }
  return std::min(offset, text.size());
}

/// Carries an error of ours through the foreign parser.
struct Stop {
  Error error;
};

struct Anchor {
  Tree node;
  std::size_t weight = 0;
  std::size_t height = 0;
  bool complete = false;
};

/// The value of a `<<` key.
struct Merge {
  Tree source;
  std::size_t after = 0;  ///< the number of entries before the key
};

/// A list or map whose end has not come yet.
struct Frame {
  Tree node;
  KeySet keys;
  std::vector<Merge> merges;
  std::string key;
  Position key_position;
  std::size_t key_offset = 0;
  std::size_t weight = 1;
  std::size_t height = 1;
  YAML::anchor_t anchor = 0;
  bool is_flow = false;
  bool has_key = false;
  bool is_merge = false;
  bool has_repeats = false;
};

/// In YAML 1.2, the map's own keys win over merged ones, wherever they are.
void merge_absent(Frame& frame, const Tree& source) {
  for (const Tree& item : source.items()) merge_absent(frame, item);
  for (const auto& [key, value] : source.entries()) {
    auto& entries = frame.node.entries();
    if (frame.keys.add(entries, key)) entries.emplace_back(key, value);
  }
}

/// kubectl assigns the keys from top to bottom, so a merge overrides the keys above it. In a list
/// of merged maps, the first one wins.
void assign_in_order(Frame& frame, std::vector<CodedText>* repeats) {
  std::vector<Tree::Entry> own = std::exchange(frame.node.entries(), {});
  auto& entries = frame.node.entries();
  std::unordered_map<std::string, std::size_t> indexes;
  const auto assign = [&](Tree::Entry entry) {
    const auto [found, is_new] = indexes.try_emplace(entry.first, entries.size());
    if (is_new) {
      entries.push_back(std::move(entry));
    } else {
      entries[found->second] = std::move(entry);
    }
  };
  std::unordered_map<std::string, std::size_t> lines;
  auto merge = frame.merges.begin();
  for (std::size_t i = 0; i <= own.size(); ++i) {
    for (; merge != frame.merges.end() && merge->after == i; ++merge) {
      const Tree& source = merge->source;
      std::ranges::for_each(source.entries(), assign);
      for (auto map = source.items().rbegin(); map != source.items().rend(); ++map)
        std::ranges::for_each(map->entries(), assign);
    }
    if (i == own.size()) break;
    const Place place = own[i].second.key_place();
    const std::size_t earlier = std::exchange(lines[own[i].first], place.line);
    if (earlier != 0 && repeats != nullptr)
      repeats->push_back(repeated_key(own[i].first, place.file, place.line, earlier));
    assign(std::move(own[i]));
  }
}

class Builder : public YAML::EventHandler {
 public:
  Builder(const Source& source, Dialect dialect, std::vector<CodedText>* repeats)
      : source_(source), dialect_(dialect), repeats_(repeats) {}

  std::vector<Tree> take() { return std::move(documents_); }

  void OnDocumentStart(const YAML::Mark& mark) override {
    anchors_.clear();
    const bool is_first = documents_seen_++ == 0;
    // The parser leaves a "," where it stands, and would find an empty document there for ever.
    if (!is_first && offset(mark) <= last_start_) {
      stop(source_.error_at(offset(mark), "expected a document"));
    }
    last_start_ = offset(mark);
    check(check_document_start(source_, offset(mark), is_first));
    // kubectl ignores everything between "..." and the next "---".
    is_ignored_ =
        is_kubectl() && !is_first && !source_.text().substr(offset(mark)).starts_with("---");
  }
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    if (expects_key()) stop(source_.error_at(offset(mark), "expected a key"));
    const bool follows_key = !frames_.empty() && frames_.back().has_key;
    if (follows_key && !frames_.back().is_flow && frames_.back().key_offset == offset(mark)) {
      stop(source_.error_at(offset(mark), "expected a colon after the key"));
    }
    const bool is_written =
        std::string_view("~nN").find(char_at(offset(mark))) != std::string_view::npos;
    add(Tree(), follows_key && !is_written ? frames_.back().key_position : position(mark), anchor,
        1, 1);
  }

  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const Anchor& target = anchors_.at(anchor);
    const bool is_scalar = target.node.is_scalar() && !target.node.is_null();
    if (expects_key() && !(is_kubectl() && is_scalar))
      stop(source_.error_at(offset(mark), "expected a key that is a string"));
    if (!target.complete) {
      Error endless =
          source_.error_at(offset(mark), "expected an alias to something outside of itself");
      endless.code = kOverLimit;
      stop(std::move(endless));
    }
    if (frames_.size() + target.height > kMaxNesting)
      stop(too_deep(source_.place_at(offset(mark))));
    expand(target.weight, position(mark));
    if (expects_key()) return take_key(mark, kubectl_key(target.node), false);
    if (is_kubectl() && target.node.is_list() && !frames_.empty() && frames_.back().is_merge)
      stop(source_.error_at(offset(mark), "kubectl merges only an alias to a mapping"));
    add(target.node, position_of(target.node.place()), 0, target.weight, target.height);
  }

  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& scanned) override {
    check(check_scalar(source_, offset(mark), tag == "?",
                       frames_.empty() || !frames_.back().is_flow));
    const std::string text = text_of_scalar(mark, tag, scanned);
    const bool is_key = expects_key();
    if (is_key && !is_kubectl()) {
      take_key(mark, text, tag == "?" && text == "<<");
      if (anchor == 0) return;
    }
    auto node = is_kubectl()
                    ? kubectl_tagged(tag, text)
                    : resolve_tagged(dialect_ == Dialect::Strings && tag == "?" ? "!" : tag, text);
    if (!node) stop(source_.error_at(offset(mark), node.error().message));
    if (is_key && is_kubectl()) {
      take_key(mark, kubectl_key(*node),
               text == "<<" && (tag == "?" || tag == "tag:yaml.org,2002:merge"));
      if (anchor == 0) return;
    }
    const std::size_t weight = 1 + text.size() / kTextPerNode;
    if (!is_key) return add(std::move(*node), position(mark), anchor, weight, 1);
    node->set_origin(source_.file(), position(mark));
    keep(anchor, *node, position(mark), weight, 1);
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value style) override {
    check_tag(mark, tag, "tag:yaml.org,2002:seq");
    open(Tree::list(), mark, anchor, style);
  }
  void OnSequenceEnd() override { close(); }

  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value style) override {
    check_tag(mark, tag, "tag:yaml.org,2002:map");
    open(Tree::map(), mark, anchor, style);
  }
  void OnMapEnd() override { close(); }

 private:
  [[noreturn]] static void stop(Error error) { throw Stop{std::move(error)}; }
  static void check(const Status& status) {
    if (!status) stop(status.error());
  }
  [[nodiscard]] bool is_kubectl() const { return dialect_ == Dialect::Kubectl; }
  void check_tag(const YAML::Mark& mark, const std::string& tag, std::string_view own) const {
    if (is_kubectl() || tag == "?" || tag == "!" || tag == own) return;
    stop(source_.error_at(
        offset(mark), "unsupported YAML tag; use no tag, or a matching tag of the core schema"));
  }

  [[nodiscard]] std::size_t offset(const YAML::Mark& mark) const {
    return std::min(static_cast<std::size_t>(std::max(mark.pos, 0)), source_.text().size());
  }
  static Position position(const YAML::Mark& mark) {
    return {static_cast<std::uint32_t>(mark.line + 1), static_cast<std::uint32_t>(mark.column + 1)};
  }
  [[nodiscard]] char char_at(std::size_t at) const {
    return at < source_.text().size() ? source_.text()[at] : ' ';
  }
  [[nodiscard]] bool expects_key() const {
    return !frames_.empty() && frames_.back().node.is_map() && !frames_.back().has_key;
  }

  [[nodiscard]] std::string text_of_scalar(const YAML::Mark& mark, const std::string& tag,
                                           const std::string& scanned) const {
    Result<std::string> text = scanned;
    if (tag != "?") {
      const std::size_t start = skip_properties(source_.text(), offset(mark));
      text = with_all_line_breaks(source_, start, scanned);
    }
    if (!text) stop(text.error());
    if (first_invalid_utf8(*text) != std::string::npos) return with_whole_escapes(*text);
    return std::move(*text);
  }

  /// What the anchors and aliases so far stand for grows by that.
  void expand(std::size_t weight, Position at) {
    expanded_ += weight;
    const std::size_t most = max_expansion(source_.text().size());
    if (expanded_ > most) stop(too_large(source_.place(at), most));
  }

  void take_key(const YAML::Mark& mark, const std::string& text, bool is_merge) {
    Frame& frame = frames_.back();
    frame.is_merge = is_merge;
    if (!frame.is_merge && !frame.keys.add(frame.node.entries(), text)) {
      if (repeats_ == nullptr)
        stop(duplicate_key(source_, text, position(mark), *frame.node.find(text)));
      frame.has_repeats = true;
    }
    frame.key = text;
    frame.key_position = position(mark);
    frame.key_offset = offset(mark);
    frame.has_key = true;
  }

  void open(Tree node, const YAML::Mark& mark, YAML::anchor_t anchor,
            YAML::EmitterStyle::value style) {
    if (expects_key()) {
      stop(source_.error_at(offset(mark),
                            "expected a string as the key; check for an unclosed bracket"));
    }
    if (frames_.size() >= kMaxNesting) stop(too_deep(source_.place_at(offset(mark))));
    node.set_origin(source_.file(), position(mark));
    Frame& frame = frames_.emplace_back();
    frame.node = std::move(node);
    frame.anchor = anchor;
    frame.is_flow = style == YAML::EmitterStyle::Flow;
    if (anchor != 0) declare(anchor);
  }

  Anchor& declare(YAML::anchor_t anchor) {
    if (anchors_.size() <= anchor) anchors_.resize(anchor + 1);
    return anchors_[anchor];
  }

  /// What aliases to the anchor stand for.
  void keep(YAML::anchor_t anchor, const Tree& node, Position start, std::size_t weight,
            std::size_t height) {
    expand(weight, start);
    declare(anchor) = Anchor{node, weight, height, true};
  }

  void close() {
    Frame frame = std::move(frames_.back());
    frames_.pop_back();
    if (!is_kubectl()) {
      for (const Merge& merge : frame.merges) merge_absent(frame, merge.source);
    } else if (frame.has_repeats || !frame.merges.empty()) {
      assign_in_order(frame, repeats_);
    }
    const Position start = position_of(frame.node.place());
    add(std::move(frame.node), start, frame.anchor, frame.weight, frame.height);
  }

  void add(Tree node, Position start, YAML::anchor_t anchor, std::size_t weight,
           std::size_t height) {
    if (++values_ > max_values(source_.text().size())) stop(too_many(source_.place(start)));
    Frame* parent = frames_.empty() ? nullptr : &frames_.back();
    const bool is_value = parent != nullptr && parent->node.is_map();
    node.set_origin(source_.file(), start, is_value ? parent->key_position : Position{});
    if (anchor != 0) keep(anchor, node, start, weight, height);
    if (parent == nullptr) {
      if (!node.is_null() && !is_ignored_) documents_.push_back(std::move(node));
      return;
    }
    parent->weight += weight;
    parent->height = std::max(parent->height, height + 1);
    if (is_value) {
      add_value(*parent, std::move(node));
    } else {
      parent->node.items().push_back(std::move(node));
    }
  }

  static void add_value(Frame& frame, Tree value) {
    frame.has_key = false;
    if (!frame.is_merge) {
      frame.node.entries().emplace_back(std::move(frame.key), std::move(value));
      return;
    }
    const bool is_map_list = value.is_list() && std::ranges::all_of(value.items(), &Tree::is_map);
    if (!value.is_map() && !is_map_list) {
      stop({fmt::format("{} after the merge key: expected a mapping or a list of mappings",
                        to_string(value.kind())),
            value.key_place(), Fault::Input});
    }
    frame.merges.push_back({std::move(value), frame.node.entries().size()});
  }

  const Source& source_;
  Dialect dialect_;
  std::vector<CodedText>* repeats_;
  std::vector<Frame> frames_;
  std::vector<Anchor> anchors_;
  std::vector<Tree> documents_;
  std::size_t documents_seen_ = 0;
  std::size_t last_start_ = 0;  ///< of the document seen last
  std::size_t expanded_ = 0;
  std::size_t values_ = 0;
  bool is_ignored_ = false;  ///< of the current document
};

}  // namespace

Result<std::vector<Tree>> parse_yaml(std::string_view text, const std::string& file) {
  return read_yaml(text, file, Dialect::Core);
}

Result<std::vector<Tree>> read_yaml(std::string_view text, const std::string& file, Dialect dialect,
                                    std::vector<CodedText>* repeats) {
  const Source source(text, file);
  if (const Status status = check_line_lengths(source); !status) return fail(status.error());
  if (const Status status = check_characters(source); !status) return fail(status.error());
  std::string lines(source.text());
  // kubectl ends the last line, which changes the value of a block scalar there.
  if (dialect == Dialect::Kubectl && !lines.ends_with('\n')) lines += '\n';
  std::istringstream stream(std::move(lines));
  Builder builder(source, dialect, repeats);
  try {
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) {
    }
  } catch (const Stop& stop) {
    return fail(stop.error);
  } catch (const YAML::Exception& exception) {
    const auto offset = exception.mark.is_null() ? source.text().size()
                                                 : static_cast<std::size_t>(exception.mark.pos);
    return fail(foreign_error(source, offset, exception.msg));
  }
  return builder.take();
}

namespace {

constexpr std::string_view kBlanks = " \t";
constexpr std::string_view kNoTabs = "expected spaces for indentation, not a tab";

std::size_t line_start(std::string_view text, std::size_t offset) {
  const std::size_t newline = offset == 0 ? std::string_view::npos : text.rfind('\n', offset - 1);
  return newline == std::string_view::npos ? 0 : newline + 1;
}

/// Offset of a tab among the white space that the line of `offset` starts with, if nothing else
/// stands before `offset`.
std::size_t tab_before(std::string_view text, std::size_t offset) {
  const std::size_t start = line_start(text, offset);
  const std::string_view indentation = text.substr(start, offset - start);
  if (indentation.find_first_not_of(kBlanks) != std::string_view::npos)
    return std::string_view::npos;
  const std::size_t tab = indentation.find('\t');
  return tab == std::string_view::npos ? tab : start + tab;
}

std::size_t count_digits(std::string_view text, std::size_t from) {
  std::size_t end = from;
  while (end < text.size() && is_digit(text[end])) ++end;
  return end - from;
}

bool is_float(std::string_view text) {
  std::size_t i = text.starts_with('-') || text.starts_with('+') ? 1 : 0;
  const std::string_view rest = text.substr(i);
  for (const std::string_view name : {".inf", ".Inf", ".INF"}) {
    if (rest == name) return true;
  }
  if (text == ".nan" || text == ".NaN" || text == ".NAN") return true;
  const std::size_t whole = count_digits(text, i);
  std::size_t fraction = 0;
  i += whole;
  if (i < text.size() && text[i] == '.') {
    fraction = count_digits(text, i + 1);
    i += 1 + fraction;
  }
  if (whole + fraction == 0) return false;
  if (i < text.size() && (text[i] == 'e' || text[i] == 'E')) {
    ++i;
    if (i < text.size() && (text[i] == '+' || text[i] == '-')) ++i;
    const std::size_t digits = count_digits(text, i);
    if (digits == 0) return false;
    i += digits;
  }
  return i == text.size();
}

/// The decimal digits of an integer; empty where it is none (or a hexadecimal or octal one beyond
/// 64 bits).
std::string integer_digits(std::string_view text) {
  const bool is_prefixed = text.starts_with("0x") || text.starts_with("0o");
  if (is_prefixed) {
    std::uint64_t value = 0;
    const auto [end, error] =
        std::from_chars(text.data() + 2, text.data() + text.size(), value, text[1] == 'x' ? 16 : 8);
    const bool is_whole =
        error == std::errc{} && end == text.data() + text.size() && text.size() > 2;
    return is_whole ? fmt::format("{}", value) : "";
  }
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  if (text.empty() || count_digits(text, 0) != text.size()) return "";
  text.remove_prefix(std::min(text.find_first_not_of('0'), text.size() - 1));
  return (is_negative && text != "0" ? "-" : "") + std::string(text);
}

bool is_null_word(std::string_view text) {
  return text.empty() || text == "~" || text == "null" || text == "Null" || text == "NULL";
}
bool is_true_word(std::string_view text) {
  return text == "true" || text == "True" || text == "TRUE";
}
bool is_false_word(std::string_view text) {
  return text == "false" || text == "False" || text == "FALSE";
}

}  // namespace

Tree resolve_plain(std::string text) {
  if (is_null_word(text)) return {};
  if (is_true_word(text) || is_false_word(text)) return Tree::boolean(is_true_word(text));
  const bool may_be_number =
      is_digit(text.front()) || text.front() == '-' || text.front() == '+' || text.front() == '.';
  if (!may_be_number) return Tree::string(std::move(text));
  if (std::string digits = integer_digits(text); !digits.empty())
    return Tree::integer(std::move(digits));
  return is_float(text) ? Tree::floating(std::move(text)) : Tree::string(std::move(text));
}

Result<Tree> resolve_tagged(const std::string& tag, const std::string& text) {
  if (tag == "?") return resolve_plain(text);
  if (tag == "!") return Tree::string(text);
  std::string_view name = tag;
  if (name.starts_with(kCoreTag)) name.remove_prefix(kCoreTag.size());
  if (name == "str") return Tree::string(text);
  Tree node = resolve_plain(text);
  using Kind = Tree::Kind;
  if (name == "float" && node.kind() == Kind::Integer) return Tree::floating(node.text());
  const bool fits = (name == "null" && node.is_null()) ||
                    (name == "bool" && node.kind() == Kind::Bool) ||
                    (name == "int" && node.kind() == Kind::Integer) ||
                    (name == "float" && node.kind() == Kind::Float);
  if (!fits) return fail("unsupported YAML tag; use no tag, or a matching tag of the core schema");
  return node;
}

Status check_document_start(const Source& source, std::size_t offset, bool is_first) {
  const std::string_view text = source.text();
  if (is_first || text.substr(offset).starts_with("---")) return {};
  std::size_t line = line_start(text, offset);
  if (text.substr(line, offset - line).find_first_not_of(kBlanks) != std::string_view::npos) {
    return fail(source.error_at(offset, "expected the end of the document"));
  }
  while (line > 0) {
    const std::size_t previous = line_start(text, line - 1);
    const std::string_view content = text.substr(previous, line - previous);
    if (content.starts_with("...")) return {};
    const std::size_t first = content.find_first_not_of(" \t\r\n");
    if (first != std::string_view::npos && content[first] != '#' && content[first] != '%') break;
    line = previous;
  }
  return fail(
      source.error_at(offset, "expected the end of the document, or --- before the next one"));
}

Status check_scalar(const Source& source, std::size_t offset, bool is_plain, bool is_block) {
  const std::string_view text = source.text();
  if (is_block) {
    const std::size_t tab = tab_before(text, offset);
    if (tab != std::string_view::npos) return fail(source.error_at(tab, kNoTabs));
  }
  if (is_plain) return {};
  const std::size_t quote = skip_properties(text, offset);
  const bool is_quoted = quote < text.size() && (text[quote] == '"' || text[quote] == '\'');
  if (is_quoted && closing_quote(text, quote) == std::string_view::npos)
    return fail(source.error_at(quote, "expected a closing quote"));
  return {};
}

std::string with_whole_escapes(std::string_view text) {
  std::string whole;
  while (!text.empty()) {
    const std::size_t length = utf8_sequence_length(text);
    if (length == 0) whole += '\xC2';
    const std::size_t taken = std::max<std::size_t>(1, length);
    whole += text.substr(0, taken);
    text.remove_prefix(taken);
  }
  return whole;
}

Error foreign_error(const Source& source, std::size_t offset, std::string_view message) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 8> kWords{{
      {"illegal map value",
       "a mapping is not allowed here; check the indentation, or quote the string"},
      {"illegal tab", kNoTabs},
      {"end of sequence flow", "expected a comma or a closing bracket"},
      {"end of map flow", "expected a comma or a closing brace"},
      {"end of map not found", "expected a key at this indentation, or the end of the mapping"},
      {"end of sequence not found", "expected \"- \" at this indentation, or the end of the list"},
      {"anchor is not defined", "expected an alias to an anchor that is defined earlier"},
      {"unknown token", "a YAML value cannot start with this character; put the value in quotes"},
  }};
  const std::string_view text = source.text();
  offset = std::min(offset, text.size());
  const std::size_t tab = tab_before(text, offset);
  if (tab != std::string_view::npos) return source.error_at(tab, kNoTabs);
  if (message == "bad file")
    return too_deep(source.place_at(offset));  // what its own limit of nesting says
  for (const auto& [theirs, ours] : kWords) {
    if (message.find(theirs) != std::string_view::npos) return source.error_at(offset, ours);
  }
  return source.error_at(offset, fmt::format("expected YAML ({})", message));
}

}  // namespace ballast::doc

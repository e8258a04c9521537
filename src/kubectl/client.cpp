// SPDX-License-Identifier: BSD-2-Clause
// The calls of the user's kubectl.
#include "kubectl/client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "kube/objects.hpp"
#include "kubectl/json_fault.hpp"

namespace ballast::kubectl {
namespace {

bool mentions(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

std::unexpected<Failure> other_failure(std::string message) {
  return std::unexpected(Failure{Failure::Kind::Other, std::move(message)});
}

/// A line of kubectl's own log, such as "E0102 15:04:05.000000 ...". It repeats the final error.
bool is_log_line(std::string_view line) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  return line.size() > 6 && mentions("IWE", line.substr(0, 1)) &&
         std::ranges::all_of(line.substr(1, 4), is_digit) && line[5] == ' ';
}

/// kubectl quotes the whole patch before the cause of a rejection, so only the cause is kept.
std::string one_line(std::string_view errors) {
  std::string text;
  for (const std::string_view line : split(errors, '\n')) {
    if (line.empty() || is_log_line(line) || line.starts_with("Warning:")) continue;
    text += fmt::format("{}{}", text.empty() ? "" : " ", line);
  }
  if (const auto at = text.rfind("strict decoding error: "); at != std::string::npos)
    text.erase(0, text.find(':', at) + 2);
  for (const char* lead :
       {"error when patching \"", "error when creating \"", "from server for: \""}) {
    const std::size_t cause = text.find("\": ", text.rfind(lead));
    if (cause != std::string::npos) text.erase(0, cause + 3);
  }
  if (text.starts_with("error: ")) text.erase(0, 7);
  constexpr std::size_t kLongest = 600;
  if (text.size() > kLongest) text = text.substr(0, kLongest) + "...";
  return text.empty() ? "kubectl failed without a message" : visible(text);
}

Failure failure_of(std::string_view errors) {
  Failure failure{Failure::Kind::Other, one_line(errors)};
  // Admission controllers also answer "forbidden", but only authorization names a resource.
  if (mentions(errors, "is forbidden: User") && mentions(errors, " resource ") &&
      !mentions(errors, "cannot impersonate"))
    failure.kind = Failure::Kind::Denied;
  if (mentions(errors, "doesn't have a resource type"))
    failure.kind = Failure::Kind::UnknownResource;
  return failure;
}

Words exec_words(const std::string& pod, const std::string& container, const Words& command) {
  Words words{"exec", pod, "--container=" + container, "--"};
  append_all(words, command);
  return words;
}

/// Cuts the items out of a JSON List while it arrives, and drops the indentation. Skipping the
/// unwanted fields here is several times faster than parsing them.
class ItemSplitter {
 public:
  using Take = std::function<void(std::string_view item, std::string_view whole_item)>;

  ItemSplitter(Keys skipped, Take take) : skipped_(skipped), take_(std::move(take)) {}

  void feed(std::string_view bytes) {
    for (const char c : bytes) {
      if (!in_string_ && (c == ' ' || c == '\n')) continue;
      whole_item_ += c;
      if (in_string_) {
        in_string_ = is_escaped_ || c != '"';
        is_escaped_ = !is_escaped_ && c == '\\';
      } else if (c == '"') {
        in_string_ = true;
      } else if (c == '{' || c == '[') {
        open(c);
        continue;
      } else if (c == '}' || c == ']') {
        close(c);
        continue;
      }
      if (is_copying()) item_ += c;
    }
  }

  [[nodiscard]] bool is_complete() const { return has_started_ && depth_ == 0; }

 private:
  static constexpr int kItemDepth = 3;  ///< {"items": [{

  [[nodiscard]] bool is_copying() const { return depth_ >= kItemDepth && skipped_depth_ == 0; }

  void open(char bracket) {
    has_started_ = true;
    if (++depth_ == kItemDepth) {
      item_.clear();
      whole_item_ = bracket;
    }
    if (!is_copying()) return;
    if (item_.size() > 3 && item_.ends_with("\":")) {
      const std::string_view before(item_.data(), item_.size() - 2);
      if (contains(skipped_, before.substr(before.rfind('"') + 1))) skipped_depth_ = depth_;
    }
    item_ += bracket;
  }

  void close(char bracket) {
    if (depth_ == skipped_depth_) skipped_depth_ = 0;
    if (is_copying()) item_ += bracket;
    if (depth_-- == kItemDepth) take_(item_, whole_item_);
  }

  Keys skipped_;
  Take take_;
  std::string item_, whole_item_;
  int depth_ = 0;
  int skipped_depth_ = 0;  ///< of the value that is being skipped; 0 if there is none
  bool has_started_ = false;
  bool in_string_ = false;
  bool is_escaped_ = false;
};

}  // namespace

bool is_cluster_wide(const std::set<std::string>& namespaces) {
  return namespaces.size() != 1 && !namespaces.contains("");
}

Listing failed_listing(const std::set<std::string>& namespaces, const Failure& failure) {
  Listing listing;
  if (namespaces.empty()) listing.failures[""] = failure;
  for (const std::string& name_space : namespaces) listing.failures[name_space] = failure;
  return listing;
}

Failure invalid_list(std::string_view verb, std::string_view subject, std::string_view item) {
  const std::string fault = item.empty() ? "" : ": " + json_fault(item);
  return {Failure::Kind::Other,
          fmt::format("kubectl {} {} did not print a JSON List{}", verb, subject, fault)};
}

std::string without_fields(std::string_view object, Keys skipped) {
  if (skipped.empty()) return std::string(object);
  std::string reduced;
  ItemSplitter splitter(skipped, [&](std::string_view item, std::string_view) { reduced = item; });
  splitter.feed(R"({"items":[)");
  splitter.feed(object);
  return reduced;
}

Words Client::command_line(Words arguments) const {
  if (!namespace_.empty()) arguments.insert(arguments.begin() + 1, "--namespace=" + namespace_);
  arguments.insert(std::ranges::find(arguments, "--"), connection_flags_.begin(),
                   connection_flags_.end());
  arguments.insert(arguments.begin(), "kubectl");
  return arguments;
}

Reply<repo::ProcessEnd> Client::run(repo::Process process) {
  // A credential plugin may be waiting for the user to read its instructions.
  std::size_t shown = 0;
  process.on_pause = [&](std::string_view errors) {
    const auto lines = split(errors.substr(shown), '\n');
    const auto is_from_kubectl = [](std::string_view line) {
      return is_log_line(line) || line.starts_with("Warning:") || line.starts_with("Error") ||
             line.starts_with("error") || line.starts_with("Unable to connect") ||
             line.starts_with("The connection");
    };
    if (lines.empty() || std::ranges::any_of(lines, is_from_kubectl)) return;
    // The text can also come from a pod.
    streams_.err_verbatim(joined(lines, "\n", visible));
    shown = errors.size();
  };
  auto end = repo::run_process(process);
  if (!end) return other_failure(end.error().message);
  // The plan needs the cause of a failed exec even if the user has already seen it.
  const bool is_cause_shown =
      process.time_limit || (!end->succeeded && shown == end->errors.size());
  if (!is_cause_shown) end->errors.erase(0, shown);
  return std::move(*end);
}

Reply<void> Client::call(repo::Process process, bool forwards_warnings) {
  const auto end = run(std::move(process));
  if (!end) return std::unexpected(end.error());
  if (!end->succeeded) return std::unexpected(failure_of(end->errors));
  for (const std::string_view line : split(end->errors, '\n')) {
    constexpr std::string_view kWarning = "Warning: ";
    if (!forwards_warnings || !line.starts_with(kWarning)) continue;
    // The server drops an unknown field from a patch, so the edit would have no effect.
    if (mentions(line, "unknown field"))
      return other_failure(visible(line.substr(kWarning.size())));
    if (!mentions(line, "last-applied-configuration")) streams_.err(visible(line) + "\n");
  }
  return {};
}

Reply<Objects> Client::call_for_objects(Words arguments) {
  arguments.emplace_back("--output=json");
  std::string output;
  const auto done = call(
      {command_line(std::move(arguments)), [&](std::string_view bytes) { output += bytes; }}, true);
  if (!done) return std::unexpected(done.error());
  auto documents = doc::parse_json(output, "the output of kubectl");
  if (!documents) return other_failure(to_string(documents.error()));
  return kube::flatten_lists(std::move(*documents));
}

Reply<void> Client::call_for_items(const Words& arguments,
                                   const std::function<void(doc::Tree)>& take, Keys skipped,
                                   bool (*needs_all)(const doc::Tree&)) {
  std::string invalid_item;
  ItemSplitter splitter(skipped, [&](std::string_view item, std::string_view whole_item) {
    if (!invalid_item.empty()) return;
    auto parsed = doc::parse_json(item, "");
    if (parsed && needs_all != nullptr && needs_all(parsed->front()))
      parsed = doc::parse_json(whole_item, "");
    if (parsed && parsed->size() == 1) {
      take(std::move(parsed->front()));
    } else {
      invalid_item = whole_item;
    }
  });
  auto done =
      call({command_line(arguments), [&](std::string_view bytes) { splitter.feed(bytes); }}, false);
  if (!done || (invalid_item.empty() && splitter.is_complete())) return done;
  return std::unexpected(invalid_list(arguments[0], arguments[1], invalid_item));
}

Reply<void> Client::list(const Words& arguments, const std::function<void(doc::Tree)>& take,
                         Keys skipped, bool (*needs_all)(const doc::Tree&)) {
  Words words{"get"};
  words.insert(words.end(), arguments.begin(), arguments.end());
  words.emplace_back("--output=json");
  return call_for_items(words, take, skipped, needs_all);
}

Reply<Objects> Client::list(const Words& arguments) {
  Objects objects;
  const auto done =
      list(arguments, [&](doc::Tree object) { objects.push_back(std::move(object)); });
  if (!done) return std::unexpected(done.error());
  return objects;
}

Reply<void> Client::list_texts(
    Words arguments, std::chrono::seconds time_limit,
    const std::function<void(std::string_view, std::string_view)>& take) {
  static constexpr auto kContents = std::to_array<std::string_view>({"metadata", "spec", "status"});
  std::string invalid_item;
  ItemSplitter splitter(kContents, [&](std::string_view outline, std::string_view whole_item) {
    if (!invalid_item.empty()) return;
    const auto parsed = doc::parse_json(outline, "");
    if (parsed && parsed->size() == 1) {
      take(text_at(parsed->front(), {"kind"}), whole_item);
    } else {
      invalid_item = whole_item;
    }
  });

  arguments.insert(arguments.begin(), "get");
  arguments.emplace_back("--output=json");
  const auto feed = [&](std::string_view bytes) { splitter.feed(bytes); };
  auto done = call({command_line(arguments), feed, {}, time_limit}, false);
  if (!done || (invalid_item.empty() && splitter.is_complete())) return done;
  return std::unexpected(invalid_list(arguments[0], arguments[1], invalid_item));
}

Listing Client::list_in(const std::set<std::string>& namespaces, const Words& arguments,
                        const std::function<void(const std::string&, doc::Tree)>& take) {
  if (is_cluster_wide(namespaces)) {
    Words everywhere = arguments;
    everywhere.emplace_back("--all-namespaces");
    namespace_.clear();
    const auto done = list(everywhere, [&](doc::Tree object) {
      const std::string name_space = text_at(object, {"metadata", "namespace"});
      take(name_space, std::move(object));
    });
    if (done) return {{}, true};
    if (namespaces.empty() || done.error().kind != Failure::Kind::Denied)
      return failed_listing(namespaces, done.error());
  }

  Listing listing;
  for (const std::string& one : namespaces) {
    namespace_ = one;
    const auto done = list(arguments, [&](doc::Tree object) { take(one, std::move(object)); });
    if (!done) listing.failures[one] = done.error();
  }
  return listing;
}

Reply<Objects> Client::get(const std::string& resource, const std::string& name) {
  return call_for_objects(
      {"get", resource + "/" + name, "--ignore-not-found", "--show-managed-fields"});
}

Reply<Words> Client::resources(const std::string& group) {
  std::string output;
  const auto done = call({command_line({"api-resources", "--api-group=" + group, "--output=name"}),
                          [&](std::string_view bytes) { output += bytes; }},
                         false);
  // kubectl also fails if only an unrelated API group is unavailable.
  if (!done && output.empty()) return std::unexpected(done.error());
  Words names;
  for (const std::string_view line : split(output, '\n')) {
    if (!line.empty()) names.emplace_back(line);
  }
  return names;
}

Failure Client::explain_unknown(const Failure& failure, const ClusterKind& kind) {
  if (failure.kind != Failure::Kind::UnknownResource) return failure;
  if (const auto known = explained_.find(&kind); known != explained_.end()) return known->second;
  // With aggregated discovery, kubectl api-resources omits such a group without an error.
  std::string output;
  const auto done =
      call({command_line({"get", fmt::format("--raw=/apis/{}/{}", kind.group, kind.version)}),
            [&](std::string_view bytes) { output += bytes; }},
           false);
  const bool is_missing = done ? !mentions(output, fmt::format("\"{}\"", kind.plural))
                               : done.error().kind == Failure::Kind::UnknownResource ||
                                     mentions(done.error().message, "(NotFound)");
  const Failure unavailable{
      Failure::Kind::Other,
      fmt::format("the discovery of the API group {} failed, so its clusters are unknown: {}",
                  kind.group, done ? failure.message : done.error().message)};
  return explained_[&kind] = is_missing ? failure : unavailable;
}

Reply<Objects> Client::dry_run(Words arguments) {
  arguments.insert(arguments.begin() + 1, "--dry-run=server");
  return call_for_objects(std::move(arguments));
}

Reply<Printed> Client::exec(const std::string& pod, const std::string& container,
                            const Words& command) {
  constexpr std::chrono::seconds kTimeLimit{45};
  const Words words = exec_words(pod, container, command);
  std::string output;
  const auto end =
      run({command_line(words), [&](std::string_view bytes) { output += bytes; }, {}, kTimeLimit});
  if (!end) return std::unexpected(end.error());
  if (end->has_timed_out) return std::unexpected(Failure{Failure::Kind::TimedOut, end->errors});
  // pd-ctl prints its errors on standard output, and fdbcli prints them on either stream.
  const std::string both = end->errors + "\n" + output;
  if (!end->succeeded) return std::unexpected(failure_of(both));
  const bool is_silent = both.find_first_not_of(" \n") == std::string::npos;
  return Printed{std::move(output), is_silent ? "no output" : one_line(both)};
}

Reply<void> Client::exec_list(const std::string& pod, const std::string& container,
                              const Words& command, const std::function<void(doc::Tree)>& take) {
  return call_for_items(exec_words(pod, container, command), take, {}, nullptr);
}

Reply<std::string> Client::kustomize(const std::string& directory) {
  std::string output;
  const auto collect = [&](std::string_view bytes) { output += bytes; };
  auto end = run({{"kubectl", "kustomize", "--", directory}, collect});
  if (!end) end = run({{"kustomize", "build", "--", directory}, collect});
  if (!end) return other_failure("a kustomization needs kubectl or kustomize in PATH; install one");
  if (!end->succeeded) return std::unexpected(failure_of(end->errors));
  return output;
}

}  // namespace ballast::kubectl

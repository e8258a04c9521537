// SPDX-License-Identifier: BSD-2-Clause
#include "kube/tool_output.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <vector>

#include "core/strings.hpp"
#include "kube/objects.hpp"

namespace ballast::kube {
namespace {

// Helm 3 and 4 print the same layout. `helm template` prints only the documents:
//
//     NAME: shop
//     LAST DEPLOYED: ...      further fields follow, and with --debug the values
//     HOOKS:
//     ---                     each document starts with these two lines
//     # Source: db/templates/job.yaml
//     MANIFEST:
//     ---
//     # Source: db/templates/cluster.yaml
//     NOTES:                  any text follows

/// The lines from some position to the end of the output.
using OutputLines = std::span<std::string_view>;

bool is_line(std::string_view line, std::string_view text) { return trimmed(line, "\r") == text; }

bool starts_template(OutputLines rest) {
  return rest.size() > 1 && is_line(rest[0], "---") && rest[1].starts_with("# Source: ");
}

bool starts_release(OutputLines rest) {
  return rest.size() > 1 && rest[0].starts_with("NAME: ") &&
         (rest[1].starts_with("LAST DEPLOYED: ") || rest[1].starts_with("NAMESPACE: "));
}

bool ends_release_header(std::string_view line) {
  return is_line(line, "HOOKS:") || is_line(line, "MANIFEST:");
}

/// Blanks the header and the notes of each release. Both can have any text, even a manifest.
void blank_release_reports(OutputLines lines) {
  enum class Part { Documents, Header, Notes };
  Part part = Part::Documents;
  bool has_release = false;
  for (OutputLines rest = lines; !rest.empty(); rest = rest.subspan(1)) {
    std::string_view& line = rest.front();
    if (starts_release(rest)) {
      part = Part::Header;
      has_release = true;
    } else if (starts_template(rest)) {
      part = Part::Documents;
    } else if (has_release && is_line(line, "NOTES:")) {
      part = Part::Notes;
    } else if (has_release && part != Part::Notes && ends_release_header(line)) {
      part = Part::Documents;
      line = {};
    }
    if (part != Part::Documents) line = {};
  }
}

/// Whether the line can be part of an object or a patch that the user has joined to the output.
bool shows_manifest(std::string_view line) {
  line = trimmed(line, " -");
  return line.starts_with("apiVersion:") || line.starts_with("kind:") ||
         line.starts_with("spec:") || starts_json(line);
}

/// The number of lines before Helm's first release or document. It is the number of all lines if
/// Helm did not print them.
std::size_t lines_before_helm(OutputLines lines) {
  std::size_t count = 0;
  while (count < lines.size() && !starts_template(lines.subspan(count)) &&
         !starts_release(lines.subspan(count)))
    ++count;
  return count;
}

std::string text_of_lines(OutputLines lines) { return fmt::format("{}", fmt::join(lines, "\n")); }

Result<std::string> helm_documents(std::string_view output, const std::string& file) {
  std::vector<std::string_view> lines = split(output, '\n');
  const OutputLines preamble = std::span(lines).first(lines_before_helm(lines));
  blank_release_reports(lines);
  // With --debug, Helm prints the documents of a chart that has failed, and then the error.
  if (const auto error = failed_query(text_of_lines(lines), file, true)) return fail(*error);

  // Downloads and plugins print all kinds of text before the documents.
  if (std::ranges::none_of(preamble, shows_manifest)) std::ranges::fill(preamble, "");
  const std::string text = text_of_lines(lines);
  return without_notices(text, true).value_or(text);
}

bool is_helm_output(std::string_view output) {
  // Exports are large, and this spares them the split.
  if (!output.contains("\n# Source: ") && !output.contains("\nMANIFEST:")) return false;
  std::vector<std::string_view> lines = split(output, '\n');
  return lines_before_helm(lines) < lines.size();
}

}  // namespace

Result<std::string> without_messages(std::string_view output, const std::string& file) {
  if (is_helm_output(output)) return helm_documents(output, file);

  std::string text = without_notices(output, false).value_or(std::string(output));
  if (const auto error = failed_query(text, file, false)) return fail(*error);
  return text;
}

}  // namespace ballast::kube

// SPDX-License-Identifier: BSD-2-Clause
#include "operators/input/state_record.hpp"

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "kube/objects.hpp"

namespace ballast::operators {
namespace {

constexpr std::string_view kRecordAnnotation = "ballast/state";
constexpr std::string_view kStreamFormat = "ballast-state-stream";
constexpr std::int64_t kStreamVersion = 1;

void put_remarks(doc::Tree& record, std::string_view key, const std::vector<CodedText>& remarks) {
  const auto entry_of = [](const CodedText& remark) {
    return doc::Tree::map({{"code", kube::text(remark.code)}, {"text", kube::text(remark.text)}});
  };
  if (!remarks.empty()) record.set(key, doc::to_list(remarks, entry_of));
}

std::vector<CodedText> remarks_at(const doc::Tree& record, std::string_view key) {
  return mapped(items_of(record.find(key)), [](const doc::Tree& entry) {
    return CodedText{text_at(entry, {"code"}), text_at(entry, {"text"})};
  });
}

}  // namespace

void put_state_record(const StateRecord& record, doc::Tree& resource) {
  doc::Tree fields = doc::Tree::map();
  kube::put_time(fields, "time", record.time);
  if (record.is_capture) fields.set("capture", doc::Tree::boolean(true));
  put_remarks(fields, "assumptions", record.assumptions);
  put_remarks(fields, "doubts", record.doubts);
  if (fields.entries().empty()) return;

  map_at(map_at(resource, "metadata"), "annotations")
      .set(kRecordAnnotation, kube::text(doc::emit_json(fields)));
}

StateRecord take_state_record(std::span<doc::Tree> resources, std::string_view code,
                              Diagnostics& errors) {
  StateRecord record;
  for (doc::Tree& resource : resources) {
    const doc::Tree annotation = value_at(resource, {"metadata", "annotations", kRecordAnnotation});
    if (annotation.is_null()) continue;

    doc::Tree& metadata = map_at(resource, "metadata");
    map_at(metadata, "annotations").erase(kRecordAnnotation);
    if (entries_of(metadata.find("annotations")).empty()) metadata.erase("annotations");
    if (metadata.find("resourceVersion") != nullptr) continue;

    const auto parsed = doc::parse_json(annotation.text(), "");
    if (!parsed || parsed->size() != 1 || !parsed->front().is_map()) {
      errors.add(std::string(code), "metadata.annotations",
                 "ballast/state is not a JSON object; write the state again", annotation.place());
      continue;
    }
    const doc::Tree& fields = parsed->front();
    record = {.time = kube::parse_time(text_at(fields, {"time"})),
              .is_capture = is_true(fields.find("capture")),
              .assumptions = remarks_at(fields, "assumptions"),
              .doubts = remarks_at(fields, "doubts")};
  }
  return record;
}

std::vector<CodedText> further_remarks(const std::vector<CodedText>& recorded,
                                       const std::vector<CodedText>& found) {
  return filtered(recorded, [&](const CodedText& remark) {
    return !contains(found, remark.code, &CodedText::code);
  });
}

std::vector<std::string> StateListing::peers() const {
  std::vector<std::string> names;
  for (const auto& [name, checksum] : written) {
    if (name.starts_with(kPeerFilePrefix)) names.push_back(name);
  }
  return names;
}

StateListing parse_state_listing(std::string_view text) {
  const auto parsed = doc::parse_json(text, "");
  if (!parsed || parsed->size() != 1) return {};

  const auto files_at = [&](std::string_view key) {
    auto files = kube::read_texts(parsed->front().find(key));
    // A listing must never lead to a file outside its directory.
    std::erase_if(files,
                  [](const auto& file) { return file.first.find('/') != std::string::npos; });
    return files;
  };
  return {.written = files_at("written"), .superseded = files_at("superseded")};
}

std::string state_listing_text(const StateListing& listing) {
  const doc::Tree fields = doc::Tree::map({{"format", kube::text("ballast-state")},
                                           {"written", kube::texts(listing.written)},
                                           {"superseded", kube::texts(listing.superseded)}});
  return doc::emit_json(fields) + "\n";
}

std::string state_stream(const StateFiles& files) {
  doc::Tree documents = doc::Tree::map();
  for (const auto& [name, text] : files)
    documents.set(name, doc::Tree::list(doc::parse_documents(text, name).value()));

  return doc::emit_json(doc::Tree::map({{"format", kube::text(kStreamFormat)},
                                        {"version", doc::Tree::integer(kStreamVersion)},
                                        {"files", std::move(documents)}})) +
         "\n";
}

bool is_state_stream(const Source& source) {
  const Source::Documents& documents = source.documents();
  return documents && documents->size() == 1 &&
         text_at(documents->front(), {"format"}) == kStreamFormat;
}

Result<StateFiles> files_in_stream(const Source& source) {
  const doc::Tree& stream = source.documents().value().front();
  if (value_at(stream, {"version"}).as_int() != kStreamVersion)
    return fail("version: expected 1; a newer release may have written this state", stream.place());
  if (entries_of(stream.find("files")).empty())
    return fail("files: expected the files of a state", stream.place());

  StateFiles files;
  for (const auto& [name, documents] : entries_of(stream.find("files"))) {
    if (!documents.is_list()) return fail("expected a list of documents", documents.place());
    files.emplace_back(name, joined(documents.items(), "\n", doc::emit_json));
  }
  return files;
}

}  // namespace ballast::operators

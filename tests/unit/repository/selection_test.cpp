// SPDX-License-Identifier: BSD-2-Clause
#include "repository/selection.hpp"

#include <doctest/doctest.h>

#include <filesystem>

#include "repository/process.hpp"

namespace ballast::repo {
namespace {

/// The selection after both revisions have deployed app/ with the same settings.
Words selected_after(const Stage& edit) {
  Stage files{{"app/kustomization.yaml", "resources: [db.yaml, tls.yaml, web.yaml]"},
              {"app/db.yaml", "kind: TidbCluster"},
              {"app/tls.yaml", "kind: Secret"},
              {"app/web.yaml", "kind: Deployment"}};
  std::string root = (std::filesystem::temp_directory_path() / "selection-XXXXXX").string();
  REQUIRE(::mkdtemp(root.data()) != nullptr);
  for (const char* revision : {"/base/", "/head/"}) {
    std::filesystem::create_directories(root + revision + "app");
    for (const auto& [path, text] : files)
      REQUIRE(write_scratch_file(root + revision + path, text));
    for (const auto& [path, text] : edit) files[path] = text;
  }
  Checkouts both{Checkout(root + "/base"), Checkout(root + "/head")};
  both.head.is_directory("");
  Budget budget;
  Selection selection(both, budget);
  selection.update();
  for (Checkout* checkout : {&both.base, &both.head})
    selection.note_settings(*checkout, "app/kustomization.yaml", 0);
  selection.update();
  std::filesystem::remove_all(root);
  Words selected;
  for (const char* name : {"db.yaml", "tls.yaml", "web.yaml"}) {
    if (selection.has(path_in("app", name))) selected.emplace_back(name);
  }
  return selected;
}

TEST_CASE("an object that a database can use is selected only if it may differ") {
  const Words with_secret{"db.yaml", "tls.yaml"};
  CHECK(selected_after({{"app/web.yaml", "kind: Deployment\nspec: {}"}}) == Words{"db.yaml"});
  CHECK(selected_after({{"app/kustomization.yaml", "resources: [db.yaml, tls.yaml]"}}) ==
        Words{"db.yaml"});
  CHECK(selected_after({{"app/tls.yaml", "kind: Secret\ndata: {}"}}) == with_secret);
  CHECK(selected_after({{"app/kustomization.yaml", "resources: [db.yaml, web.yaml]"}}) ==
        with_secret);
  CHECK(selected_after({{"app/kustomization.yaml",
                         "resources: [db.yaml, tls.yaml, web.yaml]\nnamePrefix: a"}}) ==
        with_secret);
}

}  // namespace
}  // namespace ballast::repo

// SPDX-License-Identifier: BSD-2-Clause
// Shell text that reads the output of a query. A plain pipe would lose the query's status, and
// kubectl prints an empty List when it fails. Not every sh has pipefail.
#pragma once

#include <string>
#include <string_view>

namespace ballast::plan {

/// Pipes the output of `query` into `reader`, but only if the query has succeeded. `query` must not
/// be a pipeline. The result is an AND list, so it needs braces after `||` or `!`.
std::string checked_pipe(std::string_view query, std::string_view reader);

/// A reader that succeeds if `filter` is true of the JSON document on its input. `arguments` are
/// further options of jq, already quoted.
std::string jq_test(std::string_view filter, std::string_view arguments = {});

/// Whether the command pipes a query straight into jq, as plans up to 0.6.0 do.
bool has_unchecked_pipe(std::string_view command);

}  // namespace ballast::plan

// SPDX-License-Identifier: BSD-2-Clause
// This directory reads the inputs of a plan into a Capture. This header has the stages, in the
// order in which they run.
#pragma once

#include <string>
#include <vector>

#include "kubectl/apply/manifests.hpp"
#include "kubectl/capture.hpp"
#include "kubectl/options.hpp"
#include "kubectl/read/surroundings.hpp"

namespace ballast::kubectl {

/// Selects the clusters and reads their custom resources. A cluster, or a kind of cluster, that
/// cannot be read has a capture with an error. Only a comparison may have no capture.
Result<std::vector<Capture>> find_clusters(const Options& options, Input input, Client& client,
                                           cli::Streams& streams);

/// Compares the manifests of all clusters with the live objects. `unlisted` names the kinds that
/// could not be listed.
std::vector<Omitted> find_omitted(const Options& options, const std::vector<Manifest>& manifests,
                                  const std::vector<LiveObject>& live, const Words& unlisted);

/// The objects that the change removes from the base revision, alone or with their Namespace or
/// CRD.
std::vector<Omitted> find_removed(const Options& options, const Input& input,
                                  const std::vector<LiveObject>& live);

/// Whether the omitted objects leave nothing of the cluster that could be planned.
bool is_dropped(const Capture& capture);

/// The result for a dropped cluster. `created` lists the clusters that the change adds.
Unplanned deletion_of(const Options& options, const Capture& capture,
                      const std::vector<ClusterId>& created);

/// The result for a dropped TidbCluster that was scaled to 0 beforehand. None for any other.
std::optional<Unplanned> retirement_of(const Capture& capture, const std::vector<LiveObject>& live);

/// Removes the objects that are certain to be deleted from the desired state. The other omitted
/// objects become an assumption.
/// Returns false if the planner cannot be told of a deletion.
bool plan_deletions(Capture& capture);

/// Asks the server what it would store for the manifests and for --set, or else checks them against
/// the CRDs. `scratch_file` is a private path for the input of kubectl.
Status read_desired(const Options& options, const std::string& scratch_file, Client& client,
                    Capture& capture);

/// Pods, claims, nodes and volumes. A denied read becomes an assumption of the clusters that it
/// affects, and any other failure becomes their error.
Surroundings read_resources(const Options& options, Client& client, std::vector<Capture>& captures);

/// Runs fdbcli or pd-ctl in a pod. Any failure becomes an assumption.
void read_database_status(const Options& options, Client& client, Capture& capture);

struct DatabaseQuery {
  std::string container;
  Words words;
};

/// The command that makes the query in a pod. `program` is "pd-ctl", "pd-ctl-tls", or the name or
/// path of fdbcli.
DatabaseQuery database_query(std::string_view program, std::string_view query);

struct Response {
  std::string text;
  doc::Tree document;
};

/// The JSON in the output of such a command; none if it has only printed an error.
std::optional<Response> json_response(std::string_view output);

}  // namespace ballast::kubectl

# SPDX-License-Identifier: BSD-2-Clause
"""Reads `status json`. Any part of it can be missing while the database is in trouble."""

STATISTICS = {"connected_clients", "max_protocol_clients", "commit_batching_window_size"}


def trimmed(value):
    """Drops the latency statistics and the lists of clients."""
    if isinstance(value, dict):
        return {key: trimmed(item) for key, item in value.items() if key not in STATISTICS and not key.endswith("_latency_statistics")}
    return [trimmed(item) for item in value] if isinstance(value, list) else value


class Status:
    def __init__(self, document):
        self.document = document
        self.client = document.get("client", {})
        self.cluster = document.get("cluster", {})
        self.data = self.cluster.get("data", {})
        self.state = self.data.get("state", {})
        self.configuration = self.cluster.get("configuration", {})
        self.coordinators = self.client.get("coordinators", {}).get("coordinators", [])
        self.available = self.client.get("database_status", {}).get("available", False)
        self.limit = self.cluster.get("qos", {}).get("performance_limited_by", {}).get("name", "")
        self.recovered = self.available and self.cluster.get("recovery_state", {}).get("name") == "fully_recovered"

    def processes(self, pod=None):
        return [process for process in self.cluster.get("processes", {}).values() if pod is None or process.get("address") in pod.addresses()]

    def roles(self, name, pod=None):
        return [role for process in self.processes(pod) for role in process.get("roles", []) if role["role"] == name]

    def reports(self, pod):
        parameters = pod.expanded_parameters()
        return sum(all(parameter in process.get("command_line", "") for parameter in parameters) for process in self.processes(pod)) == pod.servers

    def stored_bytes(self, pod=None):
        return {role["id"]: role["stored_bytes"] for role in self.roles("storage", pod) if "stored_bytes" in role}

    def memory_percent(self, pod):
        """Returns the fill of the pod's fullest server with the memory engine, as the ratekeeper sees it."""
        return max((100 - 100 * role["kvstore_available_bytes"] / role["kvstore_total_bytes"] for role in self.roles("storage", pod)
                    if role.get("storage_metadata", {}).get("storage_engine") == "memory" and role.get("kvstore_total_bytes")), default=0)

    def moving_bytes(self):
        """Returns None if the data distributor does not report."""
        moving = self.data.get("moving_data", {})
        return moving["in_flight_bytes"] + moving["in_queue_bytes"] if "in_flight_bytes" in moving else None

    def engines(self):
        return {role.get("storage_metadata", {}).get("storage_engine") for role in self.roles("storage")}

    def is_migrated(self):
        return self.engines() == {self.configuration.get("storage_engine", "")}

    def has_fault_tolerance(self):
        """The operator's precondition for deleting a pod: the status reports all replicas, logs and coordinators."""
        replicas = {"double": 2, "triple": 3, "three_data_hall": 3}.get(self.configuration.get("redundancy_mode"))
        states = [tracker["state"] for tracker in self.data.get("team_trackers", []) if tracker.get("primary") and "state" in tracker]
        logs = self.cluster.get("logs", [])
        return bool(self.available and replicas and states and logs
                    and all(state.get("min_replicas_remaining", 0) >= replicas for state in states)
                    and all(log.get("log_fault_tolerance", -1) + 1 == log.get("log_replication_factor") for log in logs)
                    and all(coordinator["reachable"] for coordinator in self.coordinators))

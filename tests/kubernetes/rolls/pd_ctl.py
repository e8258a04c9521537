# SPDX-License-Identifier: BSD-2-Clause
"""A stand-in for pd-ctl. The messages are those of PD 8.5.5, which exits with 0 after an error, and the JSON has a subset of its fields."""
import re

from rollouts.database import CONFIG, RULE, Database

REGIONS = [(1, 2, 3), (4, 5, 6), (1, 5, 3), (4, 2, 6)]


def peer(store):
    return {"role_name": "Voter", "id": 100 + store, "store_id": store}


class PdCtl(Database):
    """`zones` has the zone of each PD and TiKV pod. The stores come first, so that their IDs are those in REGIONS."""

    def __init__(self, namespace, defer, zones):
        super().__init__(namespace, defer)
        self.zones = zones
        self.lagging = set()
        for pod in zones:
            self.start(pod)

    def restart(self, pod):
        self.start(pod)
        if self.store_of(pod):
            self.lagging.add(pod)

    def store_json(self, store):
        response = super().store_json(store)
        response["store"]["labels"] = [{"key": "zone", "value": self.zones[store["pod"]]}]
        return response

    def regions(self, having="peers"):
        if having == "pending_peers" and self.lagging:
            self.defer(self.lagging.clear)  # If stores caught up during any other wait, the script could omit this one.
        regions = []
        for number, stores in enumerate(REGIONS, 1000):
            region = {"id": number, "peers": [peer(one) for one in stores],
                      "pending_peers": [peer(one) for one in stores if self.stores[one]["pod"] in self.lagging],
                      "down_peers": [{"peer": peer(one), "down_seconds": 400} for one in stores if self.stores[one]["pod"] not in self.running]}
            if region[having]:
                regions.append({key: value for key, value in region.items() if value})
        return {"count": len(regions), "regions": regions}

    def transfer(self, member):
        self.defer(lambda: setattr(self, "leader", member))
        return "Success!"

    def add_eviction(self, store):
        message = "Success! The scheduler has been applied to the store." if self.evicting else "Success! The scheduler is created."
        self.begin_eviction(int(store))
        return message

    def remove_eviction(self, store):
        if not self.evicting:
            return "Unable to update config: scheduler evict-leader-scheduler does not exist."
        if int(store) not in self.evicting:
            return '[404] "[PD:scheduler:ErrScheduleConfigNotExist]the config does not exist"\n'
        self.end_eviction(int(store))
        return "Success!"

    def evictions(self):
        ranges = {store: [{"end-key": "", "start-key": ""}] for store in self.evicting}
        return {"store-id-ranges": ranges, "batch": 3} if ranges else "[404] scheduler not found"

    def run(self, words):
        """Returns a message, or a value to print as JSON."""
        assert self.has_quorum(), "PD has lost its quorum"
        api = self.pd_routes(None)
        commands = {
            "health": api["GET v1/health"],
            "member": api["GET v1/members"],
            "member leader transfer (.+)": self.transfer,
            "store": lambda: self.list_stores(tombstones=False),
            "store limit": lambda: dict.fromkeys(self.stores, {"add-peer": 15, "remove-peer": 15}),
            "config show": lambda: CONFIG | {"replication": {"max-replicas": 3, "location-labels": "zone", "enable-placement-rules": "true"}},
            "config placement-rules show": lambda: [RULE | {"location_labels": ["zone"]}],
            "config placement-rules rule-group show": lambda: [{"id": "pd"}],
            "region": self.regions,
            "region check (pending|down)-peer": lambda kind: self.regions(f"{kind}_peers"),
            "scheduler show": lambda: ["balance-region-scheduler", "balance-leader-scheduler"] + ["evict-leader-scheduler"] * bool(self.evicting),
            "scheduler config evict-leader-scheduler": self.evictions,
            r"scheduler add evict-leader-scheduler (\d+)": self.add_eviction,
            r"scheduler remove evict-leader-scheduler-(\d+)": self.remove_eviction,
        }
        for pattern, command in commands.items():
            if match := re.fullmatch(pattern, words):
                return command(*match.groups())
        raise NotImplementedError(f"the stand-in for pd-ctl lacks {words}")

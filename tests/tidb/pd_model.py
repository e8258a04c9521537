#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""What htidb predicts of PD: where the replicas go, how long that takes, and what stops it."""
import re
import unittest

from manifests import Htidb, codes, edited, groups, part, run_tests, tidb_cluster
from pd_clusters import forecast, inputs, judgement, plan, rule, store, store_list

TABLE = ("7480", "7490")


def zoned(zones, gib=100):
    return [store(i, zone, gib) for i, zone in enumerate(zones)]


def text_of(found, code):
    return next(one["text"] for key in ("warnings", "blocked", "notes", "assumptions") for one in found.get(key, []) if one["code"] == code)


def drain(*pods, **files):
    return Htidb().run("drain", *(f"--node=of-{name}" for name in pods), "--json", **files).stdout


class Space(unittest.TestCase):
    def test_a_zone_takes_its_own_replicas(self):
        found = plan("tikv.replicas=5", zoned("abcabc"))
        self.assertEqual(found["verdict"], "safe")
        self.assertEqual(forecast(found)["after"], {"fullest_store": {"pod": "shop-tikv-2", "percent": 40, "percent_at_most": 40},
                                                    "tolerated_failure": {"level": "zone", "count": 1}})

    def test_a_zone_overflows(self):
        found = plan("tikv.replicas=5", zoned("abcabc", 250))
        self.assertEqual(found["verdict"], "unsafe")
        self.assertRegex(text_of(found, "W-ISOLATION-LOST"), "about 20 % of the Regions .* add 1 store in c,")
        self.assertEqual(forecast(found)["after"]["tolerated_failure"], {"level": "host", "count": 1})

    def test_a_zone_overflows_before_the_space_runs_out(self):
        self.assertLessEqual({"W-ISOLATION-LOST", "W-DRAIN-NO-ROOM"}, codes(plan("tikv.replicas=3", zoned("abcabc", 250))))

    def test_an_isolation_level_stops_the_overflow(self):
        found = plan("tikv.replicas=5", zoned("abcabc", 250), [rule(isolation="zone")])
        self.assertIn("about 100.0 GiB stay on shop-tikv-5", text_of(found, "W-DRAIN-NO-ROOM"))
        self.assertIsNone(forecast(found))

    def test_a_single_replica_must_leave_its_zone(self):
        for zones, expected in (("aaa", "alarm"), ("aba", "passes")):
            self.assertEqual(judgement(plan("tikv.replicas=2", zoned(zones), [rule(count=1, isolation="zone")], replicas=1)), expected)

    def test_a_removal_without_space_fails_the_gate(self):
        done = Htidb().run("plan", "--set=tikv.replicas=4", "--fail-on=danger", "--json", **inputs(zoned([None] * 6, 300)))
        self.assertEqual(done.returncode, 3)
        self.assertNotIn("seconds_at_least", done.stdout)

    def test_a_repair_of_another_store_costs_the_isolation(self):
        stores = [*zoned("abcab", 250), store(5, "c", 250, state="Offline"), store(6, "a", 0)]
        found = plan("tikv.replicas=6", stores)
        self.assertEqual((found["verdict"], codes(found) & {"W-REPAIR-SPILLS", "W-ISOLATION-LOST"}), ("existing-problem", {"W-REPAIR-SPILLS"}))

    def test_labels_as_pd_reads_them(self):
        reserved = zoned("abcabc")
        reserved[2]["labels"]["specialUse"] = "reserved"
        self.assertEqual(plan("tikv.replicas=5", reserved)["verdict"], "unsafe")
        self.assertEqual(plan("tikv.replicas=3", [*zoned("ab", 100), store(2, "A", 100), store(3, "c", 150)])["verdict"], "unsafe")

    def test_a_reserved_store_without_placement_rules(self):
        stores = zoned([None] * 4)
        stores[2]["labels"]["specialUse"] = "reserved"
        files = inputs(stores)
        files["pd"][1]["replication"]["enable-placement-rules"] = "false"
        del files["pd"][2]
        self.assertEqual(judgement(Htidb().plan("--set=tikv.replicas=3", **files)), "alarm")

    def test_impossible_values_are_not_safe(self):
        for fields in ({"used_mib": 0}, {"available_mib": 900 * 1024}):
            self.assertEqual(judgement(plan("tikv.replicas=5", [*zoned("abcab"), store(5, "c", **fields)])), "open", fields)
        for one in (rule(count=0), rule(keys=("75", "74"))):
            self.assertEqual(judgement(plan("tikv.replicas=5", zoned("abcabc"), [one])), "open", one)

    def test_a_negative_count_is_unknown(self):
        stores = [*zoned([None] * 4), store(4, state="Down", region_mib=-5)]
        self.assertEqual(plan("tikv.replicas=4", stores)["totals"]["bytes"], 100 << 30)

    def test_an_unknown_instance_is_not_safe(self):
        stores = store_list(zoned("abca"))
        for i, one in enumerate(stores["stores"]):
            one["store"]["address"] = f"kv-tikv-{i}.kv-tikv-peer.db:20160"
        found = Htidb().plan("--set=kv.replicas=3", current=groups(), pd=stores)
        self.assertIn("A-REMOVED-STORE", [one["code"] for one in found["assumptions"]])

    def test_a_close_result_is_open(self):
        for gib, expected in ((190, "passes"), (198, "open"), (202, "open"), (210, "alarm")):
            self.assertEqual(judgement(plan("tikv.replicas=5", zoned("abcabc", gib))), expected, gib)

    def test_a_zone_that_has_overflowed_already(self):
        found = plan("tikv.replicas=5", [store(i, zone, gib) for i, (zone, gib) in enumerate(zip("abcaba", (100, 120, 200, 100, 120, 100), strict=True))])
        self.assertEqual(forecast(found)["before"]["tolerated_failure"], {"level": "host", "count": 1})

    def test_later_removals_copy_again(self):
        bytes_of = [step["cost"]["bytes"] >> 30 for step in plan("tikv.replicas=4", zoned([None] * 6))["steps"]]
        self.assertEqual(bytes_of[0], 100)
        self.assertAlmostEqual(bytes_of[1], 120, delta=2)

    def test_a_down_store_without_sizes_still_has_data(self):
        stores = zoned([None] * 5, 300)
        stores[1] |= {"state": "Down", "capacity_mib": 0, "available_mib": 0, "used_mib": 0}
        self.assertIn("W-DRAIN-NO-ROOM", codes(plan("tikv.replicas=4", stores)))

    def test_a_disconnected_store_may_not_return(self):
        stores = zoned("abcabcc", 150)
        stores[2] |= {"state": "Disconnected"}
        for i in (0, 1, 3, 4):
            stores[i] = store(i, stores[i]["labels"]["zone"], 225)
        self.assertIn("do not return", text_of(plan("tikv.replicas=6", stores), "W-PLACEMENT-OPEN"))

    def test_new_stores_in_unknown_zones_are_not_safe(self):
        edit = "+big.tikv.replicas=3 tikv.replicas=0"
        self.assertIn("A-ISOLATION-LEVEL", [one["code"] for one in plan(edit, zoned("abc"))["assumptions"]])
        self.assertIn("W-ZONE-EMPTIED", codes(plan(edit + " big.tikv.nodeSelector.topology.kubernetes.io/zone=a", zoned("abc"))))


class Zones(unittest.TestCase):
    def test_a_spare_zone_may_go(self):
        self.assertEqual(plan("tikv.replicas=4", zoned("abcde"))["verdict"], "safe")

    def test_a_needed_zone_may_not(self):
        self.assertIn("delete-slots: '[1,3,5]' with 3 replicas, which leaves 1/1/1", text_of(plan("tikv.replicas=3", zoned("aabbcc")), "W-ZONE-EMPTIED"))

    def test_uneven_zones(self):
        found = plan("tikv.replicas=7", zoned("aaabbbccc", 50))
        self.assertEqual(found["verdict"], "safe")
        self.assertIn("'[5,8]'", text_of(found, "W-ZONES-UNEVEN"))
        self.assertNotIn("W-ZONES-UNEVEN", codes(plan("tikv.replicas=7", zoned("abcabcabc", 50))))

    def test_fewer_tolerated_zones(self):
        found = plan("tikv.replicas=5", [*zoned("abcd", 120), store(4, "a", 0), store(5, "e", 120)], [rule(count=5)], replicas=5)
        self.assertIn("1 zone instead of 2", text_of(found, "W-LESS-TOLERANCE"))


class Rules(unittest.TestCase):
    @staticmethod
    def policy(second):
        return [rule(), rule("TiDB_DDL_1/leader", 1, "leader", TABLE, index=40, zone="c"), rule("TiDB_DDL_1/second", 1, keys=TABLE, index=40, zone=second),
                rule("TiDB_DDL_1/third", 1, keys=TABLE, index=40, zone="a")]

    def test_each_rule_needs_its_own_store(self):
        self.assertIn("need 2 different stores", plan("tikv.replicas=5", zoned("abcabc"), self.policy("c"))["blocked"][0]["required"])
        self.assertEqual(plan("tikv.replicas=5", zoned("abcabc"), self.policy("b"))["verdict"], "safe")

    def test_voters_and_learners_add_up(self):
        rules = [rule(), rule("pd/readers", 2, "learner")]
        self.assertIn("U-PLACEMENT-RULE", codes(plan("tikv.replicas=4", zoned([None] * 5), rules)))
        self.assertEqual(judgement(plan("tikv.replicas=5", zoned([None] * 6), rules)), "passes")

    def test_a_rule_overrides_those_of_its_group(self):
        for override, expected in ((True, "passes"), (False, "alarm")):
            rules = [rule(), rule("pd/table", keys=TABLE, index=10, override=override)]
            self.assertEqual(judgement(plan("tikv.replicas=5", zoned("abcabc", 50), rules)), expected)

    def test_a_group_overrides_other_groups(self):
        rules = [rule(), rule("mine/table", keys=TABLE)]
        for listed, expected in (([{"id": "mine", "index": 5, "override": True}], "passes"), ([{"id": "mine", "index": 5}], "alarm"), (None, "open")):
            self.assertEqual(judgement(plan("tikv.replicas=5", zoned("abcabc", 50), rules, [listed] if listed else [])), expected, listed)

    def test_an_unknown_share_gives_bounds(self):
        rules = [rule(), rule("TiDB_DDL_1/two", 2, keys=TABLE, index=40, zone="ab"), rule("TiDB_DDL_1/one", 1, keys=TABLE, index=40, zone="d")]
        after = forecast(plan("tikv.replicas=7", zoned("abcdabcd"), rules))["after"]["fullest_store"]
        self.assertLess(after["percent"], after["percent_at_most"])
        self.assertIn("does not report how much", text_of(plan("tikv.replicas=7", zoned("abcdabcd", 300), rules), "W-PLACEMENT-OPEN"))

    def test_tiflash_has_rules_of_its_own(self):
        flash = [store(i, pod=f"tiflash-{i}", labels={"engine": "tiflash"}) for i in range(3)]
        for count, expected in ((2, "passes"), (3, "alarm")):
            rules = [rule(), rule("tiflash/table", count, "learner", TABLE, (), index=120, engine=["tiflash"])]
            self.assertEqual(judgement(plan("tiflash.replicas=2", zoned("abc") + flash, rules)), expected)

    def test_the_rules_say_how_many_replicas_a_region_has(self):
        self.assertIn("U-REGION-MAJORITY", drain("tikv-0", **inputs(zoned("abcd"), [rule(count=2)])))
        self.assertNotIn("U-REGION-MAJORITY", drain("tikv-0", **inputs(zoned("abcd"))))
        self.assertEqual(judgement(plan("tikv.requests.cpu=2", zoned("abcd"), [rule(count=2)])), "alarm")

    def test_pd_rejects_max_replicas_that_differ_from_the_rule(self):
        for count in (2, 3):
            remedies = str(plan("tikv.replicas=2", zoned("abc"), [rule(count=count)])["blocked"][0]["remedies"])
            self.assertEqual("config set max-replicas" in remedies, count == 3)
            self.assertNotIn("blocked_by", remedies)


class Time(unittest.TestCase):
    def test_the_receivers_and_their_limits_set_the_time(self):
        for zones, receivers in (([None] * 6, 5), ("abcabcabc", 2), ("abcabc", 1)):
            seconds = plan(f"tikv.replicas={len(zones) - 1}", zoned(zones))["totals"]["seconds_expected"]
            self.assertAlmostEqual(seconds / (3200 / 15 / receivers * 60), 1, delta=0.03, msg=zones)

    def test_small_regions_cost_less(self):
        stores = [one | {"region_mib": one["regions"] * 10} for one in zoned("abcabc")]
        self.assertAlmostEqual(plan("tikv.replicas=5", stores)["totals"]["seconds_expected"], 2560, delta=2)

    def test_a_slow_rate_wins(self):
        for rate, seconds in ((1, 102400), (1000, 12800)):
            found = Htidb().plan("--set=tikv.replicas=5", f"--rate={rate}", **inputs(zoned("abcabc")))
            self.assertAlmostEqual(found["totals"]["seconds_expected"], seconds, delta=2)

    def test_default_limits_are_named(self):
        self.assertIn("store limit", text_of(plan("tikv.replicas=5", [one | {"limit": None} for one in zoned("abcabc")]), "A-STORE-LIMITS"))

    def test_a_high_limit_needs_fast_disks(self):
        self.assertIn("--rate", text_of(plan("tikv.replicas=5", [one | {"limit": 6000} for one in zoned("abcabc")]), "A-COPY-RATE"))

    def test_flow_control_gives_no_time(self):
        self.assertNotIn("seconds_at_least", plan("tikv.replicas=5", zoned("abcabc"), store_limit_version="v2")["totals"])

    def test_the_script_outlasts_the_estimate(self):
        script = Htidb().run("plan", "--set=tikv.replicas=5", "--format=shell", **inputs([one | {"limit": 1} for one in zoned("abcabc")])).stdout
        self.assertGreater(int(re.search(r"await 1 (\d+) 'store 6 is Tombstone", script)[1]), 2 * 3200 * 60)

    def test_a_bad_limit_is_an_error(self):
        done = Htidb().run("plan", **inputs([one | {"limit": -1} for one in zoned("abc")]))
        self.assertRegex(done.stderr, r"pd:\d+.*add-peer limit")


class Obstacles(unittest.TestCase):
    @staticmethod
    def evicted(*ids):
        return {"store-id-ranges": {str(one): [] for one in ids}}

    def test_stopped_scheduling(self):
        for setting in ({"halt_scheduling": "true"}, {"replica_schedule_limit": 0}):
            found = plan("tikv.replicas=5", zoned("abcabc"), **setting)
            self.assertIn(f"config set {next(iter(setting)).replace('_', '-')}", text_of(found, "W-SCHEDULING-STOPPED"))
            self.assertNotIn("seconds_at_least", found["totals"])
        self.assertIn("W-EVICTION-STOPPED", codes(plan("tikv.requests.cpu=2", zoned("abc"), leader_schedule_limit=0)))
        self.assertIn("W-EVICTION-STOPPED", drain("tikv-0", **inputs(zoned("abc"), halt_scheduling="true")))

    def test_leaders_are_evicted_from_all_other_stores(self):
        self.assertIn("B-NO-LEADER-STORE", codes(plan("tikv.replicas=3", zoned("abcc"), more=[self.evicted(1, 2, 3)])))
        self.assertEqual(judgement(plan("tikv.replicas=3", zoned("abcc"), more=[self.evicted(1, 2)])), "passes")
        without_leaders = [one | {"leaders": 0} for one in zoned("abc")] + [store(3, "c", leaders=99)]
        self.assertIn("B-NO-LEADER-STORE", codes(plan("tikv.replicas=3", without_leaders, more=[["evict-leader-scheduler"]])))

    def test_a_single_replica_cannot_move_to_an_evicted_store(self):
        self.assertIn("W-DRAIN-EVICTED", codes(plan("tikv.replicas=3", zoned("abcd"), [rule(count=1)], [self.evicted(1)], 1)))

    def test_regions_without_a_majority(self):
        for zones, expected in (([None] * 6, True), ("abcabc", False)):
            stores = [one | {"state": "Down"} if i in (0, 3) else one for i, one in enumerate(zoned(zones, 50))]
            self.assertEqual("W-DRAIN-NO-MAJORITY" in codes(plan("tikv.replicas=5", stores)), expected)


class Members(unittest.TestCase):
    @staticmethod
    def files(*more, priority=0):
        members = [{"name": f"shop-pd-{i}", "member_id": i + 1, "leader_priority": priority // (i + 1) * (i != 1)} for i in range(3)]
        return inputs(zoned("abc"), more=[{"members": [*members, *more], "leader": members[0]}, [one | {"health": True} for one in members]])

    def test_a_member_that_never_started_votes(self):
        unstarted = {"member_id": 9, "peer_urls": ["http://shop-pd-3.shop-pd-peer.db.svc:2380"]}
        for more in ([], [unstarted]):
            self.assertEqual("U-PD-QUORUM" in drain("pd-1", **self.files(*more)), bool(more))
            self.assertEqual("U-PD-QUORUM" in codes(Htidb().plan("--set=pd.requests.cpu=2", **self.files(*more))), bool(more))

    def test_leader_priority(self):
        commands = drain("pd-0", **self.files(priority=9))
        self.assertRegex(commands, r"leader_priority shop-pd-0 3 && pd-ctl \S+ \S+ member leader transfer shop-pd-2")
        self.assertIn("leader_priority shop-pd-0 9", commands)
        self.assertNotIn("leader_priority", drain("pd-0", **self.files()))
        self.assertIn("W-LEADER-PRIORITY", codes(Htidb().plan("--set=pd.requests.cpu=2", **self.files(priority=9))))


class JoinedClusters(unittest.TestCase):
    def test_an_upgrade_names_those_that_stay(self):
        both = [tidb_cluster(), part()]
        self.assertIn("big stays on v8.5.1", text_of(Htidb().plan("--set=version=v8.5.2", current=both), "W-VERSION-LEFT-BEHIND"))
        self.assertNotIn("W-VERSION-LEFT-BEHIND", codes(Htidb().plan("--set=version=v8.5.2", "--set=big.version=v8.5.2", current=both)))

    def test_pd_knows_those_that_were_not_given(self):
        stores = store_list(zoned("abca"))
        stores["stores"].append({"store": {"id": 9, "address": "far-tikv-0.far-tikv-peer.db.svc:20160", "state_name": "Up", "version": "8.5.1"}})
        found = Htidb().plan("--set=version=v8.5.2", current=tidb_cluster(), pd=stores)
        self.assertIn("far stays on v8.5.1", text_of(found, "W-VERSION-LEFT-BEHIND"))

    def test_the_instance_label_differs_from_the_selectors(self):
        labels = {"app.kubernetes.io/instance": "shop", "app.kubernetes.io/component": "tikv"}
        running = {"kind": "StatefulSet", "metadata": {"name": "shop-tikv", "namespace": "db", "labels": labels},
                   "spec": {"replicas": 4, "selector": {"matchLabels": labels}}}
        for instance in ("shop", "other"):
            current = edited(tidb_cluster(), ["metadata", "labels", "app.kubernetes.io/instance"], instance)
            self.assertEqual("W-INSTANCE-LABEL" in codes(Htidb().plan("--set=tikv.replicas=5", current=current, kube=running)), instance == "other")


if __name__ == "__main__":
    run_tests(__doc__)

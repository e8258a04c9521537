#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The same layout of stores gets the same verdict, however it is reached: by a scale-out, from a written state, or in a health report."""
import argparse
import collections
import json
import pathlib
import random
import sys
import unittest

from manifests import NOW, Htidb, codes, edited, groups
from pd_clusters import change, forecast, inputs, judgement, node, rule, store
from pd_model import text_of, zoned

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness


def htidb():
    return Htidb(harness.OPTIONS.bin)


def new(zones, gib=500):
    return [(zone, gib) for zone in zones]


def plan(*arguments, **keywords):
    return htidb().plan(**change(*arguments, **keywords))


def running(*arguments, **keywords):
    return {option: content for option, content in change(*arguments, **keywords).items() if option != "desired"}


def health(*arguments, **keywords):
    return json.loads(htidb().run("show", "--json", **running(*arguments, **keywords)).stdout)


def findings(report):
    return {one["code"] for one in report["findings"]}


def written(tool, files, steps):
    """Writes the state after some steps, and returns the options that read it."""
    name = f"after-{steps}"
    tool.plan(f"--stop-after={steps}", f"--write-state={name}", **files)
    return [f"--current={name}/current.yaml", f"--kube={name}/kube.json", "--nodes=nodes", "--pvs=pvs",
            *(f"--pd={path}" for path in (tool.directory / name).glob("pd-*.json"))]


class ScaleOut(unittest.TestCase):
    def test_data_time_and_fill(self):
        found = plan(zoned("abc", 300), new("abc"))
        self.assertEqual((found["verdict"], codes(found)), ("safe", set()))
        self.assertAlmostEqual(found["totals"]["bytes"] / 2**30, 450, delta=10)
        self.assertAlmostEqual(found["totals"]["seconds_expected"] / (4800 / 15 * 60), 1, delta=0.03)
        self.assertLess(found["totals"]["seconds_at_least"], found["totals"]["seconds_expected"])
        self.assertEqual(forecast(found)["after"]["fullest_store"]["percent"], 30)

    def test_the_old_stores_limit_the_speed(self):
        self.assertAlmostEqual(plan(zoned("abc", 300), new("aabbcc"))["totals"]["seconds_expected"] / (6400 / 15 * 60), 1, delta=0.05)

    def test_a_large_cluster_ends_even(self):
        found = htidb().plan("--set=tikv.replicas=1800", **inputs(zoned("abc" * 300, 250)))
        self.assertAlmostEqual(forecast(found)["after"]["fullest_store"]["percent"], 25, delta=1)

    def test_one_zone_grows(self):
        self.assertRegex(text_of(plan(zoned("abc", 350), new("a")), "W-NO-RELIEF"), "stays 70 % full.* zone b gets no new store")

    def test_a_stopped_balancer(self):
        self.assertIn("config set region-schedule-limit", text_of(plan(zoned("abc", 350), new("abc"), region_schedule_limit=0), "W-NO-RELIEF"))

    def test_a_third_zone_gets_a_replica_of_every_region(self):
        for gib, percent, level in ((500, 60, "zone"), (300, 80, "host")):
            found = plan(zoned("ababab", 150), new("c", gib))
            self.assertEqual((found["totals"]["fullest_disk_percent"], forecast(found)["after"]["tolerated_failure"]["level"]), (percent, level))
            self.assertEqual("W-ZONE-EXPOSED" in codes(found), level == "host")

    def test_missing_replicas_are_copied(self):
        self.assertAlmostEqual(plan(zoned("a"), new("bc"))["totals"]["bytes"] / 2**30, 200, delta=1)

    def test_missing_location_labels(self):
        for labels in ((), ("host",)):
            for added in ("a", "abc", "dd"):
                found = plan(zoned("abc"), new(added), labels=labels)
                self.assertEqual(found["verdict"], "unsafe")
                self.assertRegex(text_of(found, "W-ISOLATION-LOST"), "names their zone.*config set location-labels '?zone,host")
            self.assertEqual(plan(zoned("abc"), new("d"), labels=labels)["verdict"], "safe")

    def test_unknown_location_labels(self):
        files = change(zoned("abc"), new("abc"), labels=())
        del files["pd"][1:3]
        self.assertEqual(judgement(htidb().plan(**files)), "open")

    def test_a_store_weight(self):
        files = change(zoned("abc", 300), new("abc"))
        files["pd"][0]["stores"][0]["status"]["region_weight"] = 4
        self.assertGreater(forecast(htidb().plan(**files))["after"]["fullest_store"]["percent"], 44)


class Replacement(unittest.TestCase):
    def test_the_peak_is_on_an_old_store(self):
        found = plan(zoned("abcabc", 350), new("abc", 1500), 6)
        self.assertEqual(found["verdict"], "safe")
        self.assertRegex(text_of(found, "N-PLACEMENT"), r"from 70 % to 47 %.*peaks at 80 % on the way \(shop-tikv-2\)")

    def test_the_minimum_time_when_all_old_stores_fill_up(self):
        """A real PD took 203 s for this change."""
        sizes = {"capacity_mib": 1003520, "available_mib": 276000, "used_mib": 727520, "regions": 121, "region_mib": 1509000, "limit": 30}
        self.assertLess(plan([one | sizes for one in zoned("bcacab")], new("a", 1500), 1)["totals"]["seconds_at_least"], 203)

    def test_a_loss_on_the_way_counts(self):
        found = plan(zoned("abc"), new("c"), 1, labels=())
        self.assertIn("until the data has moved", text_of(found, "W-ISOLATION-LOST"))


class Labels(unittest.TestCase):
    def test_short_names_stand_for_the_labels_of_kubernetes(self):
        for key, is_warned in (("zone", False), ("topology.kubernetes.io/zone", False), ("failure-domain.beta.kubernetes.io/zone", False), ("az", True)):
            files = change(zoned("abc"), new("abc"))
            files["nodes"].append(edited(node("spare", "a"), "metadata.labels", {key: "a"}))
            self.assertEqual("W-NODE-UNLABELLED" in codes(htidb().plan(**files)), is_warned, key)

    def test_a_location_label_that_no_store_has(self):
        for label in ("az", "zone"):
            files = change(zoned("abc"), new("abc"), labels=(label, "host"))
            for one in files["pd"][0]["stores"]:
                one["store"]["labels"] = []
            self.assertIn("no store has it" if label == "zone" else "config set", text_of(htidb().plan(**files), "W-ISOLATION-LOST"))

    def test_new_instances_of_a_group(self):
        files = change(zoned("abcd"), labels=())
        pods = [{"kind": "Pod", "metadata": {"name": f"kv-tikv-aaaaa{i}", "namespace": "db"}, "spec": {"nodeName": f"of-tikv-{i}"}} for i in range(4)]
        for i, one in enumerate(files["pd"][0]["stores"]):
            one["store"]["address"] = f"kv-tikv-aaaaa{i}.kv-tikv-peer.db:20160"
        found = htidb().plan("--set=kv.replicas=5", current=groups(), kube=pods, pd=files["pd"][:3], nodes=files["nodes"])
        self.assertIn("W-ISOLATION-LOST", codes(found))

    def test_store_labels_come_from_the_node(self):
        for copied, expected in ((["disk"], "passes"), ([], "alarm")):
            files = change(zoned("abc"), new("c"), 1)
            files["pd"][2] = [rule(disk=["ssd"])]
            for one in files["pd"][0]["stores"]:
                one["store"]["labels"].append({"key": "disk", "value": "ssd"})
            files["nodes"][-1]["metadata"]["labels"]["disk"] = "ssd"
            files["desired"][1]["spec"]["tikv"]["storeLabels"] = copied
            self.assertEqual(judgement(htidb().plan(**files)), expected)


class OneAssessment(unittest.TestCase):
    def test_an_exposed_layout_is_never_safe(self):
        self.assertIn("W-ZONE-EXPOSED", findings(health(zoned("abcabc"), labels=())))
        self.assertEqual(health(zoned("abcabc"))["summary"]["verdict"], "healthy")
        for zones, added, removed in (("abcab", "c", 0), ("abcabca", "", 1), ("ababcc", "", 2), ("abca", "", 1)):
            self.assertEqual(plan(zoned(zones), new(added), removed, labels=())["verdict"], "existing-problem")

    def test_reports_restarts_and_drains_agree_about_a_failed_store(self):
        for state, gib, is_needed in (("Down", 100, True), ("Down", 0, False), ("Offline", 100, False)):
            stores = [store(0, "d", gib, state=state), *zoned("dabc")[1:]]
            self.assertEqual(health(stores)["summary"]["tolerated_failure"]["count"] == 0, is_needed)
            self.assertEqual("W-RESTART-WITH-DOWN" in codes(htidb().plan("--set=tikv.requests.cpu=2", **running(stores))), is_needed)
            self.assertEqual("U-REGION-MAJORITY" in htidb().run("drain", "--node=of-tikv-1", "--json", **running(stores)).stdout, is_needed)

    def test_the_zones_of_pd(self):
        for zones in ("abc", "aab"):
            files = running(zoned("abc"))
            files["nodes"][3:6] = [node(f"of-pd-{i}", zone) for i, zone in enumerate(zones)]
            found = [(one["code"], one["severity"]) for one in htidb().plan("--set=pd.replicas=1", **files)["warnings"]]
            self.assertIn(("W-PD-ISOLATION-LOST", "danger") if zones == "abc" else ("W-PD-ZONE-LOSS", "warning"), found)
            self.assertEqual("quorum if zone a fails" in htidb().run("show", **files).stdout, zones == "aab")

    def test_a_saved_plan_is_checked_after_its_new_set_exists(self):
        tool = htidb()
        tool.plan("--set=+big.tikv.replicas=3", "--set=tikv.replicas=0", "--save-plan=plan.json", "--stop-after=4", "--write-state=state",
                  current=change(zoned("abc"))["current"])
        harness.run("hplan", "check", "plan.json", "--current=state/current.yaml", "--kube=state/kube.json", f"--now={NOW}", cwd=tool.directory)

    def test_two_failed_stores(self):
        for failed, is_lost in (((0, 3), False), ((0, 1), True)):
            stores = [one | {"state": "Down"} if i in failed else one for i, one in enumerate(zoned("abcabc"))]
            self.assertEqual("no-region-majority" in findings(health(stores)), is_lost)

    def test_what_pd_is_about_to_do(self):
        self.assertIn("W-ISOLATION-LOST", findings(health([*zoned("abc"), store(3, "a", 0)], labels=())))
        self.assertIn("W-OFFLINE-STUCK", findings(health([*zoned("abcab", 250), store(5, "c", 250, state="Offline")], isolation="zone")))

    def test_a_saved_plan_is_checked_against_the_new_labels(self):
        tool = htidb()
        tool.plan("--save-plan=plan.json", **change(zoned("abc"), new("abc")))
        for labels, status in ((("zone", "host"), 0), ((), 3)):
            files = change(zoned("abc"), new("abc"), labels=labels)
            tool.plan(**files)
            done = harness.run("hplan", "check", "plan.json", f"--now={NOW}", *(f"--{name}={name}" for name in files), cwd=tool.directory, status=status)
            self.assertEqual("W-ISOLATION-LOST" in done.stdout, not labels)


def drawn(seed):
    draw = random.Random(seed)
    zones = list((draw.choice(["abc", "abc", "abcd"]) * 3)[:draw.choice([3, 3, 4, 5, 6, 6, 8])])
    draw.shuffle(zones)
    labels = draw.choice([("zone", "host"), ("zone", "host"), ()])
    # With labels and three zones, each zone has one replica of every Region.
    shares = [1 / zones.count(zone) if labels and len(set(zones)) == 3 else 1 for zone in zones]
    gib = draw.randint(100, 380) / max(shares)
    stores = [store(i, zone, round(gib * share)) for i, (zone, share) in enumerate(zip(zones, shares, strict=True))]
    added = new(draw.choices(sorted(set(zones)), k=draw.choice([0, 1, 2, 3]) or int(len(zones) == 3)), draw.choice([250, 500, 1000]))
    removed = draw.randint(0 if added else 1, len(zones) + len(added) - 3)
    return stores, change(stores, added, removed, labels, draw.choice(["", "", "zone"]) if labels else "")


class IntermediateStates(unittest.TestCase):
    def check(self, seed, seen):
        stores, files = drawn(seed)
        tool = htidb()
        first = tool.plan(**files)
        numbers = [0, *(step["n"] for step in first["steps"] if step["action"] in ("scale-in", "create-statefulset"))]
        states = []
        for number in numbers:
            options = written(tool, files, number)
            report = json.loads(tool.run("show", "--json", *options).stdout)
            rest = tool.plan(*options, f"--desired=after-{number}/desired.yaml")
            states.append((report["summary"]["tolerated_failure"]["level"] == "zone", "W-OFFLINE-STUCK" in findings(report), rest))
            rows = report["tables"]["stores"]
            self.assertAlmostEqual(sum(one["used_bytes"] for one in rows if one["state"] != "Tombstone") / sum(one["used_mib"] << 20 for one in stores), 1)
            if "W-ZONE-EXPOSED" in findings(report) and not files["pd"][1]["replication"]["location-labels"]:
                self.assertIn("failed", [one["result"] for one in rest["checks"]], number)
            if expected := forecast(rest):
                self.assertEqual(expected["before"], {key: report["summary"][key] for key in expected["before"]})
            if judgement(first) == "passes":
                self.assertNotEqual(judgement(rest), "alarm", number)
        self.assertEqual(states[0][2]["verdict"], first["verdict"])
        for i, (survives, _, rest) in enumerate(states):
            later = states[i:]
            if any(is_stuck for _, is_stuck, _ in later) or (survives and not all(one for one, _, _ in later)):
                seen["ahead"] += 1
                self.assertNotEqual(judgement(rest), "passes", numbers[i])
            # A danger may turn into an open check or an existing problem only once it has happened.
            if judgement(first) == "alarm" and states[0][0] and all(one for one, _, _ in states[:i + 1]) and not all(one for one, _, _ in later):
                self.assertEqual(judgement(rest), "alarm", numbers[i])
        seen[judgement(first)] += 1

    def test_a_danger_ahead_never_disappears(self):
        seen = collections.Counter()
        for seed in range(harness.OPTIONS.seed, harness.OPTIONS.seed + harness.OPTIONS.count):
            with self.subTest(seed=seed):
                self.check(seed, seen)
        print(dict(seen))
        self.assertTrue(harness.OPTIONS.count < 4 or (seen["ahead"] and seen["passes"]))

    def test_a_missing_input_stays_missing(self):
        files = change(zoned("abcabc"), removed=2)
        del files["pd"][1]["schedule"]
        tool = htidb()
        self.assertEqual(judgement(tool.plan(*written(tool, files, 1), "--desired=after-1/desired.yaml")), "open")


class SavedPlans(unittest.TestCase):
    def test_cluster_id_beyond_the_exact_integers_of_json(self):
        samples = harness.ROOT / "data/tidb"
        files = ("--current", samples / "figures/values-fig1.yaml", "--pd", samples / "state/fig1-healthy/pd-member.json")
        saved = harness.plan("htidb", "plan", *files, "--set=tikv.replicas=4")
        harness.run("hplan", "check", *files, "-", input=json.dumps(saved), status=0)
        saved["cluster"]["cluster_id"] = str(int(saved["cluster"]["cluster_id"]) + 1)
        self.assertIn("another cluster", harness.run("hplan", "check", *files, "-", input=json.dumps(saved), status=1).stderr)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=30 if harness.IS_LONG else 4)
    harness.main(parser)

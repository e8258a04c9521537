#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Follows the advice of htidb that is only prose or a command. laws/advice.py follows the fixes and routes of random edits."""
import copy
import json
import pathlib
import re
import shlex
import sys
import tempfile
import unittest
import unittest.mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from laws.clusters import Shape
from laws.trials import STOP, Workspace, build

PUMP = {"baseImage": "pingcap/tidb-binlog", "replicas": 2, "requests": {"storage": "10Gi"}, "config": {}}
TIFLASH = {"baseImage": "pingcap/tiflash", "replicas": 3, "storageClaims": [{"resources": {"requests": {"storage": "100Gi"}}}], "config": {}}
VOLUME = '[{name: wal, storageSize: 50Gi, mountPath: /wal}]'


def texts(answer, key="text"):
    return " ".join(one[key] for section in ("warnings", "notes", "assumptions", "findings") for one in answer.document.get(section, []))


def fixes(answer):
    return [fix for block in answer.blocks for fix in block["remedies"]]


class Advice(unittest.TestCase):
    def setUp(self):
        self.work = Workspace(pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())))
        self.cluster = build(Shape("tidb", hosts=9, spares=6, domain="zone", has_zone_rule=True))

    def live(self):
        return self.work.write("live", self.cluster.files())

    def manifest(self, **fields):
        resource = copy.deepcopy(self.cluster.resource)
        resource.pop("status", None)
        resource["spec"].update(fields)
        return self.work.write("manifest", {"cluster": resource})

    def plan(self, inputs, *stages, options=()):
        words = " --then ".join(" ".join(f"--set={shlex.quote(one)}" for one in stage) for stage in stages)
        return self.work.run("htidb", "plan", f"--current={inputs}", *shlex.split(words), *options, "--json")

    def assert_accepted(self, answer):
        self.assertLess(answer.level, STOP, answer)

    def test_every_message_about_pump_names_the_same_three_edits(self):
        inputs = self.manifest(version="v7.5.6", pump=PUMP)
        for edit in (["version=v8.5.5"], ["pump=null", "version=v8.5.5"], ["pump=null"], ["pump.replicas=0"]):
            with self.subTest(edit):
                advice = texts(self.plan(inputs, edit))
                self.assertIn("set tidb.binlogEnabled to false, scale Pump to 0, and delete spec.pump", advice)
                self.assertNotRegex(advice, "Scale it to 0 first|Upgrade shop-pump")
        self.assert_accepted(self.plan(inputs, ["tidb.binlogEnabled=false"], ["pump.replicas=0"], ["pump=null"], ["version=v8.5.5"]))

    def test_another_component_is_scaled_to_0_before_it_is_removed(self):
        inputs = self.manifest(ticdc={"baseImage": "pingcap/ticdc", "replicas": 2})
        self.assertIn("Scale it to 0 first", texts(self.plan(inputs, ["ticdc=null"])))
        self.assert_accepted(self.plan(inputs, ["ticdc.replicas=0"], ["ticdc=null"]))

    def test_a_field_that_needs_a_new_cluster_gets_no_other_advice(self):
        for edit in "tlsCluster.enabled=true", "clusterDomain=cluster.local":
            self.assertEqual([fix["text"] for fix in fixes(self.plan(self.manifest(), [edit]))],
                             ["create a new cluster with this setting and migrate the data to it"])

    def test_a_new_volume_gets_the_route_to_a_new_set(self):
        for inputs, edit in ((self.live(), f"tikv.storageVolumes={VOLUME}"),
                             (self.manifest(tiflash=TIFLASH), f"tiflash.storageClaims={json.dumps(2 * TIFLASH['storageClaims'])}")):
            with self.subTest(edit):
                route = self.plan(inputs, [edit], options=["--show-values"]).document["route"]
                self.assertRegex(route["stages"][0]["set"][0], r"^\+shop-ti(kv|flash)-set-2\.")
                self.assert_accepted(self.plan(inputs, *(stage["set"] for stage in route["stages"])))

    def test_tidb_servers_get_a_new_volume_in_a_new_set(self):
        (fix,) = fixes(self.plan(self.live(), [f"tidb.storageVolumes={VOLUME}"]))
        self.assertIn("add a heterogeneous TidbCluster that has the new volumes, then scale this one to 0", fix["text"])
        self.assert_accepted(self.plan(self.live(), ["+next.tidb.replicas=2", f"next.tidb.storageVolumes={VOLUME}"], ["tidb.replicas=0"]))

    def test_an_empty_tikv_block_is_named_until_it_is_gone(self):
        stages, state = (["+next.tikv.replicas=6"], ["tikv.replicas=0"]), self.work.new_path("state")
        self.assertIn("(--set tikv=null)", texts(self.plan(self.live(), *stages, options=[f"--write-state={state}"])))
        self.assertIn("(--set tikv=null)", texts(self.work.run("htidb", "status", str(state), "--json")))
        self.assertEqual(self.plan(state, ["annotations.team=db"]).causes, ["B-EMPTY-TIKV"])

        self.assertNotIn("tikv=null", texts(self.plan(state, ["tikv=null"])))
        self.assertEqual(self.plan(state, ["tikv=null"], ["annotations.team=db"]).verdict, "safe")

    def test_a_scale_in_must_leave_pods_that_can_restart(self):
        for layout, is_broken in ([0, 1, 2, 3, 4, 5], False), ([0, 3, 1, 2, 4, 5], True):
            with self.subTest(layout), unittest.mock.patch("random.Random.shuffle", lambda _, slots, layout=layout: slots.__init__(layout)):
                self.cluster = build(Shape("tidb", hosts=9, spares=6, domain="zone", has_zone_rule=True, has_local_disks=True, layout=1))
                answer = self.plan(self.live(), ["+next.tikv.replicas=6"], ["tikv.replicas=2"])
                self.assertEqual("W-SPREAD-BROKEN" in answer.dangers, is_broken, answer)

    def test_a_shrink_of_foundationdb_must_leave_pods_that_can_restart(self):
        """With hosts as fault domains, the operator chooses the pod without regard to its availability zone."""
        for data_pods, has_zone_rule, is_broken in ((10, True, True), (10, False, False), (9, True, False)):
            with self.subTest(data_pods=data_pods, has_zone_rule=has_zone_rule):
                self.cluster = build(Shape("fdb", hosts=15, spares=6, data_pods=data_pods, has_zone_rule=has_zone_rule))
                answer = self.work.run("hfdb", "plan", str(self.live()), f"--set=processCounts.storage={data_pods - 1}", "--json")
                self.assertEqual(("W-SPREAD-BROKEN" in answer.dangers, answer.status), (is_broken, 3 if is_broken else 0), answer)

                files = {name: content for name, content in self.cluster.files().items() if name != "volumes"}
                answer = self.work.run("hfdb", "plan", str(self.work.write("no-volumes", files)), f"--set=processCounts.storage={data_pods - 1}", "--json")
                self.assertEqual(("W-SPREAD-UNKNOWN" in texts(answer, "code"), answer.verdict), (is_broken, "unchecked" if is_broken else "safe"), answer)

    def test_a_missing_secret_has_its_command(self):
        for fields, edit, names in (({}, "tidb.tlsClient.enabled=true", ["shop-tidb-server-secret", "shop-tidb-client-secret"]),
                                    ({"tlsCluster": {"enabled": True}}, "ticdc.replicas=1", ["shop-ticdc-cluster-secret"])):
            created = re.findall(r"kubectl -n db create secret generic (\S+) --from-file=tls.crt=\S+ --from-file=tls.key=\S+ --from-file=ca.crt",
                                 texts(self.plan(self.manifest(**fields), [edit])))
            self.assertEqual(created, names)


if __name__ == "__main__":
    harness.main()

#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Every argument has an effect, repeats another input, or is reported, and no stray file changes a result."""

import argparse
import copy
import gzip
import json
import pathlib
import random
import shutil
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

NOW = "--now=2026-12-01T12:00:00Z"
SAMPLES = {"hfdb": harness.ROOT / "data/fdb/orders", "htidb": harness.ROOT / "data/tidb/billing"}
GROW = {"hfdb": "--set=processCounts.storage=7", "htidb": "--set=tikv.replicas=7"}
COMMANDS = {"hfdb": ["plan", f"plan {GROW['hfdb']}", "status", "analyze", "groups", "spread --domains 3", "drain --node node-2",
                     "drain --temporary --node node-2", "roll", "fix-addresses"],
            "htidb": ["plan", f"plan {GROW['htidb']}", "status", "show", "drain --node node-2", "roll", "convert --to list"]}
OUTAGE = "Failed to get store: [503] [PD:apiutil:ErrRedirectNoLeader]redirect finds no leader\n"


def thing(api, kind, **fields):
    return {"apiVersion": api, "kind": kind, "metadata": {"name": "other", "namespace": "db"}} | fields


def manifest(tool):
    """The sample's custom resource with one more pod, as a repository has it."""
    live = yaml.safe_load((SAMPLES[tool] / "cluster.yaml").read_text())
    spec = copy.deepcopy(live["spec"])
    if tool == "hfdb":
        spec.setdefault("processCounts", {})["storage"] = 6
    else:
        spec["tidb"]["replicas"] += 1
    return thing(live["apiVersion"], live["kind"], spec=spec) | {"metadata": {key: live["metadata"][key] for key in ("name", "namespace")}}


def stray_files(tool, rng):
    """By the name of its kind, the ending and the content of each file that no command can use. A dict with paths is a directory."""
    edited = manifest(tool)
    kind = edited["kind"]
    at = rng.randrange(len(kind))
    web = thing("apps/v1", "Deployment", spec={"template": {"spec": {"containers": [{"name": "web", "image": "nginx"}]}}})
    claim = thing("v1", "PersistentVolumeClaim", spec={"resources": {"requests": {"storage": "1Gi"}}})
    objects = {"wrong-case": [edited | {"kind": kind[:at] + kind[at].swapcase() + kind[at + 1:]}],
               "lost-letter": [edited | {"kind": kind[:at] + kind[at + 1:]}],
               "helm-release": [thing("helm.toolkit.fluxcd.io/v2", "HelmRelease", spec={"values": edited["spec"]})],
               "overlay": [{"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization", "resources": ["../base"]}],
               "config-map": [thing("v1", "ConfigMap", data={"values.yaml": yaml.safe_dump(edited["spec"])})],
               "secret": [thing("v1", "Secret", stringData={"password": "x"})],
               "status-like": [{rng.choice(["cluster", "client"]): {"name": "shop", "processes": {"general": {}}}}],
               "config-like": [rng.choice([{"replication": {"enabled": True}}, {"schedule": "0 3 * * *"}, {"members": [{"name": "ann"}]}])]}
    files = {name: (".yaml", yaml.safe_dump_all(documents)) for name, documents in objects.items()}
    log = f'[2026/11/20 08:00:00.000 +00:00] [ERROR] ["request failed"] [error="{OUTAGE.strip()}"]\n'
    return files | {
        "rendering": (".yml", yaml.safe_dump_all(rng.sample([web, claim, thing("v1", "ConfigMap", data={"a": "b"})], 3))),
        "log": (".log", log), "rotated-log": (".log.gz", gzip.compress(log.encode())),
        "json-log": (".log", json.dumps({"level": "ERROR", "error": OUTAGE}) + "\n"),
        "note": (".txt", f"On Monday, pd-ctl said\n{OUTAGE}"),
        "rules-note": (".txt", 'Before the upgrade: [412] "placement rules feature is disabled"\n'),
        "screenshot": (".png", b"\x89PNG\r\n\x1a\n\0" + rng.randbytes(64)), "settings": (".ini", "[.ShellClassInfo]\nIconIndex=1\n"),
        "parent": ("", {"prod/cluster.yaml": yaml.safe_dump(edited)})}


def write(path, content):
    if isinstance(content, dict):
        for name, inner in content.items():
            write(path / name, inner)
    else:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return path


def run(tool, *words, **options):
    return harness.run(tool, *words, NOW, **({"status": None} | options))


def outcome(done):
    """What a stray file must not change."""
    document = json.loads(done.stdout)
    return done.returncode, [document.get(key) for key in ("verdict", "result", "steps", "summary", "tables")]


class WithFiles(unittest.TestCase):
    def setUp(self):
        self.tmp = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))


class StrayFiles(WithFiles):
    def cases(self):
        """Each kind of file with each command, its outcome without that file, and the seed's generator. The short form has a third of them."""
        for seed in range(harness.OPTIONS.seed, harness.OPTIONS.seed + harness.OPTIONS.seeds):
            rng = random.Random(seed)
            for tool, commands in COMMANDS.items():
                for number, command in enumerate(commands):
                    words = [*command.split(), "--json"]
                    expected = outcome(run(tool, *words, SAMPLES[tool], status=0))
                    for kind, (ending, content) in harness.sample(stray_files(tool, rng).items(), 3, number):
                        yield (seed, tool, command, kind), words, (f"{rng.choice('az')}-{seed}-{kind}{ending}", content), expected, rng

    def test_a_named_file_is_reported(self):
        for case, words, (name, content), expected, rng in self.cases():
            with self.subTest(case):
                tool, path = case[1], write(self.tmp / name, content)
                inputs = rng.choice([[SAMPLES[tool]], sorted(SAMPLES[tool].iterdir())])
                if is_piped := isinstance(content, str) and rng.random() < 0.25:
                    path, name = "-", "standard input"
                inputs.insert(rng.randint(0, len(inputs)), path)
                done = run(tool, *words, *inputs, input=content if is_piped else "")

                self.assertIn(name, done.stderr)
                is_object = isinstance(content, dict) or (isinstance(content, str) and "apiVersion" in content)
                if is_object and case[2] != "plan":
                    self.assertEqual(outcome(done), expected)
                else:
                    self.assertEqual(done.returncode, 1)

    def test_a_file_in_a_directory_is_skipped_and_named(self):
        for case, words, (name, content), expected, _ in self.cases():
            tool, command, kind = case[1:]
            # Its PVC is an input like any other.
            if kind == "rendering":
                continue
            with self.subTest(case), tempfile.TemporaryDirectory() as parent:
                directory = shutil.copytree(SAMPLES[tool], pathlib.Path(parent, "inputs"))
                write(directory / name, content)
                done = run(tool, *words, directory)

                self.assertIn(name, done.stdout + done.stderr)
                if command == "plan" and kind in ("wrong-case", "lost-letter"):
                    self.assertEqual(done.returncode, 1)
                else:
                    self.assertEqual(outcome(done), expected)

    def test_only_pd_ctl_itself_reports_an_outage(self):
        shutil.copy(SAMPLES["htidb"] / "pd.json", self.tmp)
        for kind, (ending, content) in stray_files("htidb", random.Random(0)).items():
            if "log" in kind or "note" in kind:
                write(self.tmp / (kind + ending), content)
        self.assertEqual(outcome(run("htidb", "status", self.tmp, "--json")), outcome(run("htidb", "status", self.tmp / "pd.json", "--json")))
        write(self.tmp / "store.txt", "$ pd-ctl store\n" + OUTAGE)
        run("htidb", "status", self.tmp, "--fail-on=danger", status=3)

    def test_an_option_hides_no_stray_file(self):
        for tool, sample in SAMPLES.items():
            mistyped = write(self.tmp / "new.yaml", stray_files(tool, random.Random(0))["wrong-case"][1])
            self.assertEqual(run(tool, "plan", sample, "--kube", sample / "pods.yaml", "--kube", mistyped, status=1).stderr.count("new.yaml"), 1)
        values = write(self.tmp / "values.yaml", "cluster: {name: shop}\n")
        self.assertIn("values.yaml", run("hfdb", "status", SAMPLES["hfdb"], "--status", values, status=1).stderr)


class MisplacedFiles(WithFiles):
    def edited(self, tool, name="next.yaml"):
        return write(self.tmp / name, yaml.safe_dump(manifest(tool)))

    def test_a_manifest_has_an_effect_or_is_reported(self):
        for tool, commands in COMMANDS.items():
            for command in (one for one in commands if "--set" not in one):
                with self.subTest(tool=tool, command=command):
                    words = [*command.split(), SAMPLES[tool], "--json"]
                    done = run(tool, *words, self.edited(tool))
                    self.assertNotEqual("next.yaml" in done.stderr, outcome(done) != outcome(run(tool, *words)), done.stderr)

    def test_repeated_inputs_are_not_reported(self):
        for tool, sample in SAMPLES.items():
            done = run(tool, "plan", sample, *sample.iterdir(), "--json", status=0)
            self.assertEqual((done.stderr, json.loads(done.stdout)["steps"]), ("", []))

    def test_a_replaced_file_is_reported(self):
        sample, first = SAMPLES["hfdb"], self.edited("hfdb")
        last = write(self.tmp / "last.yaml", "spec: {processCounts: {stateless: 12}}\n")
        self.assertIn("next.yaml", run("hfdb", "plan", sample, "-f", first, "-f", sample / "cluster.yaml", status=1).stderr)
        self.assertIn("next.yaml", run("hfdb", "plan", sample, GROW["hfdb"], "--then", "-f", first, "-f", last, status=0).stderr)
        status = write(self.tmp / "newer.json", (sample / "status.json").read_text() + "\n")
        self.assertIn("status.json", run("hfdb", "status", sample, status, status=0).stdout)
        self.assertIn("status.json", run("hfdb", "status", sample, "--status", sample / "status.json", status, status=0).stderr)

    def test_a_repeated_option_is_reported(self):
        sample = SAMPLES["hfdb"]
        saved = write(self.tmp / "plan.json", run("hfdb", "plan", sample, GROW["hfdb"], "--json", status=0).stdout)
        for option, last in (("--status", sample / "status.json"), ("--current", sample / "cluster.yaml"), ("--current", sample)):
            start = ["--current", sample] if option == "--status" else []
            first = write(self.tmp / "first.txt", "" if last.is_dir() else last.read_text() + "\n")
            equal = f"{last}/" if last.is_dir() else shutil.copy(last, self.tmp / "equal.txt")
            for words, status in ((["hfdb", "plan"], 1), (["hfdb", "plan", GROW["hfdb"]], 0), (["hfdb", "status"], 0), (["hplan", "check", saved], None)):
                with self.subTest(words, option=option, last=last):
                    self.assertIn("first.txt", run(*words, *start, option, first, option, last, status=status).stderr)
                    self.assertNotIn("ignored", run(*words, *start, option, equal, option, last).stderr)

    def test_a_manifest_in_the_option_of_an_export(self):
        for tool, option, export in (("htidb", "--kube", "pods.yaml"), ("hfdb", "--kube", "pods.yaml"),
                                     ("hfdb", "--nodes", "nodes.yaml"), ("hfdb", "--pvs", "volumes.yaml")):
            with self.subTest(tool=tool, option=option):
                sample = SAMPLES[tool]
                self.assertIn("next.yaml", run(tool, "plan", sample, option, self.edited(tool), status=1).stderr)
                live = yaml.safe_load((sample / "cluster.yaml").read_text())
                neighbour = manifest(tool) | {"metadata": {"name": "other", "namespace": "db", "uid": "1"}}
                objects = [live, neighbour, *yaml.safe_load_all((sample / export).read_text())]
                run(tool, "plan", sample, option, write(self.tmp / "all.yaml", yaml.safe_dump_all(objects)), status=0)

    def test_an_edit_behind_an_unchanged_manifest(self):
        for tool, sample in SAMPLES.items():
            same = manifest(tool) | {"spec": yaml.safe_load((sample / "cluster.yaml").read_text())["spec"]}
            for kind, status in (("wrong-case", 1), ("helm-release", 1), ("overlay", 1), ("secret", 0), ("config-map", 0)):
                path = write(self.tmp / "both.yaml", yaml.safe_dump(same) + "---\n" + stray_files(tool, random.Random(0))[kind][1])
                for words in ([path], ["-f", path]):
                    with self.subTest(words, tool=tool, kind=kind):
                        self.assertEqual(run(tool, "plan", sample, *words, status=status).stderr.count("both.yaml"), status)
                self.assertEqual("both.yaml" in run(tool, "plan", sample, GROW[tool], "--then", "-f", path).stderr, status == 1)

    def test_errors_give_advice_that_works(self):
        for tool, sample in SAMPLES.items():
            twice = write(self.tmp / "twice.yaml", yaml.safe_dump_all([manifest(tool), manifest(tool) | {"spec": {"version": "1"}}]))
            self.assertIn("also defined at", run(tool, "plan", sample, "-f", twice, status=1).stderr)
            self.assertIn("with -f", run(tool, "plan", sample, write(self.tmp / "patch.yaml", "spec: {version: v9}\n"), status=1).stderr)
        mistyped = write(self.tmp / "new.yaml", yaml.safe_dump(manifest("hfdb") | {"kind": "FDBCluster"}))
        done = harness.run("kubectl-ballast", "plan", "--offline", "--previous", self.edited("hfdb"), "-f", mistyped, status=1)
        self.assertIn("mean FoundationDBCluster", " ".join((done.stdout + done.stderr).split()))

    def test_the_plugin_reports_what_it_cannot_apply(self):
        same = self.edited("htidb")
        grown = write(self.tmp / "grown.yaml", same.read_text().replace("replicas: 6", "replicas: 7"))
        (self.tmp / "empty").mkdir()

        def plugin(*files, status):
            words = [word for file in files for word in ("-f", file)]
            return harness.run("kubectl-ballast", "plan", "--offline", "--previous", same, *words, status=status).stderr
        strays = {"patch.yaml": "spec: {tikv: {replicas: 2}}\n", "values.yaml": "tikv: {replicas: 2}\n", "README.md": "# Billing\n\nAsk Ann.\n",
                  "pd.json": (SAMPLES["htidb"] / "pd.json").read_text(), "empty": {}, "notes": {"values.yaml": "a: b\n"},
                  "second.yaml": json.dumps(thing("v1", "Secret")) + "\n---\nspec: {paused: true}\n"}
        for name, content in strays.items():
            with self.subTest(name):
                self.assertIn(name, plugin(same, write(self.tmp / name, content), status=1))
                self.assertIn(name, plugin(grown, self.tmp / name, status=0))
        for content in (json.dumps(thing("apps/v1", "Deployment")), "---\n# Source: a.yaml\n", '{"apiVersion": "v1", "kind": "List", "items": []}'):
            self.assertEqual(plugin(same, write(self.tmp / "other.yaml", content), status=0), "")

    def test_hplan_names_what_it_does_not_read(self):
        sample, release = SAMPLES["htidb"], write(self.tmp / "release.yaml", stray_files("htidb", random.Random(0))["helm-release"][1])
        saved = write(self.tmp / "plan.json", run("htidb", "plan", sample, GROW["htidb"], "--json", status=0).stdout)
        inputs = ["--current", sample, "--kube", sample / "pods.yaml", "--kube", sample / "operator.yaml"]
        for words in (["resume", *inputs, "--kube"], ["after", *inputs, "--kube"], ["check", *inputs, "-t"], ["show", "-f"], ["show", "--current"],
                      ["diff", saved, "--current"]):
            with self.subTest(words):
                self.assertEqual(run("hplan", *words, release, saved, status=0).stderr.count("release.yaml"), 1)

        snapshot = harness.ROOT / "data/ganeti/office.data"
        write(saved, harness.run("hbal", "-t", snapshot, "--json").stdout)
        for option in ("-t", "--snapshot", "--current"):
            self.assertIn("release.yaml", harness.run("hplan", "check", option, release, "-t", snapshot, saved).stderr)
        self.assertEqual(harness.run("hplan", "check", "-t", shutil.copy(snapshot, self.tmp), "-t", snapshot, saved).stderr, "")

    def test_a_manifest_that_was_found_is_named(self):
        for tool, sample in SAMPLES.items():
            directory = shutil.copytree(sample, self.tmp / tool)
            found = self.edited(tool, f"{tool}/cluster.yaml.2025")
            for command in ("plan", "status"):
                self.assertIn(found.name, run(tool, command, directory).stdout)
                self.assertNotIn(found.name, run(tool, command, sample, found).stdout)

    def test_a_further_directory_names_its_skipped_files(self):
        write(self.tmp, {"nodes.yaml": (SAMPLES["htidb"] / "nodes.yaml").read_text(), "prod/cluster.yaml": "", "notes.txt": "Monday"})
        self.assertIn("notes.txt, prod", run("htidb", "status", SAMPLES["htidb"], self.tmp, status=0).stdout)

    def test_no_file_after_then_joins_the_first_stage(self):
        for tool, sample in SAMPLES.items():
            for late in (self.edited(tool), sample / "nodes.yaml"):
                for start in ([sample], ["--current", sample]):
                    for rest in ([], [GROW[tool]]):
                        self.assertIn("with -f", run(tool, "plan", *start, GROW[tool], "--then", late, *rest, status=1).stderr)
            run(tool, "plan", "-f", self.edited(tool), "--then", GROW[tool], sample, status=0)

    def test_a_saved_procedure_keeps_its_warning(self):
        sample, secret = SAMPLES["htidb"], write(self.tmp / "secret.json", json.dumps(thing("v1", "Secret")))
        plan = run("htidb", "plan", sample, secret, GROW["htidb"], "--then", "--set=tidb.replicas=3", "--json", "--fail-on=unchecked", status=0).stdout
        self.assertIn("W-UNUSED-INPUT", plan)
        harness.run("hplan", "show", "-", input=plan)


class Pastes(unittest.TestCase):
    def test_the_error_points_at_the_first_line_that_is_not_json(self):
        response = json.dumps({"count": 0, "stores": []}, indent=2) + "\n"
        for stray in ("me@laptop ~ % pd-ctl store", "PS C:\\work> pd-ctl store", "[me@host ~]% pd-ctl store", "curl http://pd:2379/pd/api/v1/stores",
                      "Success!", "Content-Type: application/json", "--- stores ---", "12:00 ~ > pd-ctl store"):
            for before in ("", "\n$ pd-ctl -i\n» store\n", response):
                for tool in SAMPLES:
                    with self.subTest(stray, before=before, tool=tool):
                        error = run(tool, "status", "-", input=f"{before}{stray}\n{response}{stray}\n{response}", status=1).stderr
                        self.assertRegex(error, rf"standard input:{before.count(chr(10)) + 1}:1: .*not JSON")

    def test_the_status_for_people_gets_advice(self):
        summary = "Configuration:\n  Redundancy mode        - double\n  Coordinators           - 3\n\nData:\n  Replication health     - Healthy\n"
        for text in (summary, f"Using cluster file `fdb.cluster'.\n\n{summary}\nClient time: 12/01/26 12:00:00\n",
                     "Could not communicate with a quorum of coordination servers:\n  10.0.0.1:4500  (unreachable)\n"):
            for words in (["-"], [SAMPLES["hfdb"], "--status", "-"]):
                self.assertIn("status json", run("hfdb", "status", *words, input=text, status=1).stderr)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=10 if harness.IS_LONG else 1)
    harness.main(parser)

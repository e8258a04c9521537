#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A pull request can make neither the action nor the plugin show a file outside the checkout, print a secret, or work without a bound."""
import base64
import functools
import http.server
import os
import pathlib
import resource
import signal
import subprocess
import sys
import tempfile
import threading
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import yaml
from action_test import DELETED, PASSED, TOOLS, Repository, install_tools
from layouts import application, application_set, chart, commit, database, flux, helm_release, thing, write
from repository_test import Gate, fdb

CANARY = "canary4711"


def texts(files):
    return {name: one if isinstance(one, str) else yaml.safe_dump(one) for name, one in files.items()}


def binaries():
    return pathlib.Path(harness.OPTIONS.bin).resolve()


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Action(unittest.TestCase):
    def start(self, files):
        self.outside = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        path = os.pathsep.join(map(str, [binaries(), TOOLS, pathlib.Path(sys.executable).parent, os.environ["PATH"]]))
        self.repository = Repository(self.outside, {"PATH": path, "KUBECONFIG": os.devnull}, texts(files))
        self.addCleanup(self.repository.close)
        write(self.outside, {"private/text": CANARY, "private/values.yaml": {"stores": CANARY}, "private/plain/db.yaml": database(name=CANARY),
                             "private/overlay/kustomization.yaml": {"resources": ["db.yaml"]}, "private/overlay/db.yaml": database(name=CANARY)}
              | chart("private/chart", CANARY))

    def serve(self, directory):
        server = http.server.HTTPServer(("127.0.0.1", 0), functools.partial(Quiet, directory=directory))
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}"

    def test_nothing_outside_the_checkout_is_shown(self):
        shown = '{{ fail (.Files.Get "c.txt") }}'
        about = {"apiVersion": "v2", "name": "data", "version": "1.0.0", "dependencies": [{"name": "data", "version": "1.0.0", "repository": "file://PRIVATE/chart"}]}
        for inputs, links, files in (
                ({"path": "db"}, {"db/c.txt": "PRIVATE/text"}, {"db/templates/show.yaml": shown}),
                ({"path": "db"}, {"db/c.txt": "../.git/config"}, {"db/templates/show.yaml": shown}),
                ({"path": "db", "values": "prod.yaml"}, {"prod.yaml": "PRIVATE/values.yaml"}, {}),
                ({"path": "db"}, {}, {"db/Chart.yaml": about}),
                ({"path": "new"}, {"new": "PRIVATE/chart"}, {}),
                ({"path": "new"}, {"new": "PRIVATE/plain"}, {}),
                ({"path": "new.yaml"}, {"new.yaml": "PRIVATE/plain/db.yaml"}, {}),
                ({"path": "app"}, {}, {"app/kustomization.yaml": {"resources": ["../../private/overlay"]}}),
                ({"path": "app"}, {"app/more": "PRIVATE/overlay"}, {"app/kustomization.yaml": {"resources": ["more"]}})):
            with self.subTest(inputs=inputs, links=links, files=list(files)):
                self.start(chart("db") | {"app/kustomization.yaml": {"resources": []}})
                private = str(self.outside / "private")
                for name, target in links.items():
                    (self.repository.origin / name).symlink_to(target.replace("PRIVATE", private))
                self.repository.commit({name: text.replace("PRIVATE", private) for name, text in texts(files).items()})
                self.repository.run_action(inputs)
                self.assertNotRegex(self.repository.log, f"{CANARY}|repositoryformatversion")

    def test_secret_of_the_job_is_not_posted(self):
        def tidb(**fields):
            return database(tidb=database()["spec"]["tidb"] | fields)

        def orders(*parameters):
            return fdb() | {"spec": {"version": "7.1.67", "processes": {"general": {"customParameters": list(parameters)}}}}
        self.start({"db.yaml": database(), "fdb.yaml": orders()})
        self.repository.environment["TOKEN"] = CANARY
        for edit in ({"db.yaml": tidb(env=[{"name": "A", "value": "TOKEN"}, {"name": "B", "value": "app:TOKEN@tcp(sink)/a"}])},
                     {"db.yaml": tidb(config='token-limit = "TOKEN"\n[security]\nssl-key = "TOKEN"'), "fdb.yaml": orders("knob_max_outstanding=TOKEN")},
                     {"db.yaml": tidb(config="key = TOKEN"), "fdb.yaml": orders("tls_password=TOKEN")},
                     {"db.yaml": tidb(labels={"a": "TOKEN " * 20}, additionalContainers=[{"name": "a", "image": "u:TOKEN@a", "args": ["-pTOKEN"]}])},
                     {"db.yaml": tidb(replicas="TOKEN")}, {"db.yaml": "kind: TidbCluster\nspec: {a: !!int TOKEN}"}, {"db.yaml": None}):
            with self.subTest(edit):
                self.repository.commit({name: edit[name] and text for name, text in texts(edit).items()})
                self.repository.run_action({"command": 'set -x; for file in db.yaml fdb.yaml; do echo ---; sed "s/TOKEN/$TOKEN/g" $file; done'})
                (comment,) = self.repository.api.comments
                self.assertNotIn(CANARY, comment["body"] + self.repository.summary)

    def test_named_chart_downloads_its_dependencies(self):
        charts = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        address = self.serve(charts)
        write(charts, chart("data"))
        for words in (["package", "data"], ["repo", "index", ".", "--url", address]):
            subprocess.run([TOOLS / "helm", *words], cwd=charts, check=True, capture_output=True)
        dependencies = [{"name": "data", "version": "1.0.0", "repository": address, "condition": "data.enabled"},
                        {"name": "common", "version": "1.0.0", "repository": "file://../common"}]
        self.start({"all/Chart.yaml": {"apiVersion": "v2", "name": "all", "version": "1.0.0", "dependencies": dependencies}, "prod.yaml": {},
                    "common/Chart.yaml": {"apiVersion": "v2", "name": "common", "version": "1.0.0"}})
        for values, result in (({"stores": 4}, (0, [PASSED])), ({"enabled": False}, (3, [DELETED]))):
            self.repository.commit(texts({"prod.yaml": {"data": values}}))
            self.assertEqual((self.repository.run_action({"path": "all", "values": "prod.yaml"}), self.repository.rows()), result, self.repository.summary)

    def test_named_kustomization_downloads_its_resources(self):
        files = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        address = self.serve(files)
        write(files, {"3.yaml": database(), "4.yaml": database(4)})
        self.start({"app/kustomization.yaml": {"resources": [f"{address}/3.yaml"]}})
        self.repository.commit(texts({"app/kustomization.yaml": {"resources": [f"{address}/4.yaml"]}}))
        self.assertEqual((self.repository.run_action({"path": "app"}), self.repository.rows()), (0, [PASSED]), self.repository.summary)

    def test_only_hosts_of_the_base_revision_are_asked(self):
        files = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        known, other = self.serve(files), self.serve(files)
        write(files, {"db.yaml": database(), "more.yaml": database(name=CANARY), "text": CANARY})
        base = {"resources": [f"{known}/db.yaml"]}
        self.start({"app/kustomization.yaml": base})
        for more, status in (({"configMapGenerator": [{"name": "a", "files": [f"{known}/text"]}]}, 0),
                             ({"configMapGenerator": [{"name": "a", "files": [f"{other}/text"]}]}, 1), ({"bases": [f"{other}/more.yaml"]}, 0)):
            self.repository.commit(texts({"app/kustomization.yaml": base | more}))
            self.assertEqual((self.repository.run_action({"path": "app"}), CANARY in self.repository.log), (status, False), self.repository.summary)
        self.assertIn("Not read", self.repository.api.comments[0]["body"])


class Plugin(Gate):
    def output(self, edit, *words):
        write(self.root, edit)
        done = self.run_gate("-v", *words)
        return done.returncode, done.stdout + done.stderr

    def test_error_is_not_searched_outside_the_checkout(self):
        self.start({"db.yaml": database()})
        text = f"# Source: {self.outside}/private\n" + yaml.safe_dump(database(replika=1))
        write(self.outside, {"private": "one\ntwo\nreplika\n", "base.yaml": database()})
        self.assertNotIn("private:3", self.output({"db.yaml": text})[1])
        named = harness.run("kubectl-ballast", "plan", "--offline", "-f", "db.yaml", "--previous", "../base.yaml", cwd=self.root, status=1)
        self.assertNotIn("private:3", named.stdout)

    def test_values_of_secrets_are_hidden(self):
        def secret(**data):
            return {"prod/secret.yaml": thing("Secret", "values", data={key: base64.b64encode(text.encode()).decode() for key, text in data.items()})}
        source = [{"kind": "Secret", "name": "values"}]
        self.start(secret(STORES="3", CLASS=f"{CANARY}a") | {"prod/db.yaml": flux("db", "db", postBuild={"substituteFrom": source}),
                                                             "db/db.yaml": database("${STORES}", schedulerName="${CLASS}")})
        status, text = self.output(secret(STORES="3", CLASS=f"{CANARY}b"))
        self.assertEqual((status, "schedulerName" in text, CANARY in text), (2, True, False), text)
        self.assertEqual(self.gate(secret(STORES="2", CLASS=f"{CANARY}a")), [3, "tc/shop blocked"])
        files = chart("db")
        files["db/templates/cluster.yaml"] += "  schedulerName: {{ .Values.name | upper }}\n"
        for reference, form in (({}, "name: {}"), ({"targetPath": "name"}, "{}")):
            self.start(files | secret(**{"values.yaml": form.format(f"{CANARY}a")})
                       | {"prod/db.yaml": helm_release("db", "db", valuesFrom=[source[0] | reference])})
            status, text = self.output(secret(**{"values.yaml": form.format(f"{CANARY}b")}))
            self.assertEqual((status, "schedulerName" in text, CANARY in text.lower()), (2, True, False), text)

    def test_copy_of_a_secret_is_hidden(self):
        copy = {"source": {"kind": "Secret", "fieldPath": "stringData.p"}, "targets": [{"select": {"name": "shop"}, "fieldPaths": ["spec.annotations.token"]}]}
        self.start({"kustomization.yaml": {"resources": ["db.yaml", "secret.yaml"], "replacements": [copy]}, "db.yaml": database(annotations={"token": "a"}),
                    "secret.yaml": thing("Secret", "values", stringData={"p": f"{CANARY}a"})})
        status, text = self.output({"secret.yaml": thing("Secret", "values", stringData={"p": f"{CANARY}b"})})
        self.assertEqual((status, "annotations.token" in text, CANARY in text), (2, True, False), text)

    def test_passwords_in_addresses_are_hidden(self):
        address = f"https://user:{CANARY}@git.example.invalid/team/parts"
        for more in ({"patches": [{"path": f"{address}/a.yaml"}]}, {"components": [address]}, {"resources": ["db.yaml", address]}):
            self.start({"kustomization.yaml": {"resources": ["db.yaml"]}, "db.yaml": database()})
            _, text = self.output({"kustomization.yaml": {"resources": ["db.yaml"]} | more, "db.yaml": database(4)})
            self.assertEqual(("git.example.invalid" in text, CANARY in text), (True, False), text)
        self.start(chart("db") | {"app.yaml": application("db", "db")})
        _, text = self.output({"app.yaml": application("db", "db", cluster=address, helm={"valueFiles": [f"{address}/a.yaml"]})})
        self.assertEqual(("git.example.invalid" in text, CANARY in text), (True, False), text)

    def test_comment_shows_values_by_their_type(self):
        def manifest(password, **more):
            return {"db.yaml": database(annotations={"sink": f"mysql://root:{password}@db.example.invalid/a"}, **more)}
        self.start(manifest(f"{CANARY}a"))
        status, text = self.output(manifest(f"{CANARY}b"), "-o", "markdown", "--summary")
        self.assertEqual((status, "sink: changed" in text, CANARY in text), (2, True, False), text)
        for key, value, shown in (("schedulerName", "packer", "packer"), ("imagePullPolicy", "Always", "Always"), ("version", "v8.5.3", "v8.5.3"),
                                  ("tidb", database()["spec"]["tidb"] | {"baseImage": "mirror/sql"}, "mirror/sql"),
                                  ("tidb", database()["spec"]["tidb"] | {"limits": {"memory": "16384Mi"}}, "16384Mi")):
            self.assertIn(shown, self.output(manifest(f"{CANARY}a", **{key: value}), "-o", "markdown", "--summary")[1])

    def command(self):
        return {"args": [binaries() / "kubectl-ballast", "plan", "--offline", "--base=main"], "cwd": self.root, "text": True,
                "env": os.environ | {"PATH": f"{TOOLS}{os.pathsep}{os.environ['PATH']}", "TMPDIR": str(self.outside), "BALLAST_CONFIG": ""}}

    def assert_refused(self, cause):
        """The limit on CPU time only ends a run that has no bound."""
        done = subprocess.run(**self.command(), capture_output=True, check=False, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, (30, 30)))
        self.assertEqual((done.returncode, cause in done.stderr + done.stdout), (1, True), done.stderr)

    def test_links_are_bounded(self):
        self.start({"db.yaml": database(), "0/file": ""})
        for level in range(1, 5):
            (self.root / str(level)).mkdir()
            for number in range(60):
                (self.root / f"{level}/{number}").symlink_to(f"../{level - 1}")
        commit(self.root, {})
        self.assert_refused("files behind links")

    def test_generators_are_bounded(self):
        def pair(first, second):
            return {"matrix": {"generators": [first, second]}}
        lists = [{"list": {"elements": [{key: str(i)} for i in range(40)]}} for key in "abcd"]
        self.start({"db/db.yaml": database()})
        write(self.root, {"set.yaml": application_set(pair(pair(*lists[:2]), pair(*lists[2:])), application("{{a}}-{{b}}-{{c}}-{{d}}", "db"))})
        self.assert_refused("deployers")

    def test_text_is_bounded(self):
        self.start({"db/db.yaml": database()})
        write(self.root, {"prod/db.yaml": flux("db", "db", postBuild={"substitute": {"A": "a" * 100_000}}), "db/db.yaml": database(note="${A}" * 100_000)})
        self.assert_refused("bytes of manifests")

    def test_signal_ends_a_looping_template(self):
        self.start(chart("db"))
        write(self.root, {"db/templates/loop.yaml": "{{ range until 100000 }}{{ range until 100000 }}{{ end }}{{ end }}"})
        with subprocess.Popen(**self.command(), stdout=subprocess.DEVNULL) as plugin:
            while plugin.poll() is None and not list(self.outside.glob("kubectl-ballast-*/chart/templates/loop.yaml")):
                time.sleep(0.05)
            plugin.terminate()
            self.assertEqual(plugin.wait(60), -signal.SIGTERM)
        self.assertEqual([one.name for one in self.outside.iterdir()], ["checkout"])


if __name__ == "__main__":
    install_tools()
    harness.main()

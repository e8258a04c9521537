#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The workflows of docs/gate.md on a small git repository, with real git, kubectl, Helm and actionlint.

Neither GitHub nor GitLab runs here. The test plays the runner, and a local server plays their APIs.
Exit status 77 means that the tools cannot be installed.
"""
import base64
import hashlib
import http.server
import io
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import threading
import unittest
import urllib.parse

import yaml
from databases import EXAMPLES
from recorded import PluginTest, main
from server import GO_SETTINGS, ROOT

ACTION = ROOT / ".github/actions/gate"
MANUAL = (ROOT / "docs/gate.md").read_text()
GITHUB_JOB, GITLAB_JOB, CLUSTER_STEPS = re.findall(r"```yaml\n(.*?)```", MANUAL, re.DOTALL)
BUILDING_JOB = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/install.md").read_text(), re.DOTALL)[0]
TOOLS = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "ballast/action/bin"
SHOP = (EXAMPLES / "tidb.yaml").read_text()
CART = SHOP.replace("shop", "cart")
GROWN = SHOP.replace("tikv\n    replicas: 3", "tikv\n    replicas: 5")
WEB = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata: {color: red}\n"
BOT = {"login": "github-actions[bot]", "type": "Bot", "id": 1}
PASSED, DELETED = "No danger found", "Not safe: deleted"


class Api(http.server.BaseHTTPRequestHandler):
    """The calls for the comments of pull request 7, and for the notes of merge request 7."""

    def log_message(self, *_):
        pass

    def answer(self):
        site, url = self.server, urllib.parse.urlparse(self.path)
        sent = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        is_gitlab = url.path.startswith("/gitlab/")
        body = sent and (urllib.parse.parse_qs(sent)["body"][0] if is_gitlab else json.loads(sent)["body"])
        site.calls.append(self.command)
        site.credentials.append(self.headers["Authorization"])
        status, reply = 200, {}
        if url.path == "/plugin.tar.gz":
            reply = site.download
        elif (self.headers["PRIVATE-TOKEN"] != "secret") if is_gitlab else (self.headers["Authorization"] != "Bearer secret"):
            status = 401
        elif url.path == "/gitlab/user":
            reply = BOT
        elif url.path == "/user" or (body and site.is_read_only):
            status = 403
        elif url.path == "/repos/team/deploy/pulls/7":
            reply = {"head": {"sha": site.head}}
        elif url.path in ("/repos/team/deploy/issues/7/comments", "/gitlab/projects/3/merge_requests/7/notes"):
            page = int(urllib.parse.parse_qs(url.query).get("page", [1])[0])
            reply = site.comments[(page - 1) * 100:page * 100]
            if self.command == "POST":
                site.comments.append({"id": len(site.comments), "body": body, "user": BOT, "author": BOT})
        elif match := re.fullmatch(r"PATCH /repos/team/deploy/issues/comments/(\d+)|PUT /gitlab/.*/notes/(\d+)", f"{self.command} {url.path}"):
            site.comments[int(match[1] or match[2])]["body"] = body
        else:
            status = 404
        self.send_response(status)
        self.end_headers()
        self.wfile.write(reply if isinstance(reply, bytes) else json.dumps(reply).encode())

    do_GET = do_POST = do_PATCH = do_PUT = answer


class Repository:
    """A repository on a code host, with one open pull request."""

    def __init__(self, directory, environment, files):
        self.directory, self.origin = directory, directory / "origin"
        self.environment = environment | GO_SETTINGS | {"GIT_CONFIG_GLOBAL": os.devnull, "BALLAST_CONFIG": "", "HOME": str(directory)}
        self.api = http.server.HTTPServer(("127.0.0.1", 0), Api)
        self.api.comments, self.api.calls, self.api.credentials, self.api.is_read_only = [], [], [], False
        self.address = f"http://127.0.0.1:{self.api.server_port}"
        threading.Thread(target=self.api.serve_forever, args=[0.01], daemon=True).start()
        self.origin.mkdir()
        self.git("init", "-b", "main")
        self.git("config", "uploadpack.allowAnySHA1InWant", "true")
        self.base = self.commit(files)
        self.git("switch", "-c", "change")

    def close(self):
        self.api.shutdown()
        self.api.server_close()

    def git(self, *words, directory=None):
        command = ["git", "-c", "user.name=test", "-c", "user.email=test@example.org", *words]
        return subprocess.run(command, cwd=directory or self.origin, env=self.environment, capture_output=True, text=True, check=True).stdout.strip()

    def commit(self, files):
        """None removes a file."""
        for name, text in files.items():
            (self.origin / name).parent.mkdir(parents=True, exist_ok=True)
            (self.origin / name).unlink() if text is None else (self.origin / name).write_text(text)
        self.git("add", "-A")
        self.git("commit", "--allow-empty", "-m", "Edit")
        self.api.head = self.git("rev-parse", "HEAD")
        return self.api.head

    def check_out(self, is_merged=True):
        """A clone of depth 1, by default of the merge commit, as actions/checkout makes it."""
        self.git("switch", "--detach", "main" if is_merged else "change")
        self.git("merge", "--no-ff", "change")
        commit = self.git("rev-parse", "HEAD")
        self.git("switch", "change")
        clone = pathlib.Path(tempfile.mkdtemp(dir=self.directory))
        for words in (["init"], ["remote", "add", "origin", self.origin.as_uri()], ["fetch", "--depth=1", "origin", commit], ["checkout", commit]):
            self.git(*words, directory=clone)
        return clone

    def run_action(self, inputs, source="team/deploy", is_merged=True, event="pull_request"):
        """Runs the steps of action.yml, and returns the exit status."""
        action = yaml.safe_load((ACTION / "action.yml").read_text())
        assert inputs.keys() <= action["inputs"].keys(), inputs
        inputs = {name: one.get("default", "").replace("${{ github.token }}", "secret") for name, one in action["inputs"].items()} | inputs
        head = {"sha": self.git("rev-parse", "change"), "repo": {"full_name": source}}
        payload = {"pull_request": {"number": 7, "base": {"sha": self.base}, "head": head}, "merge_group": {"base_sha": self.base}}
        (self.directory / "event.json").write_text(json.dumps({event: payload.get(event)}))
        summary = self.directory / "summary.md"
        summary.write_text("")
        runner = {"GITHUB_ACTION_PATH": str(ACTION), "GITHUB_API_URL": self.address, "GITHUB_REPOSITORY": "team/deploy", "GITHUB_EVENT_NAME": event,
                  "GITHUB_EVENT_PATH": str(self.directory / "event.json"), "GITHUB_STEP_SUMMARY": str(summary), "RUNNER_TEMP": str(self.directory)}
        (step,) = action["runs"]["steps"]
        assert "${{" not in step["run"], "the runner would paste an expression into the script"
        given = {name: inputs[re.fullmatch(r"\$\{\{ inputs\.([\w-]+) \}\}", value)[1]] for name, value in step["env"].items()}
        done = subprocess.run([step["shell"], "--noprofile", "--norc", "-eo", "pipefail", "-c", step["run"]], cwd=self.check_out(is_merged),
                              env=self.environment | runner | given, capture_output=True, text=True, check=False)
        assert not done.stderr, done.stderr
        self.log, self.summary = done.stdout, summary.read_text()
        return done.returncode

    def rows(self):
        """The rows of the table, or the verdict of a comment about one cluster."""
        table = [" ".join(row) for row in re.findall(r"^\| \S* \| (\S+) \| ([^|]+) \|", self.summary, re.MULTILINE)[2:]]
        return table or re.findall(r"^\*\*([^.,]+)", self.summary, re.MULTILINE)[:1]


def kustomization(**manifests):
    base = json.dumps({"resources": [f"{name}.yaml" for name, text in manifests.items() if text]})
    return {"clusters/prod/kustomization.yaml": json.dumps({"namespace": "db", "resources": ["../../base"]}),
            "base/kustomization.yaml": base} | {f"base/{name}.yaml": text for name, text in manifests.items()}


def chart(**manifests):
    templates = {f"charts/db/templates/{name}.yaml": text and text.replace("v8.5.2", "{{ .Values.version }}") for name, text in manifests.items()}
    return {"charts/db/Chart.yaml": "{apiVersion: v2, name: databases, version: 1.0.0}", "prod.yaml": "version: v8.5.2\n"} | templates


class Action(unittest.TestCase):
    def repository(self, files):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        path = os.pathsep.join(map(str, [PluginTest.binaries, TOOLS, pathlib.Path(sys.executable).parent, os.environ["PATH"]]))
        repository = Repository(pathlib.Path(temporary.name), {"PATH": path, "KUBECONFIG": os.devnull}, files)
        self.addCleanup(repository.close)
        return repository

    def check_pull_requests(self, layout, inputs, file):
        typo = SHOP.replace("  tidb:\n", "  tidb:\n    nodeSelecter: {pool: sql}\n")
        cases = {
            "no database change": ({"web": WEB.replace("red", "blue")}, "", 0, [], None),
            "scale-out": ({"shop": GROWN}, "", 0, [PASSED], "Add 2 pods"),
            "upgrade": ({"shop": SHOP.replace("v8.5.2", "v8.5.3")}, "", 0, [PASSED], "from v8.5.2 to v8.5.3"),
            "new cluster": ({"cart": CART}, "", 0, [PASSED], "Create cart"),
            "deletion": ({"shop": None}, "", 3, [DELETED], "accept db/tc/shop=deleted"),
            "accepted deletion": ({"shop": None}, "db/tc/shop=deleted", 0, [f"{DELETED} (accepted)"], "(accepted)"),
            "rename": ({"shop": CART}, "db/tc/cart=deleted", 3, ["tc/shop not safe: deleted", f"tc/cart {PASSED.lower()}"], "cannot be renamed"),
            "misspelled field": ({"shop": typo}, "", 1, ["Error"], f"{file}:20: spec.tidb.nodeSelecter"),
            "broken YAML": ({"shop": SHOP + "  tiflash: [\n"}, "", 1, None, "shop.yaml"),
        }
        for name, (edit, accept, status, rows, text) in cases.items():
            with self.subTest(name):
                repository = self.repository(layout(shop=SHOP, web=WEB))
                repository.commit(layout(**{"shop": SHOP, "web": WEB} | edit))
                self.assertEqual(repository.run_action(inputs | {"accept": accept}), status, repository.summary)
                if rows is None:
                    self.assertRegex(repository.summary, r"line \d+")
                else:
                    self.assertEqual(repository.rows(), rows)
                self.assertEqual([text in one["body"] and repository.summary in one["body"] for one in repository.api.comments],
                                 [True] if text else [], repository.summary)
                self.assertEqual("each cluster is healthy" in repository.summary, any("no danger" in row.lower() for row in rows or []))
                self.assertNotIn("Not checked", repository.summary)
        with self.subTest("later pushes"):
            repository = self.repository(layout(shop=SHOP, web=WEB))
            for shop, status, text in ((CART, 3, "deleted"), (GROWN, 0, "Add 2 pods"), (SHOP, 0, "changes no database")):
                commit = repository.commit(layout(shop=shop, web=WEB))
                self.assertEqual(repository.run_action(inputs), status)
                (comment,) = repository.api.comments
                self.assertEqual((text in comment["body"], commit[:12] in comment["body"], "deleted" in comment["body"]), (True, True, status == 3))

    def test_kustomize(self):
        self.check_pull_requests(kustomization, {"path": "clusters/prod"}, "base/shop.yaml")

    def test_whole_repository(self):
        self.check_pull_requests(kustomization, {}, "base/shop.yaml")

    def test_several_kustomizations(self):
        repository = self.repository(kustomization(shop=SHOP) | {"clusters/qa/kustomization.yaml": "{namespace: qa, resources: [../../base]}"})
        repository.commit(kustomization(shop=GROWN))
        self.assertEqual((repository.run_action({"path": "clusters/prod\nclusters/qa"}), repository.rows()), (0, [f"tc/shop {PASSED.lower()}"] * 2))

    def test_base_is_fetched_with_the_token(self):
        repository = self.repository({"shop.yaml": SHOP})
        repository.commit({"shop.yaml": GROWN})
        clone = repository.check_out()
        repository.git("remote", "set-url", "origin", f"{repository.address}/team/deploy", directory=clone)
        repository.check_out = lambda _: clone
        repository.environment |= {"GITHUB_SERVER_URL": repository.address, "GIT_TERMINAL_PROMPT": "0"}
        repository.run_action({})
        self.assertEqual(repository.api.credentials[0], "Basic " + base64.b64encode(b"x-access-token:secret").decode())

    def test_helm(self):
        self.check_pull_requests(chart, {"path": "charts/db", "values": "prod.yaml", "namespace": "db"}, "charts/db/templates/shop.yaml")

    def test_chart_asks_for_the_crd(self):
        template = '{{- if .Capabilities.APIVersions.Has "pingcap.com/v1alpha1/TidbCluster" }}\n' + SHOP + "\n{{- end }}\n"
        repository = self.repository({"db/Chart.yaml": "{apiVersion: v2, name: db, version: 1.0.0}", "db/templates/shop.yaml": template})
        repository.commit({"db/templates/shop.yaml": None})
        self.assertEqual((repository.run_action({"path": "db"}), repository.rows()), (3, [DELETED]))

    def test_plain_files_and_command(self):
        for inputs in ({}, {"path": "db"}, {"command": "cat db/*/*.yaml"}):
            repository = self.repository({"db/eu/shop.yaml": SHOP})
            repository.commit({"db/eu/shop.yaml": GROWN})
            self.assertEqual((repository.run_action(inputs), repository.rows()), (0, [PASSED]))
        for inputs in ({"command": "false | cat"}, {"path": "typo"}, {"path": "/tmp"}, {"values": "prod.yaml"}, {"path": "db", "fail-on": "sometimes"}):
            self.assertEqual(repository.run_action(inputs), 1)
            self.assertIn("were not checked", repository.api.comments[-1]["body"])

    def test_directory_is_removed_or_moved(self):
        repository = self.repository({"db/shop.yaml": SHOP})
        repository.commit({"db/shop.yaml": None, "new/shop.yaml": SHOP})
        self.assertEqual((repository.run_action({"path": "db"}), repository.rows()), (3, [DELETED]))
        self.assertEqual((repository.run_action({"path": "db\nnew"}), repository.rows()), (0, []))
        self.assertEqual(["deleted" in one["body"] for one in repository.api.comments], [False])

    def test_base_branch_has_moved_on(self):
        """The cluster that was merged meanwhile is neither this pull request's creation nor its deletion."""
        repository = self.repository({"db/shop.yaml": SHOP})
        repository.git("switch", "main")
        newer = repository.commit({"db/cart.yaml": CART})
        repository.git("switch", "change")
        repository.commit({"db/shop.yaml": GROWN})
        self.assertEqual((repository.run_action({"path": "db"}), repository.rows()), (0, [PASSED]))
        repository.base = newer
        self.assertEqual((repository.run_action({"path": "db"}, is_merged=False), repository.rows()), (0, [PASSED]))
        self.assertEqual((repository.run_action({"path": "db"}, event="merge_group"), repository.rows()), (0, [PASSED]))
        self.assertEqual(repository.run_action({"path": "db"}, event="pull_request_target"), 1)

    def test_no_comment_can_be_written(self):
        repository = self.repository({"shop.yaml": SHOP})
        repository.commit({"shop.yaml": CART})
        self.assertEqual((repository.run_action({"path": "shop.yaml"}, source="other/deploy"), repository.api.calls), (3, []))
        self.assertIn("tc/shop not safe: deleted", repository.rows())
        repository.api.is_read_only = True
        self.assertEqual(repository.run_action({"path": "shop.yaml", "accept": "tc/shop=deleted"}), 0)
        self.assertIn("::warning::", repository.log)

    def test_only_its_own_current_comment_is_updated(self):
        repository = self.repository({"shop.yaml": SHOP})
        repository.commit({"shop.yaml": CART})
        repository.run_action({"path": "shop.yaml"})
        (own,) = repository.api.comments
        copies = [{"id": i, "body": own["body"], "user": {"login": "user", "type": "User"}} for i in range(150)]
        repository.api.comments = [*copies, own | {"id": 150}]
        repository.commit({"shop.yaml": GROWN})
        for is_current in (False, True):
            repository.api.head = repository.git("rev-parse", "change") if is_current else "0" * 40
            repository.run_action({"path": "shop.yaml"})
            self.assertEqual([i for i, one in enumerate(repository.api.comments) if "Add 2 pods" in one["body"]], [150] * is_current)

    def test_manifest_text_stays_text(self):
        text = "@team/all #12 https://a.example www.b.example c@d.example :tada: <img src=x> ``` $(touch made)\n::error::forged\n##[error]forged"
        annotated = SHOP.replace("  tidb:\n", f"  tidb:\n    annotations: {json.dumps({text: 'note'})}\n")
        repository = self.repository({"shop.yaml": SHOP})
        for manifest, inputs in ((annotated, {"path": "shop.yaml"}), (SHOP + f"  {json.dumps(text)}: 1\n", {"path": "shop.yaml"}),
                                 (text, {"command": "cat shop.yaml >&2; env >&2; exit 1"})):
            repository.commit({"shop.yaml": manifest})
            repository.run_action(inputs)
            self.assertIn("@team/all", repository.log if "command" in inputs else repository.summary)
            prose = re.sub(r"^(`{3,})text\n.*?^\1$|(?<!\\)`[^`\n]+`", "", repository.summary, flags=re.DOTALL | re.MULTILINE)
            self.assertNotRegex(prose, r"@team|#12|\.example|:tada:|(?<!\\)<img")
            self.assertNotIn("forged", re.sub(r"^::stop-commands::(\w+)$.*?^::\1::$", "", repository.log, flags=re.DOTALL | re.MULTILINE))
            self.assertEqual((list(repository.directory.rglob("made")), "secret" in repository.log), ([], False))

    def test_download(self):
        repository = self.repository({"shop.yaml": SHOP})
        repository.commit({"shop.yaml": CART})
        archive = io.BytesIO()
        with tarfile.open(fileobj=archive, mode="w:gz", compresslevel=1, dereference=True) as file:
            file.add(PluginTest.binaries / "kubectl-ballast", "ballast/bin/kubectl-ballast")
        repository.api.download = archive.getvalue()
        for checksum, status in ((hashlib.sha256(archive.getvalue()).hexdigest(), 3), ("0" * 64, 1), ("", 1)):
            self.assertEqual(repository.run_action({"path": "shop.yaml", "plugin": f"{repository.address}/plugin.tar.gz", "sha256": checksum}), status)
        self.assertEqual(repository.api.credentials[0], "Bearer secret")
        repository.api.credentials.clear()
        repository.run_action({"plugin": f"{repository.address.replace('127.0.0.1', 'localhost')}/plugin.tar.gz", "sha256": "0" * 64})
        self.assertIsNone(repository.api.credentials[0])

    def test_sample_comment(self):
        """The action writes the comment that the manual shows for the same files."""
        base, new = ({f"db/{file.name}": file.read_text() for file in (ROOT / "data/gate" / name).iterdir()} for name in ("base", "new"))
        repository = self.repository(base)
        repository.commit(new)
        self.assertEqual(repository.run_action({"path": "db"}), 3)
        (sample,) = re.findall(r"^\$ [^\n]* --summary\n(.+?)^\.\.\.$", MANUAL, re.DOTALL | re.MULTILINE)
        self.assertIn(sample, repository.api.comments[0]["body"])

    def test_gitlab(self):
        repository = self.repository(kustomization(shop=SHOP, web=WEB))
        variables = {"CI_DEFAULT_BRANCH": "main", "CI_API_V4_URL": f"{repository.address}/gitlab", "CI_PROJECT_ID": "3",
                     "CI_OPEN_MERGE_REQUESTS": "team/deploy!7", "TMPDIR": str(repository.directory)}
        job = yaml.safe_load(GITLAB_JOB)["databases"]
        self.assertFalse(job.keys() & {"rules", "only", "except"}, "these would create a pipeline without the project's tests")
        repository.api.comments += [{"id": i, "body": "A remark", "author": {"id": 2}} for i in range(150)]
        for shop, token, status, text in ((SHOP, "secret", 0, None), (GROWN, "expired", 0, None), (CART, "", 3, None),
                                          (CART, "secret", 3, "tc/shop | not safe: deleted"),
                                          (GROWN, "secret", 0, "Add 2 pods"), (SHOP, "secret", 0, "changes no database")):
            repository.commit(kustomization(shop=shop, web=WEB))
            clone = tempfile.mkdtemp(dir=repository.directory)
            repository.git("clone", ".", clone)
            done = subprocess.run(["bash", "-eo", "pipefail", "-c", *job["script"]], cwd=clone,
                                  env=repository.environment | variables | {"BALLAST_TOKEN": token},
                                  capture_output=True, text=True, check=False)
            self.assertEqual((done.returncode, [text in one["body"] for one in repository.api.comments[150:]]), (status, [True] if text else []), done.stderr)
            self.assertEqual("deleted" in done.stdout, status == 3)
            self.assertEqual("Check BALLAST_TOKEN" in done.stdout, token != "secret")

    def test_gitlab_fork(self):
        """The change is on the default branch of the fork, whose pipeline has no other remote."""
        repository = self.repository({"shop.yaml": SHOP})
        repository.git("switch", "main")
        repository.commit({"shop.yaml": CART})
        clone = tempfile.mkdtemp(dir=repository.directory)
        repository.git("clone", ".", clone)
        branch = {"CI_DEFAULT_BRANCH": "main", "CI_API_V4_URL": f"{repository.address}/gitlab", "CI_PROJECT_ID": "4", "CI_PROJECT_PATH": "user/deploy",
                  "CI_OPEN_MERGE_REQUESTS": "team/deploy!7", "BALLAST_TOKEN": "secret"}
        request = {"CI_MERGE_REQUEST_IID": "7", "CI_MERGE_REQUEST_PROJECT_ID": "3", "CI_MERGE_REQUEST_DIFF_BASE_SHA": repository.base}
        for variables, result in ((branch, (1, 0)), (branch | request, (3, 1))):
            done = subprocess.run(["bash", "-eo", "pipefail", "-c", *yaml.safe_load(GITLAB_JOB)["databases"]["script"]], cwd=clone,
                                  env=repository.environment | variables, capture_output=True, text=True, check=False)
            self.assertEqual((done.returncode, len(repository.api.comments)), result, done.stdout + done.stderr)

    def test_actionlint(self):
        """With a local path, actionlint also checks action.yml, and the inputs of the workflow against it."""
        self.assertLessEqual(GITHUB_JOB.count("\n"), 10)
        local = re.sub(r"OWNER/ballast(\S+)@VERSION", r".\1", GITHUB_JOB)
        files = {".github/workflows/gate.yml": GITHUB_JOB, ".github/workflows/local.yml": local}
        repository = self.repository(files | {str(file.relative_to(ROOT)): file.read_text() for file in (ROOT / ".github").rglob("*.yml")})
        with_cluster = "".join(local.splitlines(keepends=True)[:-2]) + re.sub(r"OWNER/ballast(\S+)@VERSION", r".\1", CLUSTER_STEPS)
        for workflow, status in ((local, 0), (with_cluster, 0), (BUILDING_JOB.replace("./.ballast/", "./"), 0), (local.replace("plugin:", "plugni:"), 1)):
            repository.commit({".github/workflows/local.yml": workflow})
            done = subprocess.run([TOOLS / "actionlint"], cwd=repository.origin, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)


def install_tools():
    if all((TOOLS / name).exists() for name in ("kubectl", "helm", "actionlint")):
        return
    command = ["micromamba", "create", "-q", "-y", "-p", TOOLS.parent, "-c", "conda-forge", "kubernetes-client=1.34", "kubernetes-helm=4", "actionlint"]
    if not shutil.which("micromamba") or subprocess.run(command, check=False).returncode:
        print("skipped: micromamba could not install kubectl, Helm and actionlint")
        sys.exit(77)


if __name__ == "__main__":
    install_tools()
    main()

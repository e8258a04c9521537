# SPDX-License-Identifier: BSD-2-Clause
"""The step of action.yml: finds the base revision, runs kubectl-ballast, and publishes its comment.

Only the standard library is used, so that it runs on a hosted runner as it is.
"""
from __future__ import annotations

import base64
import hashlib
import io
import itertools
import json
import os
import pathlib
import re
import secrets
import subprocess
import sys
import tarfile
import tempfile
import urllib.error
import urllib.request
from typing import Any

Inputs = dict[str, str]
# The exit statuses of the plugin with --detailed-exit-code.
UNCHANGED, FAILED, CHANGED, DANGER = 0, 1, 2, 3
KUSTOMIZATIONS = ("kustomization.yaml", "kustomization.yml", "Kustomization")


class GateError(Exception):
    """The gate has no result. The message goes into the comment."""


def lines_of(text: str) -> list[str]:
    return [line.strip() for line in text.splitlines() if line.strip()]


def run(command: list[str], directory: pathlib.Path, what: str, variables: Inputs | None = None, *, is_private: bool = False) -> str:
    try:
        done = subprocess.run(command, cwd=directory, env=os.environ | (variables or {}), stdin=subprocess.DEVNULL, capture_output=True,
                              encoding="utf-8", errors="replace", check=False)
    except OSError as error:
        raise GateError(f"{what} failed: cannot run {command[0]}: {error.strerror}") from error
    if done.returncode != 0 and is_private:
        # The runner masks the secrets of the job in its log, but not in a comment.
        log(done.stderr)
        raise GateError(f"{what} failed with status {done.returncode}. Its error is in the log of the job.")
    if done.returncode != 0:
        raise GateError(f"{what} failed with status {done.returncode}:\n{done.stderr}")
    return done.stdout


def git(*words: str) -> str:
    return run(["git", *words], pathlib.Path.cwd(), f"git {words[0]}").strip()


def fetch(token: str, *words: str) -> None:
    """A checkout with persist-credentials: false has no credentials of its own. The token stays out of the command line."""
    key = f"http.{os.environ.get('GITHUB_SERVER_URL', 'https://github.com')}/.extraheader"
    header = "Authorization: Basic " + base64.b64encode(f"x-access-token:{token}".encode()).decode()
    needs_token = token and not git("config", "--default=", "--get", key)
    run(["git", "fetch", "--quiet", *words], pathlib.Path.cwd(), "git fetch",
        {"GIT_CONFIG_COUNT": "1", "GIT_CONFIG_KEY_0": key, "GIT_CONFIG_VALUE_0": header} if needs_token else None)


def installed_plugin(inputs: Inputs, temporary: pathlib.Path) -> str:
    address = inputs["plugin"]
    if "://" not in address:
        return address
    if not inputs["sha256"]:
        raise GateError("The input sha256 is required if plugin is an address.")
    request = urllib.request.Request(address, headers={"Accept": "application/octet-stream"})
    # Only the API serves the files of a private release, and no other host may see the token.
    if inputs["token"] and address.startswith(os.environ["GITHUB_API_URL"] + "/"):
        request.add_unredirected_header("Authorization", f"Bearer {inputs['token']}")
    try:
        with urllib.request.urlopen(request, timeout=120) as response:
            content: bytes = response.read()
    except OSError as error:
        raise GateError(f"The download of the plugin failed: {error}") from error
    if (checksum := hashlib.sha256(content).hexdigest()) != inputs["sha256"].lower():
        raise GateError(f"The download of the plugin has the checksum {checksum}, which is not the input sha256.")
    if tarfile.is_tarfile(io.BytesIO(content)):
        with tarfile.open(fileobj=io.BytesIO(content)) as archive:
            members = [one for one in archive if one.isfile() and pathlib.PurePath(one.name).name == "kubectl-ballast" and one.mode & 0o100]
            if not members or (file := archive.extractfile(members[0])) is None:
                raise GateError("The archive has no program named kubectl-ballast.")
            content = file.read()
    program = temporary / "kubectl-ballast"
    program.write_bytes(content)
    program.chmod(0o755)
    return str(program)


def base_commit(event: dict[str, Any], token: str) -> str:
    """The commit that differs from the checkout by exactly the pull request. It is fetched if the clone lacks it."""
    name = os.environ["GITHUB_EVENT_NAME"]
    if name not in ("pull_request", "merge_group"):
        raise GateError(f"The gate runs on pull_request and merge_group, but the event is {name}.")
    parents = re.findall(r"^parent (\w+)$", git("cat-file", "commit", "HEAD").partition("\n\n")[0], re.MULTILINE)
    if name == "merge_group":
        base: str = event["merge_group"]["base_sha"]
    elif git("rev-parse", "HEAD") == event["pull_request"]["head"]["sha"]:
        # The branch itself is checked out, and lacks what was merged into its base since it started.
        target = event["pull_request"]["base"]["sha"]
        if git("rev-parse", "--is-shallow-repository") == "true":
            fetch(token, "--unshallow", "origin", target, event["pull_request"]["head"]["sha"])
        return git("merge-base", fetched(target, token), "HEAD")
    elif parents[1:] == [event["pull_request"]["head"]["sha"]]:
        # GitHub has merged the branch into the tip of its base, which can be newer than the base in the event.
        base = parents[0]
    else:
        raise GateError("The working directory is not a checkout of this pull request. Run actions/checkout first, without a ref.")
    return fetched(base, token)


def has_object(name: str) -> bool:
    return subprocess.run(["git", "cat-file", "-e", name], capture_output=True, check=False).returncode == 0


def fetched(commit: str, token: str) -> str:
    if not has_object(commit):
        is_shallow = git("rev-parse", "--is-shallow-repository") == "true"
        fetch(token, *["--depth=1"] * is_shallow, "origin", commit)
    return commit


def sources_of(inputs: Inputs, root: pathlib.Path, output: pathlib.Path, title: str) -> list[str]:
    """What the plugin reads for one revision. A path that the revision lacks has no manifests."""
    if not inputs["command"]:
        return [os.path.normpath(root / path) for path in lines_of(inputs["path"]) if os.path.lexists(root / path)] or [os.devnull]
    output.write_text(run(["bash", "-euo", "pipefail", "-c", inputs["command"]], root, f"The command for {title}", is_private=True), encoding="utf-8")
    return [str(output)]


def release_options(inputs: Inputs, sources: list[str], earlier: list[str]) -> list[str]:
    """The plugin renders a chart itself, because only its sandbox keeps Helm inside the checkout."""
    charts = [path for path in sources + earlier if os.path.lexists(os.path.join(path, "Chart.yaml"))]
    if not charts or len(sources) > 1 or len(earlier) > 1:
        return []
    name = inputs["release"] or os.path.basename(os.path.abspath(charts[0]))
    return [f"--release={name}", *(f"--values={file}" for file in lines_of(inputs["values"]))]


def check_paths(inputs: Inputs, base: pathlib.Path) -> None:
    for path in lines_of(inputs["path"]) + lines_of(inputs["values"]):
        # A path outside the repository would be the same file in both revisions, and so would never change.
        if os.path.isabs(path) or os.path.normpath(path).split(os.sep)[0] == "..":
            raise GateError(f"The path {path} must be relative to the repository, and inside it.")
        if not os.path.lexists(path) and not os.path.lexists(base / path):
            raise GateError(f"Neither revision has the path {path}.")


def run_plugin(command: list[str]) -> tuple[int, str]:
    """The exit status and the comment."""
    try:
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", errors="replace", check=False)
    except OSError as error:
        raise GateError(f"Cannot run {command[0]}: {error.strerror}. Install it, or give its address as the input plugin.") from error
    if not done.stdout or done.returncode not in (UNCHANGED, FAILED, CHANGED, DANGER):
        raise GateError(f"The plugin failed with status {done.returncode}:\n{done.stderr}")
    log(done.stderr)
    return done.returncode, done.stdout


def compare(inputs: Inputs, commit: str, temporary: pathlib.Path) -> tuple[int, str]:
    if inputs["cluster"] not in ("true", "false"):
        raise GateError("The input cluster must be true or false.")
    if inputs["path"] and inputs["command"]:
        raise GateError("Give either the input path or the input command.")
    command = [installed_plugin(inputs, temporary), "plan", "--output=markdown", "--summary", "--detailed-exit-code", "--recursive"]
    command += [f"--fail-on={inputs['fail-on']}", "--all-namespaces" if inputs["cluster"] == "true" else "--offline"]
    command += [f"--namespace={inputs['namespace']}"] if inputs["namespace"] else []
    command += [f"--accept={finding}" for finding in inputs["accept"].split()] + lines_of(inputs["args"])
    if not inputs["path"] and not inputs["command"]:
        if inputs["values"] or inputs["release"]:
            raise GateError("The inputs values and release need the path of a chart.")
        return run_plugin([*command, f"--base={commit}"])
    # A command, and a chart or a kustomization that the workflow names, may download what they need. They run in a full copy of the base revision.
    base = temporary / "base"
    git("worktree", "add", "--quiet", "--detach", str(base), commit)
    try:
        if os.path.exists(".gitmodules") and any(line[0] != "-" for line in lines_of(git("submodule", "status"))):
            git("-C", str(base), "submodule", "update", "--quiet", "--init", "--recursive")
        check_paths(inputs, base)
        sources = sources_of(inputs, pathlib.Path(), temporary / "pull-request.yaml", "the pull request")
        earlier = sources_of(inputs, base, temporary / "base.yaml", "the base revision")
        is_kustomization = len(sources) == len(earlier) == 1 and any(os.path.isfile(os.path.join(sources[0], name)) for name in KUSTOMIZATIONS)
        command += [f"--{'kustomize' if is_kustomization else 'filename'}={source}" for source in sources]
        return run_plugin(command + release_options(inputs, sources, earlier) + [f"--previous={source}" for source in earlier])
    finally:
        git("worktree", "remove", "--force", "--force", str(base))


def error_comment(message: str) -> str:
    """No line of the message can end the code block, so it stays text."""
    text = message.strip()[:10_000]
    fence = "`" * max([3, *(len(ticks) + 1 for ticks in re.findall("`+", text))])
    return f"# The databases were not checked.\n\n{fence}text\n{text}\n{fence}\n"


def log(text: str) -> None:
    """The runner executes commands that it finds in the log, unless they are turned off."""
    token = secrets.token_hex(16)
    print(f"::stop-commands::{token}\n{text}\n::{token}::", flush=True)


class PullRequest:
    def __init__(self, number: int, token: str) -> None:
        self.number, self.token = number, token
        self.repository = f"/repos/{os.environ['GITHUB_REPOSITORY']}"

    def call(self, method: str, path: str, body: str | None = None) -> Any:
        content = None if body is None else json.dumps({"body": body}).encode()
        request = urllib.request.Request(os.environ["GITHUB_API_URL"] + path, content, method=method,
                                         headers={"Accept": "application/vnd.github+json", "Content-Type": "application/json"})
        request.add_unredirected_header("Authorization", f"Bearer {self.token}")
        with urllib.request.urlopen(request, timeout=60) as response:
            return json.load(response)

    def is_own(self, comment: dict[str, Any]) -> bool:
        """Anyone can copy the marker. The token of a workflow or an app belongs to a bot, and may not ask who it is."""
        try:
            return bool(comment["user"]["login"] == self.call("GET", "/user")["login"])
        except urllib.error.HTTPError:
            return bool(comment["user"]["type"] == "Bot")

    def own_comment(self, marker: str) -> dict[str, Any] | None:
        for page in itertools.count(1):
            comments: list[dict[str, Any]] = self.call("GET", f"{self.repository}/issues/{self.number}/comments?per_page=100&page={page}")
            for comment in comments:
                if comment["body"].startswith(marker) and self.is_own(comment):
                    return comment
            if len(comments) < 100:
                break
        return None

    def publish(self, marker: str, text: str, commit: str, is_news: bool) -> None:
        # The run for an earlier push can finish last.
        if self.call("GET", f"{self.repository}/pulls/{self.number}")["head"]["sha"] != commit:
            return
        body = f"{marker}\n{text}\n<sub>Ballast checked commit {commit[:12]}.</sub>\n"
        if comment := self.own_comment(marker):
            self.call("PATCH", f"{self.repository}/issues/comments/{comment['id']}", body)
        elif is_news:
            self.call("POST", f"{self.repository}/issues/{self.number}/comments", body)


def comment_on(pull: dict[str, Any], inputs: Inputs, commit: str, status: int, text: str) -> None:
    if not inputs["token"] or (pull["head"].get("repo") or {}).get("full_name") != os.environ["GITHUB_REPOSITORY"]:
        print("::notice::There is no token that may write a comment, as is usual for a fork. The result is in the job summary.")
        return
    # Each step keeps a comment of its own, also when the pull request moves a directory and adds its new path to the step.
    paths = [path for path in lines_of(inputs["path"]) if has_object(f"{commit}:{os.path.normpath(path)}")]
    subject = ["\n".join(paths) or inputs["path"], *(inputs[key] for key in ("command", "values", "release", "namespace", "cluster", "args"))]
    marker = f"<!-- ballast-gate {hashlib.sha256(json.dumps(subject).encode()).hexdigest()[:12]} -->"
    try:
        PullRequest(pull["number"], inputs["token"]).publish(marker, text, pull["head"]["sha"], status != UNCHANGED)
    except (OSError, ValueError) as error:
        log(str(error))
        print("::warning::The comment could not be written. The job needs the permission pull-requests: write. The result is in the job summary.")


def main() -> int:
    # The token is among the inputs, and the programs that render the pull request must not inherit it.
    names = [name for name in os.environ if name.startswith("INPUT_GATE_")]
    inputs = {name.removeprefix("INPUT_GATE_").lower().replace("_", "-"): os.environ.pop(name).strip() for name in names}
    event = json.loads(pathlib.Path(os.environ["GITHUB_EVENT_PATH"]).read_text(encoding="utf-8"))
    commit = "HEAD"
    with tempfile.TemporaryDirectory(dir=os.environ.get("RUNNER_TEMP")) as temporary:
        try:
            commit = base_commit(event, inputs["token"])
            status, text = compare(inputs, commit, pathlib.Path(temporary))
        except GateError as error:
            status, text = FAILED, error_comment(str(error))
    log(text)
    with open(os.environ["GITHUB_STEP_SUMMARY"], "a", encoding="utf-8") as summary:
        summary.write(text)
    if os.environ["GITHUB_EVENT_NAME"] == "pull_request":
        comment_on(event["pull_request"], inputs, commit, status, text)
    return UNCHANGED if status == CHANGED else status


if __name__ == "__main__":
    sys.exit(main())

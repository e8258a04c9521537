# SPDX-License-Identifier: BSD-2-Clause
"""Reads recorded scenarios of TiDB Operator, and plans each one with htidb.

A file has one scenario per line, and may be compressed with xz. A scenario holds:

  current, kube, pd   the cluster before the edit, as kubectl and pd-ctl would print it
  desired             the manifests that were applied
  syncs (v1) or passes (v2)   the operator's actions in each reconcile
  end                 whether the operator came to rest, and its last error
  objects             true if the actions also cover pod restarts, ConfigMaps, Services and volumes
  field, value        the one field that changed, in scenarios of the kind "field"
  paused              for an edit that pauses the cluster, the number of syncs before it was resumed
  rejected            the API server's error, if it rejected the edit"""
import concurrent.futures
import json
import lzma
import pathlib
import subprocess
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
COMPONENTS = ("tso", "scheduling", "pd", "tiproxy", "tiflash", "tikv", "pump", "tidb", "ticdc")


def read(paths, seeds=None):
    for path in map(pathlib.Path, paths):
        with (lzma.open if path.suffix == ".xz" else open)(path, "rt", encoding="utf-8") as lines:
            for line in lines:
                record = json.loads(line) | {"file": path.name.split(".")[0]}
                if seeds is None or str(record["seed"]) in seeds:
                    yield record


def files_in(directory):
    return sorted((HERE / directory).glob("*.jsonl*"))


def selected(options, directory):
    """The scenarios that the command line names, or else all of the directory."""
    return read(options.files or files_in(directory), options.seed)


def title(record):
    what = f"{record['field']} = {json.dumps(record['value'])}" if "field" in record else " ".join(record.get("edits", [record["kind"]]))
    return f"{record['file']} seed {record['seed']} ({what})"


def actions(record):
    return [action for one in record.get("syncs", record.get("passes")) for action in one["actions"]]


def deletes_group(record):
    def groups(side):
        return {(one["kind"], one["metadata"]["name"]) for one in side if one["kind"].endswith("Group")}

    return isinstance(record["desired"], list) and bool(groups(record["current"]) - groups(record["desired"]))


def plan_of(program, record):
    """The plan as JSON. U- blocks become dangers, because the operator goes ahead in spite of them."""
    words = [program, "plan", "--profile", record.get("profile", "v1.6"), "--now", record["now"], "--allow-unsafe", "--stuck-after", "30s",
             "--json", *record["options"]]
    inputs = [(name, name, record[name]) for name in ("current", "desired", "kube")]
    # The recordings omit the heartbeats, by which the real pd-ctl shows that its list is newer than the status.
    for one in record.get("pd", {}).get("store", {}).get("stores", []):
        if one["store"]["state_name"] == "Up":
            one["status"].setdefault("last_heartbeat_ts", record["now"])
    inputs += [("pd", name, value) for name, value in record.get("pd", {}).items()]
    with tempfile.TemporaryDirectory() as directory:
        for option, name, value in inputs:
            path = pathlib.Path(directory) / f"{name}.json"
            documents = value if option != "pd" and isinstance(value, list) else [value]
            path.write_text("\n".join(map(json.dumps, documents)), encoding="utf-8")
            if option not in ("current", "desired") or not deletes_group(record):
                words += [f"--{option}", path]
        # Only in a directory of the plugin does an omitted group count as deleted.
        if deletes_group(record):
            index = {"format": 1, "kind": "Cluster", "files": {"current": ["current.json"], "desired": ["desired.json"]}}
            pathlib.Path(directory, "index.json").write_text(json.dumps(index))
            words.append(directory)
        run = subprocess.run(words, capture_output=True, text=True, check=False)
    return json.loads(run.stdout) if run.returncode in (0, 3) else {"error": (run.stdout + run.stderr).strip()}


def planned(bin_directory, records):
    """Yields each scenario with its plan."""
    program = pathlib.Path(bin_directory) / "htidb"
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        yield from pool.map(lambda record: (record, plan_of(program, record)), records)

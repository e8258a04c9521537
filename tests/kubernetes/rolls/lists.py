# SPDX-License-Identifier: BSD-2-Clause
"""Reads a list from the real API server without a start of kubectl. roll_test.py compares the output with that of kubectl."""
import urllib.parse

from server import ApiError, as_list

VERSIONS = {"apps.foundationdb.org": "v1beta2", "pingcap.com": "v1alpha1", "core.pingcap.com": "v1alpha1"}
WITHOUT_NAMESPACE = {"nodes", "namespaces", "persistentvolumes", "storageclasses"}
FLAGS = {"--all-namespaces", "--context", "--field-selector", "--namespace", "--output", "--show-managed-fields"}


def items_of(server, name, flags):
    plural, _, group = name.partition(".")
    path = f"/apis/{group}/{VERSIONS.get(group, 'v1')}" if group else "/api/v1"
    if plural not in WITHOUT_NAMESPACE and "--all-namespaces" not in flags:
        path += f"/namespaces/{flags.get('--namespace', 'default')}"
    reply = server.request("GET", f"{path}/{plural}?fieldSelector={urllib.parse.quote(flags.get('--field-selector', ''))}")
    for item in reply["items"]:
        if "--show-managed-fields" not in flags:
            item["metadata"].pop("managedFields", None)
        yield item | {"apiVersion": reply["apiVersion"], "kind": reply["kind"].removesuffix("List")}


def output_of_get(server, words):
    """None leaves the call to kubectl: one for a single object, with another account or address, or with any failure."""
    flags = dict(word.partition("=")[::2] for word in words if word.startswith("-"))
    names, *others = (word for word in words if not word.startswith("-"))
    if others or "/" in names or flags.keys() - FLAGS or (flags.get("--context", "test"), flags.get("--output")) != ("test", "json"):
        return None
    try:
        return as_list(item for name in names.split(",") for item in items_of(server, name, flags))
    except ApiError:
        return None

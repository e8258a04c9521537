# SPDX-License-Identifier: BSD-2-Clause
"""An edit for each field of the CRDs. It sets the field in all components, groups or process classes that have it."""
import functools
import re
from dataclasses import dataclass, replace
from typing import Any

import schema_files
from complete_clusters import HOST, ZONE, Json
from schema_fields import key_of, leaves, put

COMPONENTS = {"discovery", "pd", "pdms", "pump", "ticdc", "tidb", "tiflash", "tikv", "tiproxy"}
AMOUNTS = ["cpu", "memory", "storage"]
MAP_KEYS = {"processes": ["general", "storage"], "limits": AMOUNTS, "requests": AMOUNTS}
# The schemas allow any text in most fields, so these values reach the checks behind the validation. Some do harm on purpose.
VALUES: dict[str, list[Any]] = {
    "accessModes": ["ReadWriteOnce", "ReadWriteMany"], "baseImage": ["example.com/mirror"], "clusterIP": ["10.0.0.9"],
    "config": ['[log]\nlevel = "warn"\n', '[log]\nlevel = "loud"\n'], "configUpdateStrategy": ["InPlace", "RollingUpdate"], "cpu": ["2", "64"],
    "customParameters": ["knob_max_outstanding=128", "knob_max_outstanding=0", "cache_memory=2.5GiB"], "divisor": ["1"],
    "dnsPolicy": ["Default", "ClusterFirst"], "effect": ["NoSchedule"], "evictLeaderTimeout": ["5m"], "fieldPath": ["metadata.name"],
    "gracefulShutdownTimeout": ["5m"], "image": ["example.com/mirror"], "imagePullPolicy": ["Always", "Never"], "ip": ["10.0.0.9"],
    "memory": ["12Gi", "600Gi", "4Mi"], "mountPath": ["/mnt/b"], "nameservers": ["10.0.0.9"], "operator": ["Exists"], "protocol": ["TCP"],
    "podManagementPolicy": ["OrderedReady"], "pvReclaimPolicy": ["Delete"], "sizeLimit": ["1Gi"], "statefulSetUpdateStrategy": ["OnDelete"],
    "storage": ["10Gi", "150Gi", "900Gi"], "storageClassName": ["local", "gone"], "storageSize": ["10Gi", "900Gi"], "topologyKey": [HOST, ZONE],
    "waitLeaderTransferBackTimeout": ["5m"], "whenUnsatisfiable": ["DoNotSchedule"],
}
VERSIONS = {"fdb": ["7.1.61", "7.3.69", "6.3.25"], "tidb1": ["v8.1.2", "v8.5.3", "v7.5.6"], "tidb2": ["v8.1.2", "v8.5.3", "v7.5.6"]}


@dataclass(frozen=True)
class Place:
    kind: str
    path: tuple[str | int, ...]


@dataclass(frozen=True)
class Field:
    operator: str
    name: str
    schema: Json
    places: list[Place]

    @property
    def part(self) -> str:
        """The name of the outermost setting that holds the field."""
        return re.match(r"((processes\.)?\*\.(template\.spec\.)?)?\w+", self.name)[0]

    def values(self) -> list[Any]:
        key, kind = key_of(self.places[0].path), self.schema.get("type")
        if "enum" in self.schema:
            return list(self.schema["enum"])
        if kind == "boolean":
            return [True, False]
        if kind in ("integer", "number"):
            return [number for number in (1, 2, 5, 30) if self.schema.get("minimum", number) <= number <= self.schema.get("maximum", number)] or [
                self.schema["minimum"]]
        if key == "version":
            return VERSIONS[self.operator]
        return VALUES.get(key, {"string": ["bbb"], "object": [{"labels": {"note": "bbb"}}]}.get(kind, [2]))

    def at(self, places: list[Place]) -> Field:
        return replace(self, places=places)

    def set(self, resources: list[Json], value: Any) -> list[Json]:
        """Returns the edited resources, which share their other parts with the given ones."""
        for place in self.places:
            schema = schemas(self.operator)[place.kind]
            resources = [one | {"spec": put(one["spec"], schema, place.path, value)} if one["kind"] == place.kind else one for one in resources]
        return resources


schemas = functools.cache(schema_files.specs)


def name_of(place: Place) -> str:
    """A star stands for the component, the group or the process class."""
    keys = [str(key) for key in place.path if key != 0]
    if place.kind.endswith("Group"):
        keys.insert(0, "*")
    elif place.kind == "TidbCluster" and keys[0] in COMPONENTS:
        keys[0] = "*"
    elif keys[0] == "processes":
        keys[1] = "*"
    return ".".join(keys)


@functools.cache
def fields_of(operator: str) -> dict[str, Field]:
    fields: dict[str, Field] = {}
    for kind, schema in schemas(operator).items():
        for path, leaf in leaves(schema, MAP_KEYS):
            place = Place(kind, path)
            fields.setdefault(name_of(place), Field(operator, name_of(place), leaf, [])).places.append(place)
    return fields

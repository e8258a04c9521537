# SPDX-License-Identifier: BSD-2-Clause
"""Draws edits of a cluster or a group from its CRD. The API server decides which of them are valid."""
import copy

TEXTS = ["extra", "data", "storage-1", "*", "7.3.69", "v8.5.2", "v8.5.2-rc.1+a", "v8.5", "latest", "zone:a", "a b", "-a", "", "YQ==", "é" * 40]
QUANTITIES = ["1", 2, "500m", "20Gi", "1e3", 2.0, 2.5, "2.5", "20GB", "1 Gi"]
KEYS = ["team", "example.com/a.b", "Example.com/a", "pingcap.com/a", "zone", "a b", "a/b/c", "/a", "a_", "a" * 63, "a" * 64]
LABELS = ["a", "", "A_b.c", "a b", "a/b", "-a", "1.0+2", "a" * 63, "a" * 64]
CONSTRAINTS = {"required", "enum", "pattern", "maxLength", "maxItems", "minProperties", "minimum", "x-kubernetes-list-map-keys"}


def fields(schema, path=()):
    """Yields each path with its schema. The step 0 stands for an item of a list."""
    yield path, schema
    for name, inner in schema.get("properties", {}).items():
        yield from fields(inner, (*path, name))
    if "items" in schema:
        yield from fields(schema["items"], (*path, 0))
    if isinstance(inner := schema.get("additionalProperties"), dict):
        yield from fields(inner, (*path, "general" if "properties" in inner else "cpu"))


def child(schema, step):
    return schema["items"] if step == 0 else schema.get("properties", {}).get(step) or schema["additionalProperties"]


def smallest(schema):
    if "enum" in schema:
        return schema["enum"][-1]
    if schema.get("x-kubernetes-int-or-string"):
        return 1
    if schema.get("type") == "object":
        return {name: smallest(schema["properties"][name]) for name in schema.get("required", [])}
    return {"string": "extra", "integer": max(schema.get("minimum", 1), 1), "boolean": True, "array": []}.get(schema.get("type"), {})


def draw_list(draw, schema, old):
    item = smallest(schema["items"])
    keys = schema.get("x-kubernetes-list-map-keys", [])
    choices = [[item], [item, item], [*(old or []), *(old or [item])], [*(old or []), item]]
    if keys and (last := schema["items"]["properties"][keys[-1]]).get("type") == "string":
        choices += [[item, item | {keys[-1]: text}] for text in (last.get("default", "extra"), "other")]
    if schema.get("maxItems", 101) <= 100:
        choices += [[item] * (schema["maxItems"] + more) for more in (0, 1)]
    return draw.choice(choices)


def draw_mapping(draw, schema, old):
    value = old or smallest(schema)
    if isinstance(inner := schema.get("additionalProperties"), dict):
        return draw.choice([{}, value | {"general" if "properties" in inner else draw.choice(KEYS[:5]): smallest(inner)}])
    dropped = draw.choice(schema.get("required", [None]))
    incomplete = {name: inner for name, inner in value.items() if name != dropped}
    return draw.choice([value, value, incomplete, incomplete, value | {"misspelled": 1}])


def draw_value(draw, schema, old):
    kind = schema.get("type")
    if draw.random() < 0.03:
        return draw.choice([1, "text", True, [], {}])
    if kind == "array":
        return draw_list(draw, schema, old)
    if kind == "object":
        return draw_mapping(draw, schema, old)
    if kind == "integer":
        return schema.get(draw.choice(["minimum", "maximum"]), 2) + draw.choice([-1, 0, 1])
    if "enum" in schema:
        return draw.choice([draw.choice(schema["enum"]), "other"])
    if 0 < schema.get("maxLength", 0) < 300 and draw.random() < 0.5:
        return "a" * (schema["maxLength"] - 2 + draw.randint(0, 1)) + "-1"
    if schema.get("x-kubernetes-int-or-string"):
        return draw.choice(QUANTITIES)
    return draw.choice(TEXTS) if kind == "string" else smallest(schema)


def edited(value, schema, path, change):
    if not path:
        return change(schema, value)
    step, inner = path[0], child(schema, path[0])
    if step == 0:
        return [edited(value[0] if value else None, inner, path[1:], change), *(value or [])[1:]]
    value = value or smallest(schema)
    return value | {step: edited(value.get(step), inner, path[1:], change)}


def paths_by_constraint(schema):
    """Most fields belong to pod templates and have no constraint, so a uniform choice would rarely meet one."""
    found = {}
    for path, inner in fields(schema):
        for constraint in [*sorted(CONSTRAINTS & set(inner)), *([inner["format"]] if "format" in inner else []), "any"]:
            group = inner["pattern"] if constraint == "pattern" else constraint
            found.setdefault(group, []).append(path)
    return list(found.values())


def edit_field(draw, item, schema, path):
    return item | {"spec": edited(item["spec"], schema, path, lambda inner, old: draw_value(draw, inner, old))}


def edit_outside_spec(draw, item):
    metadata = draw.choice([
        {"labels": {draw.choice(KEYS): "a"}}, {"labels": {"team": draw.choice(LABELS)}}, {"annotations": {draw.choice(KEYS): "a b"}},
        {"annotations": {"notes": "a" * draw.choice([100_000, 300_000])}}, {"finalizers": [draw.choice(KEYS[1:])]}, {"label": {"a": "b"}},
        {"ownerReferences": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "a"} | draw.choice([{}, {"uid": "1"}])]}, None])
    if metadata is None:
        return item | {draw.choice(list(item["spec"]) or ["paused"]): 1}
    return item | {"metadata": item["metadata"] | metadata}


def edit_for_rule(draw, group):
    """An edit of a group of TiDB Operator v2 that a CEL rule judges."""
    group = copy.deepcopy(group)
    spec = group["spec"]["template"]["spec"]
    labels = {draw.choice(KEYS[:5]): "a"}
    spec |= draw.choice([
        {"overlay": {"pod": {"metadata": {"labels": labels}}}}, {"server": {"labels": labels}},
        {"overlay": {"volumeClaims": [{"name": draw.choice(["data", "other"]), "volumeClaim": {}}]}},
        {"volumes": [{"name": draw.choice(["data", "other"]), "mounts": [{"type": "data"}], "storage": "50Gi"}]}])
    return group

# SPDX-License-Identifier: BSD-2-Clause
"""Lists and sets the fields of an OpenAPI schema. A path is a tuple of keys, in which 0 stands for the first item of a list."""


def key_of(path):
    return next((part for part in reversed(path) if part != 0), "")


def leaves(schema, map_keys, path=()):
    """Yields (path, schema) for each field that has no fields. `map_keys` has the keys to try in a map, by the map's name."""
    if "properties" in schema:
        for name, inner in schema["properties"].items():
            yield from leaves(inner, map_keys, (*path, name))
    elif "items" in schema:
        yield from leaves(schema["items"], map_keys, (*path, 0))
    elif "additionalProperties" in schema:
        for name in map_keys.get(key_of(path), ["note"]):
            yield from leaves(schema["additionalProperties"], map_keys, (*path, name))
    else:
        yield path, schema


def plain_value(schema, key):
    """A value for a required field that the test does not care about."""
    if "enum" in schema:
        return schema["enum"][0]
    if "properties" in schema:
        return {name: plain_value(schema["properties"][name], name) for name in schema.get("required", [])}
    by_type = {"string": {"operator": "In", "mountPath": "/mnt/a"}.get(key, "aaa"), "array": [], "boolean": False, "object": {}}
    return by_type.get(schema.get("type"), 1)


def put(node, schema, path, value):
    """Returns `node` with the value at the path, and with the required fields on the way."""
    if not path:
        return value
    if path[0] == 0:
        items = list(node or [None])
        return [put(items[0], schema["items"], path[1:], value), *items[1:]]
    inner = schema["properties"][path[0]] if "properties" in schema else schema["additionalProperties"]
    node = node if isinstance(node, dict) else plain_value(schema, "")
    return node | {path[0]: put(node.get(path[0]), inner, path[1:], value)}

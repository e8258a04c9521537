#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""No output has the credentials in the name of an image, or a hash of them."""
import copy
import json
import unittest

from complete_clusters import Fdb, Tidb
from written_cluster import FORMATS, WrittenCluster, harness, text_of

PASSWORDS = ("Tulip7Anvil", "Maple9Otter")
DIGEST = "@sha256:" + "ab" * 32
ENDINGS = ("", ":v8.5.5", DIGEST)


def image_fields(value):
    """Yields each mapping that has an image, at any depth."""
    if isinstance(value, dict) and "image" in value:
        yield value
    for inner in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from image_fields(inner)


class ImageCredentials(WrittenCluster):
    def assert_hidden(self, outputs_with):
        for ending in ENDINGS:
            first, second = (outputs_with(f"robot:{password}@registry.example/db/server{ending}") for password in PASSWORDS)
            for text, other in zip(first, second, strict=True):
                at = text.lower().find(PASSWORDS[0].lower())
                self.assertEqual(at, -1, text[max(0, at - 200):at + 100])
                self.assertEqual(text, other)

    def write_manifest(self, edit, image):
        manifest = copy.deepcopy({key: value for key, value in self.cluster.resource.items() if key != "status"})
        edit(manifest["spec"], image)
        (self.work / "next.json").write_text(json.dumps(manifest))

    def test_live_objects(self):
        def outputs_with(image):
            self.cluster.settle()
            for holder in image_fields([one for one in self.cluster.objects if one["metadata"].get("namespace") == self.cluster.namespace]):
                holder["image"] = image
            self.write()
            questions = [("plan", *self.cluster.restart, *words) for words in FORMATS]
            questions += [("plan", "--json"), ("status", "-v"), ("status", "--json"), (self.analysis, "--json"), ("roll", "--json")]
            done = [self.planner(*words, status=(0, 1, 3)) for words in questions]
            return [text_of(one) for one in (*done, self.plugin("analyze", "--json"))]

        self.assert_hidden(outputs_with)

    def test_manifests(self):
        self.write()

        def outputs_with(image):
            for edit in self.edits():
                self.write_manifest(edit, image)
                yield text_of(self.planner("plan", "-f", "next.json", "--json", "--allow-unsafe", status=(0, 1, 3)))
                yield text_of(self.plugin("plan", "-f", "next.json", "-v", status=(0, 1, 3)))
                yield text_of(self.run_tool(self.cluster.tool, "plan", "-f", "next.json", "--now=0", "--json", status=(0, 1, 3)))

        self.assert_hidden(lambda image: list(outputs_with(image)))

    def test_an_ordinary_image_is_shown(self):
        self.write()
        image = "registry.example:5000/tools/agent:1.2" + DIGEST
        self.write_manifest(self.edits()[0], image)
        self.assertIn(image, self.planner("plan", "-f", "next.json", "--json").stdout)


class FdbImages(ImageCredentials, unittest.TestCase):
    sample, analysis = Fdb, "analyze"

    def edits(self):
        def container(key, name):
            return lambda spec, image: spec.update(processes={"general": {"podTemplate": {"spec": {"containers": [], key: [{"name": name, "image": image}]}}}})

        def base_image(key):
            return lambda spec, image: spec.update({key: {"imageConfigs": [{"baseImage": image}]}})

        return [container("containers", "agent"), container("initContainers", "setup"), container("containers", "foundationdb"),
                base_image("mainContainer"), base_image("sidecarContainer")]


class TidbImages(ImageCredentials, unittest.TestCase):
    sample, analysis = Tidb, "show"

    def edits(self):
        def container(key):
            return lambda spec, image: spec["tikv"].update({key: [{"name": "agent", "image": image}]})

        return [container("additionalContainers"), container("initContainers"), lambda spec, image: spec["tikv"].update(baseImage=image),
                lambda spec, image: spec["tidb"].update(baseImage="", image=image), lambda spec, image: spec.update(helper={"image": image}),
                lambda spec, image: spec.update(ticdc={"replicas": 1, "baseImage": image})]


if __name__ == "__main__":
    harness.main()

# SPDX-License-Identifier: BSD-2-Clause
"""The plans of the golden cases of hfdb and htidb, with the inputs they were made from."""
import json
import pathlib
import sys

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import golden

DATA = golden.ROOT / "data"
FILES = {"--current", "--desired", "--kube", "--status", "--pd", "--nodes", "--pvs", "--peer"}


def inputs_of(words, folder):
    """The files and settings among the words of a command."""
    inputs = {"sets": {}}
    words = [part for word in words for part in (word.split("=", 1) if word.partition("=")[0] in FILES | {"--set"} else [word])]
    for option, value in zip(words, words[1:]):
        if option in FILES:
            if value == "-" or (folder / value).is_dir():  # The models read only plain files.
                return None
            inputs.setdefault(option[2:], []).append(str(folder / value))
        elif option == "--set":
            path, _, text = value.partition("=")
            inputs["sets"][path] = yaml.safe_load(text)
    inputs["words"] = words
    return inputs


def golden_plans(plans, tool):
    """Yields (name, inputs, plan) for each plan that `golden.py --plans` has saved from plain files."""
    for name, folder, (program, *words), text in golden.saved_calls(plans, tool):
        inputs = inputs_of(words, folder) if program == tool and words[:1] in (["plan"], ["drain"], ["spread"]) else None
        if inputs is not None and ("current" in inputs or tool == "htidb"):
            yield name, inputs, json.loads(text)

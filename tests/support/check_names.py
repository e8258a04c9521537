#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Two classes of one name in one namespace: the linker takes the members of either for both, and says nothing. And no file's name repeats
that of its folder. And, as each unit of cmake/units.cmake is compiled as one file, no source calls something by a name that an earlier one has for a local
function: the call would find that, too."""
import collections
import pathlib
import re
import sys

from check_includes import LIBRARY, folder_of

ROOT = pathlib.Path(__file__).resolve().parents[2]
OPENING = re.compile(r"^(?:inline )?namespace (?:([\w:]+) )?\{")
CLOSING = re.compile(r"^\}  // namespace")
CLASS = re.compile(r"^(?:class|struct|enum class|enum) (\w+(?:::\w+)?)\b[^;(]*\{")
LOCAL_PART = re.compile(r"^namespace \{\n(.*?)^\}  // namespace$", re.S | re.M)
FUNCTION = re.compile(r"^[\w\[][^(=\n]*[ *&]([a-z]\w*)\(", re.M)
NO_CODE = re.compile(r'"(?:[^"\\\n]|\\.)*"|//(?! namespace).*')
CALL = re.compile(r"(?<![\w.>:])(\w+)\(")
HIDDEN = "(hidden)"


def classes_of(path):
    spaces = []
    for line in path.read_text().splitlines():
        if opening := OPENING.match(line):
            spaces.append(opening.group(1) or HIDDEN)
        elif CLOSING.match(line) and spaces:
            spaces.pop()
        elif (found := CLASS.match(line)) and HIDDEN not in spaces:
            yield "::".join([*spaces, found.group(1)])


def is_member_or_lambda(name, code):
    return re.search(rf"::{name}\(|auto {name} =|^  +(?!return)[\w\[][\w:<>\[\]&* ]*[\w>&*] {name}\(", code, re.M)


def captured_calls(sources):
    owners = {}
    for path in sources:
        code = NO_CODE.sub("", path.read_text())
        for name in sorted(owners.keys() & CALL.findall(code)):
            if not is_member_or_lambda(name, code):
                yield f"{path.relative_to(ROOT)}: {name} is also a local function of {owners[name]}"
        owners |= {name: path.relative_to(ROOT) for part in LOCAL_PART.findall(code) for name in FUNCTION.findall(part)}


def sources_of_units():
    """The sources of each unit, in the order in which the compiler reads them."""
    table = (ROOT / "src/CMakeLists.txt").read_text()
    sources = collections.defaultdict(list)
    for path in sorted((ROOT / "src").rglob("*.cpp"), key=str):
        sources[folder_of(path.relative_to(ROOT / "src").as_posix())].append(path)
    for unit in re.findall(r"^ballast_unit\(\w+ ([^)]*)\)", (ROOT / "cmake/units.cmake").read_text(), re.M):
        yield [path for name, folder, _ in LIBRARY.findall(table) if name in unit.split() for path in sources[folder]]


def main():
    places = collections.defaultdict(list)
    problems = [problem for sources in sources_of_units() for problem in captured_calls(sources)]
    for top in ("include/ballast", "src"):
        for path in sorted((ROOT / top).rglob("*.[ch]pp")):
            if path.name.startswith(path.parent.name + "_"):
                problems.append(f"{path.relative_to(ROOT)}: repeats the name of its folder")
            for name in classes_of(path):
                places[name].append(path.relative_to(ROOT).as_posix())
    problems += [f"{name}: in {' and '.join(paths)}" for name, paths in sorted(places.items()) if len(paths) > 1]
    print("\n".join(problems) or f"{len(places)} classes, each name once")
    return 1 if problems or not places else 0


if __name__ == "__main__":
    sys.exit(main())

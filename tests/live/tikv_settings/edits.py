# SPDX-License-Identifier: BSD-2-Clause
"""Draws edits from the configuration that a running TiKV reports. It knows nothing of the tables in data/settings."""
import collections
import random
import re

DATA_DIRECTORY = "/var/lib/tikv"
# These name other hosts, come from the operator, or fill the disk. tikv_live.py covers the reserve and the capacity.
LEFT_OUT = re.compile(r"addr|endpoints?$|master-key|hadoop|data-dir|reserve-.*space|raftstore\.capacity|prefill")
SIZES = {"B": 1, "KiB": 2**10, "MiB": 2**20, "GiB": 2**30, "TiB": 2**40, "PiB": 2**50}
DURATIONS = {"us": 1, "ms": 10**3, "s": 10**6, "m": 60 * 10**6, "h": 3600 * 10**6, "d": 86400 * 10**6}
FACTORS = (1 / 8, 1 / 4, 1 / 2, 2, 4, 8)


def units_of(value):
    """Returns SIZES, DURATIONS or None."""
    return next((units for units in (SIZES, DURATIONS) if re.fullmatch(rf"(\d+({'|'.join(units)}))+", str(value))), None)


def is_amount(value):
    return type(value) in (int, float) or units_of(value) is not None


def scaled(value, factor):
    """A zero is first replaced by a small amount, so that it changes too."""
    if units := units_of(value):
        total = sum(int(count) * units[unit] for count, unit in re.findall(r"(\d+)(\D+)", value))
        total = int((total or 8 * list(units.values())[2]) * factor)
        unit = next(unit for unit in reversed(units) if total % units[unit] == 0) if total else list(units)[2]
        return f"{total // units[unit]}{unit}"
    return round((value or 0.5) * factor, 6) if isinstance(value, float) else int((value or 8) * factor)


class Draw:
    """Each kind of edit is a method that returns the changed settings."""

    def __init__(self, config, seed):
        self.config = {name: value for name, value in sorted(config.items()) if not LEFT_OUT.search(name)}
        self.random = random.Random(seed)

    def edit(self):
        weights = {self.wrong_type: 20, self.wrong_unit: 12, self.word: 10, self.zero: 12, self.extreme: 10, self.factor: 12, self.pair: 14,
                   self.switch: 5, self.unset: 2, self.directory: 1, self.label: 2}
        kind = self.random.choices(list(weights), list(weights.values()))[0]
        return {"kind": kind.__name__, "set": kind()}

    def setting(self, accepts, pattern=""):
        """A key that every column family repeats is as likely as one that occurs once."""
        by_key = collections.defaultdict(list)
        for name, value in self.config.items():
            if accepts(value) and re.search(pattern, name):
                by_key[name.rpartition("cf.")[2]].append((name, value))
        return self.random.choice(self.random.choice(list(by_key.values())))

    def wrong_type(self):
        name, value = self.setting(lambda value: value is not None)
        return {name: self.random.choice([other for other in (str(value).lower(), True, 30, 1.5, [value]) if type(other) is not type(value)])}

    def wrong_unit(self):
        name, value = self.setting(units_of)
        units = ("Gi", "Mi", "mb", "g", "s", "%", " MB", "") if units_of(value) is SIZES else ("sec", "min", "S", "MB", "ns", "w", " s", "")
        return {name: re.match(r"\d+", value)[0] + self.random.choice(units)}

    def word(self):
        def is_word(value):
            return isinstance(value, str) and value[:1].isalpha()

        name, value = self.setting(is_word)
        _, related = self.setting(is_word, re.split("[-.]", name)[-1])
        return {name: self.random.choice([other for other in (related, self.setting(is_word)[1], value.upper(), value[:-1], "") if other != value])}

    def zero(self):
        name, value = self.setting(lambda value: is_amount(value) and value != scaled(value, 0))
        return {name: scaled(value, 0)}

    def extreme(self):
        name, value = self.setting(is_amount)
        return {name: scaled(value, self.random.choice((-1, 1 / 1000, 100, 1000)))}

    def factor(self):
        name, value = self.setting(is_amount)
        return {name: scaled(value, self.random.choice(FACTORS))}

    def pair(self):
        """Two settings of one table with similar names are likely to be related, so they move in opposite directions."""
        name, value = self.setting(is_amount)
        table, _, key = name.rpartition(".")
        others = [other for other in self.config if other != name and other.rpartition(".")[0] == table and is_amount(self.config[other])]
        self.random.shuffle(others)
        other = max(others, key=lambda other: len(set(other.rpartition(".")[2].split("-")) & set(key.split("-"))), default=name)
        factor = self.random.choice(FACTORS)
        return {name: scaled(value, factor), other: scaled(self.config[other], 1 / factor)}

    def switch(self):
        name, value = self.setting(lambda value: isinstance(value, bool))
        return {name: not value}

    def unset(self):
        """The server reports no value for these, so their type is a guess."""
        return {self.setting(lambda value: value is None)[0]: self.random.choice((True, 3, "64MiB", "1h"))}

    def directory(self):
        return {self.setting(lambda value: isinstance(value, str), r"(dir|path|file)(name)?$")[0]: f"{DATA_DIRECTORY}/other"}

    def label(self):
        return {f"server.labels.{self.random.choice(('rack', 'disk_type', 'rack-'))}": self.random.choice(("r1", "a/b", "rack 1", "a:b", 1))}

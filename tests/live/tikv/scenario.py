# SPDX-License-Identifier: BSD-2-Clause
"""Draws a cluster, a fill level, a disturbance and a change from a seed.

The seed selects a row of KINDS, so any 30 consecutive seeds cover all rows. Everything else is random. The arithmetic here only aims a
scenario at one side of TiKV's threshold; the outcome is always observed.

Data moves faster here than TiKV measures its disk, so PD cannot stop at its low-space ratio. A scenario that moves data therefore reaches
TiKV's threshold before that ratio, or neither. tests/tidb/pd_recordings.py covers the ratio."""
import dataclasses
import random

DEFAULT_RESERVE_GIB = 5
# The columns are the change, the aim and the disturbance. The aims "ample", "near" and "beyond" compare the free space after the change with
# the threshold. The others are explained where they are drawn.
KINDS = [line.split() for line in """\
replace  ample     none
restart  ample     store-down
drain    ample     store-full
scale-in near      none
roll     near      none
reserve  beyond    none
limit    near      none
grow     unlimited all-full
replace  beyond    none
restart  near      none
drain    near      none
scale-in beyond    none
roll     ample     store-full
reserve  recreated none
limit    beyond    none
grow     limited   none
replace  near      none
restart  ample     store-full
drain    ample     store-down
scale-in ample     store-down
roll     ample     none
reserve  freed     none
grow     limited   all-full
grow     unlimited none
reserve  near      none
drain    ample     eviction
drain    disturbed store-full
restart  near      store-down
grow     raised    none
scale-in ample     none""".splitlines()]


@dataclasses.dataclass(frozen=True)
class Spec:
    """The TiKV section of a TidbCluster. None leaves a field out."""

    replicas: int
    volume_gib: int
    limit_gib: int | None = None
    reserve_mib: int | None = None
    revision: int = 0

    def capacity_gib(self):
        # XFS keeps a part of the volume for itself.
        usable = self.volume_gib * 0.9925 - 0.1
        return min(usable, self.limit_gib) if self.limit_gib else usable

    def threshold_gib(self):
        return max(self.reserve_mib / 1024 if self.reserve_mib else DEFAULT_RESERVE_GIB, self.capacity_gib() / 20)

    def data_at_threshold_gib(self):
        return self.capacity_gib() - 1.2 * self.threshold_gib()


@dataclasses.dataclass
class Scenario:
    seed: int
    change: str
    aim: str
    disturbance: str
    spec: Spec
    desired: Spec
    new_set: Spec | None = None
    zones: int = 3
    data_gib: float = 0  # This is the size of one replica of all Regions.
    disturbed: int = 0  # This and the next field are ordinals of pods.
    drained: int = 0
    full_share: float = 0  # The free space of a full store is this share of its threshold.


def draw_spec(rng, replicas, needs_large_reserve):
    """A large reserve takes effect before PD's low-space ratio. Otherwise, the threshold is 5 % of the capacity."""
    if needs_large_reserve or rng.random() < 0.4:
        volume = rng.choice([12, 16, 20, 50, 100])
        return Spec(replicas, volume, reserve_mib=None if volume <= 20 else round(volume * rng.uniform(0.26, 0.33)) * 1024)
    volume = rng.choice([40, 80, 200, 500])
    return Spec(replicas, volume, reserve_mib=None if volume >= 200 else rng.choice([100, 1024]))


def data_for(rng, spec, aim):
    most, margin = spec.data_at_threshold_gib(), rng.uniform(0.3, 0.7) + spec.capacity_gib() / 400
    if aim == "near":
        # The wider margins reach the range in which htidb stops warning, where a wrong "Safe" is most likely.
        return most - margin - rng.choice([0, 0.15, 0.3]) * spec.threshold_gib()
    return most + margin if aim == "beyond" else most * rng.uniform(0.3, 0.65)


def draw_reserve(rng, scenario):
    volume = rng.choice([40, 60, 100])
    spec = scenario.spec = Spec(scenario.spec.replicas, volume, reserve_mib=rng.choice([None, 6144]))
    free, placeholder = volume * rng.uniform(0.4, 0.7), spec.threshold_gib() / 5
    scenario.data_gib = spec.capacity_gib() - free - placeholder
    # A restart deletes the placeholder file. It creates the new, larger one only if the free space exceeded the new reserve before that.
    fitting = (free + placeholder) / 1.2
    low, high = {"near": (fitting * 0.85, fitting - 0.3), "recreated": (fitting + 0.3, free - 0.3),
                 "freed": (free + 0.3, free + placeholder - 0.3), "beyond": (free + placeholder + 0.3, free * 1.4)}[scenario.aim]
    scenario.desired = dataclasses.replace(spec, reserve_mib=round(rng.uniform(low, high) * 1024))


def draw_limit(rng, scenario):
    limit = scenario.spec.volume_gib
    volume = round(limit * rng.uniform(1.4, 2))
    scenario.spec = dataclasses.replace(scenario.spec, volume_gib=volume, limit_gib=rng.choice([None, volume]))
    scenario.desired = dataclasses.replace(scenario.spec, limit_gib=limit)
    scenario.data_gib = data_for(rng, scenario.desired, scenario.aim)


def draw_growth(rng, scenario):
    """The aim says whether limits.storage is absent, stays, or is raised with the volumes."""
    old = scenario.spec.volume_gib
    new = round(old * rng.uniform(1.5, 3))
    before, after = {"unlimited": (None, None), "limited": (old, old), "raised": (old, new)}[scenario.aim]
    scenario.spec = dataclasses.replace(scenario.spec, limit_gib=before)
    scenario.desired = dataclasses.replace(scenario.spec, volume_gib=new, limit_gib=after)


def draw_replacement(rng, scenario):
    small = scenario.spec
    big = dataclasses.replace(small, volume_gib=small.volume_gib * rng.choice([2, 3, 4]))
    scenario.spec, scenario.new_set = (small, big) if scenario.aim == "ample" else (big, small)
    scenario.desired = dataclasses.replace(scenario.spec, replicas=0)


def draw(seed):
    rng = random.Random(seed)
    change, aim, disturbance = KINDS[seed % len(KINDS)]
    may_have_four = change in ("restart", "drain", "roll")
    replicas = 4 if change == "scale-in" or disturbance == "eviction" or (may_have_four and rng.random() < 0.3) else 3
    spec = draw_spec(rng, replicas, needs_large_reserve=change in ("replace", "scale-in") and aim != "ample")
    scenario = Scenario(seed, change, aim, disturbance, spec, spec, data_gib=data_for(rng, spec, aim), full_share=rng.uniform(0.3, 0.85))
    if change == "scale-in":
        # With a zone for each store, every remaining store receives data.
        scenario.zones = rng.choice([3, 4]) if aim == "ample" else 4
        scenario.desired = dataclasses.replace(spec, replicas=3)
    elif change == "restart":
        scenario.desired = dataclasses.replace(spec, revision=1)
    elif change not in ("drain", "roll"):
        {"reserve": draw_reserve, "limit": draw_limit, "grow": draw_growth, "replace": draw_replacement}[change](rng, scenario)
    # PD would empty a full store within seconds if its zone had another one.
    scenario.disturbed = rng.choice([1, 2] if disturbance == "store-full" and replicas == 4 else range(replicas))
    if (change, aim, disturbance) == ("restart", "ample", "store-down"):
        # The rollout starts with the last pod, and gets no further if that one is down. The other row of this kind allows that.
        scenario.disturbed = rng.randrange(replicas - 1)
    # The aim "disturbed" drains the disturbed store itself.
    scenario.drained = rng.choice([one for one in range(replicas) if (one == scenario.disturbed) == (aim == "disturbed")])
    return scenario

# SPDX-License-Identifier: BSD-2-Clause
"""Results of a release that were wrong and have been corrected. Each entry is a pattern for a line of run.py, and the reason."""

CORRECTED = {
    **{f"*-{release}: plan fdb-upgrade * fails its check: 1 of 26 steps *step 15 (sync-pod-config *":
       "That release waited a reconcile for the cluster file of unified-image pods, which the operator does not."
       for release in ("5d5f29b4", "81da0b17")},
    "*-5d5f29b4: hscan file://saved-answers *: lost: output of *":
        "On KVM, hscan wrote a node memory that counted the guests twice.",
    "*-99d9cd7a: htidb plan * --json: lost: code .checks[[]].result = passed":
        "That release passed the completion check without the inputs that can show a block.",
    **{f"*-{release}: hfdb plan * {edit} --json: lost: code .checks[[]].result = passed":
       "Those releases passed the fault tolerance and the free space without knowing whether the new pods can be scheduled."
       for release, edit in (("99d9cd7a", "storageServersPerPod=2"), ("99d9cd7a", "processCounts.storage=5"), ("99d9cd7a", "version=7.3.70"),
                             ("92a1ade0", "--goal data=4"))},
    "*-99d9cd7a: hfdb plan *knob_x=1* --json: lost: code .checks[[]].result = not_checked":
        "That release did not know that fdbserver ignores an unknown knob. The check now fails.",
    **{f"*-a4a716e5: {line}": "That release passed a roll during a pending restart of all pods, which its own status called unhealthy."
       for line in ("hplan check --current stored/saved-pool stored/pool.json --json: lost: exit status 0",
                    'plan pool * fails its check: All 44 steps are valid. The verdict is now "not safe"; *')},
    **{f"*: htidb drain --current stored/saved-tidb --node worker-1 --json: lost: {fact}":
       "Those releases failed a check for a pod that only waits for its drained node. Only a failed check has an origin."
       for fact in ("code .checks[[]].result = failed", "key .checks[[]].origin: string")},
    **{f"*-{release}: htidb plan * --goal hosts=2 --json: lost: code .warnings[[]].code = W-GOAL-PLACEMENT":
       "Those releases warned without trying other placements. The edit now reaches the goal with each plausible one."
       for release in ("92a1ade0", "a2836a8e")},
    **{f"*-a4a716e5: hbal -t two-tiers.data --minimize=cost --json: lost: code {fact}":
       "That release saw nothing to do although a volume group was 87 % full on one node and empty on another."
       for fact in (".notes[[]].code = SMALL_GAIN", ".result = no_change")},
    **{f"*-294e5894: hbal -t two-tiers.data --minimize=cost --json: lost: {fact}":
       "That release also moved instances, with a disk on vg-hdd, only to even out their counts. The plan no longer has those steps."
       for fact in ("code .steps[[]].action = replace_secondary", "key .steps[[]].*.rack2-b.dc.example.*",
                    "key .steps[[]].ganeti.storage_units.drbd8/vg-hdd: number")},
    "*-294e5894: names in the source: lost: REPAIRS_ONLY":
        "That release gave up all balancing if it would undo a repair. The note MINIMIZED now names the goal that comes first.",
}

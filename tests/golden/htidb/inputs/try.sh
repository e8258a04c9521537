# try TITLE ARGUMENTS...: the title, and the outline of the plan.
try() {
  echo "# $1"
  htidb plan "${@:2}" --now 2026-03-01T12:00:00Z --json | jq -r '
    "result: \(.result)",
    (.route // empty | "  route: \(.text)"),
    (.blocked[] | "  \(.code) \(.subject.name)", (.remedies[]? | "    fix: \(.text)")),
    (.warnings[] | select(.code | IN("W-CLAIM-LEFT", "N-REBALANCE", "N-PARALLEL") | not) | "  \(.code) \(.subject.name): \(.text)"),
    (.assumptions[] | select(.code | IN("A-OPERATOR-VERSION", "A-CONFIG-MAPPING")) | "  \(.code): \(.text)"),
    (reduce .steps[] as $step ([]; if .[-1][0] == $step.action then .[-1] += [$step.subject.name] else . + [[$step.action, $step.subject.name]] end)
      | .[] | "  " + join(" "))'
}

# extend FILE LINES...: prints FILE and further lines, which continue its spec or add a status.
extend() { cat "$1"; printf '%s\n' "${@:2}"; }

# SPDX-License-Identifier: BSD-2-Clause
# report/pool.cpp joins the files of this directory into one script, so they share their variables.

# The three operations on a set of nodes: check, prepare and restore. They run the commands of a live plan, and know no database.

# list_nodes [OPTION...]: sets $present and $ready.
list_nodes() {
  # kubectl prints an empty list when it fails.
  present=$(kubectl get nodes "$@" -o json) || return 1
  present=$(say "$present" | jq -enr 'input.items | (., map(select(any(.status.conditions[]?;
    .type == "Ready" and .status == "True")))) | map(.metadata.name) | join(" ") + ":"') || return 1
  ready=$(say "$present" | sed -n '2s/:$//p') present=${present%%:*}
}
must_list_nodes() { retry list_nodes "$@" || stop 1 "Failed to list the nodes."; }
# An autoscaler may remove a node at any time, most likely one that is cordoned or empty.
on_node() { "$@" || { list_nodes && ! has "$present" "$node"; }; }
is_pod_down() { ! kubectl -n "$1" get pod "$2" -o json | jq -en 'input | any(.status.conditions[]?; .type == "Ready" and .status == "True")' >/dev/null; } 2>/dev/null
is_empty() {
  kubectl get node "$1" -o json | jq -en 'input | .spec.unschedulable' >/dev/null &&
    pods=$(kubectl get pods -A "--field-selector=spec.nodeName=$1" -o json) && say "$pods" |
    jq -en 'input | all(.items[]; any(.metadata.ownerReferences[]?; .kind == "DaemonSet" or .kind == "Node"))' >/dev/null
}

nodes_of_wave() { jq -r 'first(.steps[] | select(.action == "drain-node")) | [.subject, .targets[]? | .name] | join(" ")'; }
# perform STAGE: turns the steps of the unfinished wave into calls of the functions here.
perform() {
  lines=$(jq -r --arg stage "$1" --arg undone "$(kept undone)" '
    .objects.database as $databases | first(.steps[] | select(.action == "drain-node").n) as $drain
    | .steps[] | select(.phase == 1) | . as $step |
    def names: [$step | .subject, .targets[]? | .name];
    def title: select(.action | IN("wait", "maintain-node") | not) | @sh "say \("  \(.action) \(names | join(" "))")";
    # A command that runs in a pod is repeated in other pods if it fails and the guard agrees.
    def anywhere($guard): . as $text | (capture("-n (?<space>[a-z0-9-]+) exec (?<pod>[a-z0-9.-]+) -c ")
      | [$databases[$step.subject.group // ""].clients[]? as $pod | $text | "{ \(gsub(" exec \\S+ -c "; @sh " exec \($pod) -c ")); }"] as $others
      | "{ \($text); } || { \($guard) \(.space) \(.pod) && { \($others + ["false"] | join(" || ")); }; }") // $text;
    def waits: .done_when[]? | @sh "await \(.text) \(.command | anywhere("is_pod_down"))";
    def commands: .commands // [] | to_entries[] | .value + {id: "\($step.n).\(.key)", name: names[.key]}
      | select(.id | IN($undone | splits("\n")) | not);
    def lines($guard): [(.text | anywhere($guard)), (.skip_if // "" | anywhere("is_pod_down"))];
    if $stage == "verify" then select(.n < $drain and .action == "wait").done_when[]? | @sh "verify \(.text) \(.command)"
    elif .n < $drain then select($stage == "prepare") | title,
      if .action == "cordon-node" then @sh "cordon \(names)" else (commands | @sh "run \(lines("is_pod_down")) \(.text)"), waits end
    elif .n == $drain then select($stage == "drain") | title, @sh "drain \([commands | .name, .text])"
    elif $stage == "restore" then title, (commands | @sh "run \(lines("is_pod_down")) \(.text)", (select($step.action != "wait") | "note_undone \(.id)")), waits
    elif .action == "wait" then empty
    elif $stage == "undo" then commands | @sh "undo \(.id) \($step.action) \(.name) \(lines("true"))"
    else select($stage == "list") | commands | @sh "warn \("  \($step.action) \(.name): \(.text)")" end' "$state/wave.json")
  eval "$lines"
}

# Plans the nodes in $chosen that still exist, and sets $found to what the reviewed plan did not have.
has_no_objection() {
  found='the nodes cannot be listed'
  list_nodes || return 1
  set --
  for node in $chosen; do ! has "$present" "$node" || set -- "$@" "--node=$node"; done
  rm -f "$state/live.json"
  [ $# -gt 0 ] || return 0
  if kubectl ballast roll -A "$@" ${allow_unsafe:+"$allow_unsafe"} ${node_minutes:+"--node-minutes=$node_minutes"} --json >"$state/live.json" 2>"$state/errors" </dev/null || [ $? -eq 3 ]; then
    found=$({ kept live.json; kept wave.json; } | jq -rn --argjson reviewed "$reviewed" --arg split "$split" --argjson prepared "$prepared" \
      --arg unsafe "$allow_unsafe" 'input | .objects.database as $databases | [
      (select($prepared) | input as $wave
        | ($databases | to_entries[] | select(.value.loss_at_once > "" and ($unsafe == "" or $wave.objects.database[.key].loss_at_once == ""))
            | "\(.key): \(.value.loss_at_once)"),
          (.objects | .node as $nodes | .pod | to_entries[] | select($nodes[.value.node] and (.key | IN($wave.pods[]) | not))
            | "\(.key) has started on \(.value.node) since the first check")),
      (.objects.identity // {} | to_entries[] | select(($reviewed.identities[.key] // .value.id) != .value.id)
        | "\(.key) has the ID \(.value.id) instead of \($reviewed.identities[.key]), so it is not the one of the reviewed plan"),
      (select($prepared | not).blocked[] | .cause // .text),
      ($reviewed.databases - ($databases | keys) | .[] + " was not found"),
      (.objects.finding | to_entries[] | select(.key | IN($reviewed.findings[]) | not).value
        | select(.database == "" or $databases[.database].is_affected or (.database | IN($reviewed.databases[])))
        | select(.is_failure or ($prepared | not)) | [.database, .text] - [""] | join(": ")),
      (select(.totals.phases > 1 and $split != "yes" and ($prepared | not))
        | [(.notes[] | select(.code == "N-SEVERAL-WAVES").text), if $split == "no" then "--split divides the wave" else "name fewer nodes" end] | join("; "))
      ] | unique[]') || found='the live plan cannot be read'
  else
    found="the live cluster cannot be checked: $(kept errors)"
  fi
  [ -n "$found" ] || return 0
  [ -z "$retries" ] || [ "$found" = "$found_before" ] || say "  checking again, because $(say "$found" | head -n 1)"
  found_before=$found
  return 1
}
# check NODES IS_PREPARED. A plan objects to the preparation itself, so only new dangers and the outage itself count after it.
check() {
  chosen=$1 prepared=$2 found_before=''
  retry has_no_objection || stop 3 "$rejection:
$found"
}
# verify CONDITION TEST: what the preparation only waits for must hold already.
verify() { holds "$2" || stop 3 "$rejection: it is not confirmed that $1."; }

# The wave is recorded before its first change, so that it can be undone after any interruption.
begin_wave() {
  say "$present" | jq -cR --slurpfile plan "$state/live.json" '{present: .} + ($plan[0] | {
    objects: (.objects | {database, identity, deadline}),
    pods: [.objects | .node as $nodes | .pod | to_entries[] | select($nodes[.value.node]).key],
    steps: [.steps[] | select(.phase == 1) | {n, phase, action, subject, targets, commands, done_when}]})' >"$state/next.json"
  mv "$state/next.json" "$state/wave.json"
  wave_nodes=$(nodes_of_wave <"$state/wave.json")
}
cordon() {
  for node in "$@"; do retry on_node kubectl cordon "$node" || stop 1 "Failed to cordon $node."; done
}
# relabel LABEL=VALUE|LABEL- NODES
relabel() {
  for node in $2; do retry on_node kubectl label node "$node" "$1" --overwrite >/dev/null 2>&1 || return 1; done
}
# The last check follows the label and the cordon. So of two rolls without a common lock, at least one sees the other.
prepare() {
  rm -f "$state/undone"
  save
  relabel "$label=true" "$wave_nodes" || stop 1 "Failed: kubectl label node $node $label=true"
  perform prepare
  check "$wave_nodes" true
  save
}

watch_deadlines() {
  down_since=${1:-$(date +%s)}
  deadlines=$(jq -r '[.objects.deadline[]?] | sort_by(.seconds)[] | "\(.seconds) \(.text)"' "$state/wave.json")
}
drain() {
  watch_deadlines ''
  has_failed=no is_checked=yes
  retry drain_once "$@" || stop 1 "Failed to drain $wave_nodes."
  say "$down_since" >"$state/drained"
}
run_commands() {
  save
  must_list_nodes
  upgrades_since=$(date +%s) started='' failures=''
  for node in $wave_nodes; do
    if [ -e "$state/done/$node" ] || ! has "$present" "$node"; then continue; fi
    retry is_empty "$node" || stop 1 "It is not confirmed that $node is cordoned and empty."
    say "  running your command for $node"
    rm -f "$state/ended/$node"
    started="$started $node"
    eval "upgrade \"\$node\" $maintain"
  done
  write_record "$holder" 2>/dev/null || :
  await_upgrades
  say $$ >"$state/pid"
  for node in $started; do
    [ -e "$state/done/$node" ] || failures="$failures${failures:+, }$node (status $(kept "ended/$node" | grep . || say unknown))"
  done
  [ -z "$failures" ] || stop 1 "Your command failed for $failures."
  rm "$state/drained"
}

# Each node that the command has removed needs a new one in the pool. Sets $newcomers and $spare, their surplus.
has_replacements() {
  newcomers='' spare=0
  list_nodes || return 1
  for node in $wave_nodes; do
    if has "$present" "$node"; then
      has "$ready" "$node" || return 1
    elif [ -e "$state/done/$node" ]; then
      spare=$((spare - 1))
    fi
  done
  [ "$spare" -lt 0 ] && [ "$awaits_replacement" = yes ] || return 0
  former=$(jq -r '.present // ""' "$state/wave.json")
  list_nodes ${selector:+"--selector=$selector"} || return 1
  for node in $present; do
    ! has "${former:-$planned}" "$node" || continue
    has "$ready" "$node" || return 1
    newcomers="$newcomers $node" spare=$((spare + 1))
  done
  [ "$spare" -ge 0 ]
}
await_replacements() {
  until has_replacements; do
    await "the pool has a Ready node for each of $wave_nodes" has_replacements 'If none is to come, add --no-replacement.'
  done
  # With a surplus, nobody knows which nodes are the replacements, so all are reported as new.
  [ -n "$newcomers" ] && [ "$spare" -eq 0 ] || return 0
  say "  replaced by$newcomers"
  for node in $newcomers; do : >"$state/done/$node"; done
}
note_undone() { say "$1" >>"$state/undone"; }
end_wave() { rm -f "$state/drained" "$state/wave.json" "$state/undone"; }
restore() {
  save
  perform restore
  deadlines=''
  await_replacements
  relabel "$label-" "$wave_nodes" || stop 1 "Failed: kubectl label node $node $label-"
  end_wave
}

# undo ID ACTION NAME COMMAND SKIP_IF
undo() {
  if [ "$2" = uncordon-node ] && has "$present" "$3" && ! has "$ready" "$3" &&
    ! kubectl get node "$3" -o json | jq -en 'input | .spec.unschedulable | not' >/dev/null; then
    warn "  $3 is not Ready, so it stays cordoned. Repair, delete or uncordon it."
    absent="$absent $3"
  elif say "  $2 $3" && attempt "$4" "$5"; then
    note_undone "$1"
  else
    warn "  Failed: $2 $3"
    has_failed=yes
  fi
}
# Restores what it can at once. The label stays where `kubectl ballast status` still has something to report.
undo_wave() {
  rm -f "$state/drained"
  must_list_nodes
  has_failed=no absent=''
  perform undo
  for one in $wave_nodes; do
    [ "$has_failed" = yes ] || has "$absent" "$one" || relabel "$label-" "$one" || has_failed=yes
  done
  [ "$has_failed" = yes ] || wave_nodes=${absent# }
  [ -z "$wave_nodes" ] || stop 1 "Not everything could be undone."
  end_wave
}
list_leftovers() {
  [ -e "$state/wave.json" ] || { warn "This run has left no node cordoned and no database prepared."; return; }
  warn "These steps of the wave remain to be undone${context:+, in the context $context}:"
  perform list
  warn "  remove the label: kubectl label node $wave_nodes $label-"
  [ "$operation" != abort ] ||
    warn "If these steps are no longer needed, remove the label, delete $state, and run: kubectl -n kube-system delete configmap ballast-roll"
}

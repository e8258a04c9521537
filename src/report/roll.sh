# SPDX-License-Identifier: BSD-2-Clause

usage() {
  cat <<END
usage: sh $0 [OPTION...] COMMAND [ARG...]
Checks each wave against the live cluster, prepares the databases, drains the nodes, and runs
COMMAND ARG... NODE for all nodes of the wave at once. COMMAND must return only when the node is back.
  --resume            continue the run that $0.state records
  --abort             end that run instead: uncordon its last wave and revert the preparation
  --split             divide a wave whose nodes can no longer go down together, instead of stopping
  --timeout SECONDS   the limit of each wait (default 3600)
  --interval SECONDS  the time between two polls (default 10)
Exit status: 0 done, 1 a command failed, 2 wrong usage, 3 not safe, 4 a wait timed out.
END
}
say() { printf '%s\n' "$*"; }
wrong_usage() { say "$0: $1" >&2; usage >&2; exit 2; }

state=$0.state resume=no split=no context='' jobs='' timeout=${BALLAST_TIMEOUT:-3600} interval=${BALLAST_INTERVAL:-10}
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --resume) resume=yes ;;
    --abort) resume=abort ;;
    --split) split=yes ;;
    --timeout=*) timeout=${1#*=} ;;
    --interval=*) interval=${1#*=} ;;
    --timeout | --interval) [ $# -gt 1 ] || wrong_usage "$1 needs a value"; eval "${1#--}=\$2"; shift ;;
    --) shift; break ;;
    -*) wrong_usage "$1: unknown option" ;;
    *) break ;;
  esac
  shift
done
for number in "$timeout" "$interval"; do
  case $number in '' | *[!0-9]* | ??????????*) wrong_usage "'$number': expected a whole number of seconds" ;; esac
done
[ "$resume" != abort ] || set -- false
[ $# -gt 0 ] || wrong_usage "the command for each node is missing"
for tool in kubectl-ballast jq "$1"; do
  command -v "$tool" >/dev/null || { say "$0: $tool was not found" >&2; exit 1; }
done
maintain=''
for word in "$@"; do maintain="$maintain $(printf %s "$word" | jq -Rrs @sh)"; done

if [ "$resume" = no ]; then
  [ ! -e "$state" ] || wrong_usage "$state records an unfinished run; add --resume or --abort"
  mkdir "$state" "$state/done"
  # A change of the current context must not redirect a run that has begun.
  kubectl config current-context >"$state/context" 2>/dev/null || :
elif [ ! -d "$state/done" ]; then
  wrong_usage "there is no run to resume, because $state does not exist"
fi
for job in $(cat "$state/pid" 2>/dev/null); do
  if kill -0 "$job" 2>/dev/null && ! ps -o stat= -p "$job" 2>/dev/null | grep -q Z; then
    say "$0: process $job of this run has not ended; if it is another process, delete $state/pid" >&2
    exit 1
  fi
done
say $$ >"$state/pid"
context=$(cat "$state/context")

# stop STATUS REASON. A node must not be left in the middle of its upgrade, so running commands may finish.
stop() {
  say "$2" >&2
  trap - HUP INT TERM
  [ -z "$jobs" ] || say "Waiting for the commands that are still running." >&2
  wait
  rm -f "$state/pid"
  [ ! -e "$state/wave.json" ] || say "The wave of $(wave_nodes) is unfinished, so nodes may be cordoned and databases prepared." >&2
  again="--resume --timeout $timeout --interval $interval$([ "$split" = no ] || say " --split")$maintain"
  [ "$resume" != abort ] || again=--abort
  say "Stopped. To continue: sh $0 $again" >&2
  exit "$1"
}
trap 'stop 129 "Interrupted."' HUP
trap 'stop 130 "Interrupted."' INT
trap 'stop 143 "Interrupted."' TERM

# run COMMAND SKIP_IF. A database rejects commands for a moment after its leader has changed.
run() {
  for try in 1 2 3 4 5 6; do
    [ "$try" -eq 1 ] || sleep "$interval"
    if [ -n "$2" ] && (eval "$2") >/dev/null 2>&1 </dev/null || (eval "$1") </dev/null; then return 0; fi
  done
  stop 1 "Failed: $1"
}
# together COMMAND...: runs them at the same time.
together() {
  rm -f "$state/failed"
  for one in "$@"; do
    { (eval "$one") </dev/null || say "Failed with status $?: ${one#maintain_node }" >>"$state/failed"; } &
    jobs="$jobs $!"
    say $! >>"$state/pid"
  done
  for job in $jobs; do wait "$job" || say "A command was killed." >>"$state/failed"; done
  jobs=''
  say $$ >"$state/pid"
  [ ! -e "$state/failed" ] || stop 1 "$(cat "$state/failed")"
}
# await CONDITION TEST
await() {
  since=$(date +%s) is_first=yes
  until errors=$( (eval "$2") 2>&1 >/dev/null </dev/null); do
    [ "$is_first" = no ] || say "    waiting until $1"
    is_first=no
    [ $(($(date +%s) - since)) -lt "$timeout" ] || stop 4 "Timed out after $timeout s, waiting until $1. See kubectl ballast status -A. $errors"
    sleep "$interval"
  done
}

wave_nodes() { jq -r 'first(.steps[] | select(.action == "drain-node")) | [.subject, .targets[]? | .name] | join(" ")' "$state/wave.json"; }
# perform before|after: the steps of the live plan's first wave, on either side of the user's command.
perform() {
  lines=$(jq -r --arg part "$1" --arg timeout "$timeout" '
    first(.steps[] | select(.action == "maintain-node").n) as $middle
    | .steps[] | select(.phase == 1 and (.n < $middle) == ($part == "before"))
    | (select(.n != $middle and .action != "wait") | @sh "say \("  \(.action) " + ([.subject, .targets[]? | .name] | join(" ")))"),
      if .action == "drain-node" then "recheck", @sh "together \([.commands[].text + " --timeout=\($timeout)s"])"
      else .commands[]? | @sh "run \(.text) \(.skip_if // "")" end,
      (.done_when[]? | @sh "await \(.text) \(.command)")' "$state/wave.json")
  eval "$lines"
}
# The user's program may have the name of one of these functions.
maintain_node() { eval "command $maintain \"\$1\"" && : >"$state/done/$1"; }
end_wave() {
  if [ -e "$state/drained" ]; then
    set --
    for node in $(wave_nodes); do
      [ -e "$state/done/$node" ] || { say "  running your command for $node"; set -- "$@" "maintain_node $node"; }
    done
    together "$@"
    rm "$state/drained"
  fi
  perform after
  rm "$state/wave.json"
}

# objections --node=NAME...: plans these nodes on the live cluster, and prints what the reviewed plan did not have.
objections() {
  kubectl ballast roll -A "$@" $allow_unsafe --json >"$state/live.json" 2>"$state/errors" </dev/null || [ $? -eq 3 ] ||
    { say "the live cluster cannot be checked: $(cat "$state/errors")"; return; }
  jq -rn --argjson reviewed "$reviewed" --arg split "$split" --argjson prepared "$prepared" 'input | .objects.database as $databases | [
    (select($prepared | not).blocked[] | .cause // .text),
    ($reviewed.databases - ($databases | keys) | .[] + " was not found"),
    (.objects.finding | to_entries[] | select(.key | IN($reviewed.findings[]) | not).value
      | select(.database == "" or $databases[.database].is_affected or (.database | IN($reviewed.databases[])))
      | select(.is_failure or ($prepared | not)) | [.database, .text] - [""] | join(": ")),
    (select(.totals.phases > 1 and $split == "no" and ($prepared | not)) | [(.notes[] | select(.code == "N-SEVERAL-WAVES").text), "--split divides the wave"] | join("; "))
    ] | unique[]' "$state/live.json" || say "the live plan cannot be read"
}
# The operators and Kubernetes take a moment to notice that the last wave has ended.
check() {
  for try in 1 2 3 4 5 6; do
    found=$(objections "$@")
    [ -n "$found" ] || return 0
    [ "$try" -gt 1 ] || say "  checking again, because $(say "$found" | head -n 1)"
    [ "$try" -eq 6 ] || sleep "$interval"
  done
  stop 3 "Wave $number is no longer safe, and its nodes were not drained:
$found"
}
# The preparation can take long. A plan now objects to the preparation itself, so only failures count.
recheck() {
  prepared=true
  check $left
}
# wave NUMBER NODE...
wave() {
  number=$1
  shift
  while :; do
    left=''
    for node in "$@"; do [ -e "$state/done/$node" ] || left="$left --node=$node"; done
    [ -n "$left" ] || return 0
    say "wave $number of $waves: $*"
    prepared=false
    check $left
    mv "$state/live.json" "$state/wave.json"
    perform before
    : >"$state/drained"
    end_wave
  done
}

# The last check is outdated by now. So an interrupted wave goes on only if its nodes are still empty. Otherwise, it is
# undone, checked and started again.
is_empty() {
  found=$(kubectl get node "$1" --ignore-not-found -o name) || stop 1 "Failed to read node $1."
  [ -n "$found" ] || return 0
  kubectl get node "$1" -o json | jq -en 'input | .spec.unschedulable' >/dev/null &&
    kubectl get pods -A "--field-selector=spec.nodeName=$1" -o json |
    jq -en 'input | all(.items[]; any(.metadata.ownerReferences[]?; .kind == "DaemonSet" or .kind == "Node"))' >/dev/null
}
if [ -e "$state/wave.json" ]; then
  [ "$resume" != abort ] || rm -f "$state/drained"
  say "finishing the interrupted wave: $(wave_nodes)"
  for node in $(wave_nodes); do
    [ -e "$state/done/$node" ] || is_empty "$node" || rm -f "$state/drained"
  done
  end_wave
fi
[ "$resume" != abort ] || { rm -r "$state"; say "The run has ended."; exit 0; }

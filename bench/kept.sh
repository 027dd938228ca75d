#!/usr/bin/env bash
# A full node against an empty one, again and again, on the directories that growth.sh left (KEEP=1): for changes of settings,
# without filling two million messages each time. The empty node has taken some ten thousand messages: its write
# buffers are used, its tables few.
#   bench/kept.sh DIR     DIR is that of growth.sh: DIR/new/n1 is full, DIR/new-beside/n1 empty
# Settings, from the environment:
#   BINARIES   binaries to compare, in turn (default: the one just built)
#   ROUNDS     how often each workload is measured on each (3)
#   MESSAGES   messages of one measurement (8000)
#   BENCH, BASE_OFFSET (ports)
set -euo pipefail
cd "$(dirname "$0")/.."
dir=$(realpath "$1")
rounds=${ROUNDS:-3} messages=${MESSAGES:-8000} offset=${BASE_OFFSET:-13200}
if [ -z "${BINARIES:-}" ] || [ -z "${BENCH:-}" ]; then
  cargo build --release --locked -p node -p bench
  target=$(cargo metadata --no-deps --format-version 1 | python3 -c 'import json, sys; print(json.load(sys.stdin)["target_directory"])')
  BINARIES=${BINARIES:-$target/release/mailnode} BENCH=${BENCH:-$target/release/bench}
fi
pid='' results=$(mktemp)
finish() {
  [ -z "$pid" ] || kill "$pid" 2>/dev/null || true
  rm -f "$results"
}
trap finish EXIT
pause() { read -rt "$1" <> <(:) || true; }

start() { # binary, data directory
  "$1" --data "$2" --name n1 --bind 127.0.0.1 --port-offset "$offset" --domain bench.test \
    --dns 127.0.0.1:9 --relay 127.0.0.1:9 >>"$2.log" 2>&1 &
  pid=$!
  until "$1" --data "$2" status >/dev/null 2>&1; do
    kill -0 "$pid" || exit 1
    pause 0.1
  done
}

measure() { # binary, full or empty
  local at=$dir/new/n1 workload
  if [ "$2" = empty ]; then at=$dir/new-beside/n1; fi
  start "$1" "$at"
  local server=(--smtp "127.0.0.1:$((offset + 25))" --imap "127.0.0.1:$((offset + 143))" --pid "$pid")
  "$BENCH" "${server[@]}" smtp --messages 3000 --reuse >/dev/null
  for workload in "smtp --messages $messages --reuse" "smtp --messages $messages" "append --messages $messages --warm 1000"; do
    # shellcheck disable=SC2086
    echo "$1 $2 $("$BENCH" "${server[@]}" $workload)" >>"$results"
  done
  kill "$pid"
  wait "$pid" || true
  pid=''
}

for ((round = 1; round <= rounds; round++)); do
  for binary in $BINARIES; do
    order=(full empty)
    if ((round % 2 == 0)); then order=(empty full); fi
    for state in "${order[@]}"; do measure "$binary" "$state"; done
  done
done
python3 - "$results" <<'P'
import collections, json, statistics, sys
rows = collections.defaultdict(list)
for line in open(sys.argv[1]):
    binary, state, figures = line.split(" ", 2)
    figures = json.loads(figures)
    rate = figures.get("accepted_per_s") or figures["appended_per_s"]
    rows[binary, figures["workload"], state].append((rate, figures["server_cpu_ms_per_message"]))
print("| binary | workload | full, per s | empty | ratio | CPU ms, full | empty | ratio |\n|---|---|---|---|---|---|---|---|")
for binary, workload in dict.fromkeys(key[:2] for key in rows):
    middle = {state: [statistics.median(column) for column in zip(*rows[binary, workload, state])] for state in ("full", "empty")}
    (rate, cpu), (rate_empty, cpu_empty) = middle["full"], middle["empty"]
    print(f"| {binary} | {workload} | {rate:,.0f} | {rate_empty:,.0f} | {rate / rate_empty:.2f} "
          f"| {cpu:.3f} | {cpu_empty:.3f} | {cpu / cpu_empty:.2f} |")
P

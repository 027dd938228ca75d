# What relay.sh and checks.sh share. They set dir, messages and offset, and source it.
# shellcheck shell=bash
if [ -z "${MAILNODE:-}" ]; then
  cargo build --release --locked -p node
  MAILNODE=$(cargo metadata --no-deps --format-version 1 | python3 -c 'import json, sys; print(json.load(sys.stdin)["target_directory"])')/release/mailnode
fi

pids=()
finish() {
  [ ${#pids[@]} = 0 ] || kill "${pids[@]}" 2>/dev/null || true
  bench/peer.sh stop "$dir/peer" >/dev/null 2>&1 || true
}
trap finish EXIT
pause() { read -rt "$1" <> <(:) || true; }

# Hundredths of a second that a process and all below it have used, those that ended included.
cpu() {
  cat /proc/[0-9]*/stat 2>/dev/null | sed 's/ (.*) / /' | awk -v root="$1" '
    { parent[$1] = $3; ticks[$1] = $13 + $14 + $15 + $16 }
    END {
      for (pid in parent) {
        for (at = pid; at != root && at in parent; ) at = parent[at]
        if (at == root) sum += ticks[pid]
      }
      print sum
    }'
}

report() { # name, nanoseconds, hundredths of a second of CPU time
  awk -v name="$1" -v n="$messages" -v ns="$2" -v ticks="$3" \
    'BEGIN { printf "%-8s  %7.0f messages/s  %6.2f ms CPU per message\n", name, n / ns * 1e9, ticks * 10 / n }'
}

start_node() { # more flags; sets node to its pid
  "$MAILNODE" --data "$dir/mailnode" --port-offset "$offset" --domain bench.test "$@" >"$dir/mailnode.log" 2>&1 &
  node=$!
  pids+=("$node")
  until "$MAILNODE" --data "$dir/mailnode" status >/dev/null 2>&1; do
    kill -0 $node || { cat "$dir/mailnode.log"; exit 1; }
    pause 0.2
  done
}

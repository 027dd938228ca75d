#!/usr/bin/env bash
# Mail through a host: 20 sessions bring messages of 4 kB, all go on to one sink. mailnode against Debian's Postfix in one run:
# messages per second from the first one in to the last one out, and CPU time per message.
#   bench/relay.sh [DIR]     DIR (default a temporary one) should lie on the disk to measure
# Settings, from the environment:
#   MESSAGES   messages of one measurement (10000)
#   ROUNDS     measurements of each, in turn (3)
#   MAILNODE   the binary (default: the one just built)
# Needs root, and: apt-get install postfix dovecot-imapd dovecot-lmtpd
set -euo pipefail
cd "$(dirname "$0")/.."
dir=${1:-$(mktemp -d)}
messages=${MESSAGES:-10000} rounds=${ROUNDS:-3} offset=20000 sink=12625
mkdir -p "$dir"
. bench/beside_postfix.sh

smtp-sink -c -u nobody "127.0.0.1:$sink" 1000 >"$dir/sink" &
pids+=("$!")

arrived() {
  local count
  count=$(tail -c 200 "$dir/sink" | tr '\r' '\n' | sed -n 's/.*mesg=//p' | tail -1)
  echo "${count:-0}"
}

measure() { # name, port, pid, recipient
  local used began ended wanted
  wanted=$(($(arrived) + messages))
  used=$(cpu "$3") began=$(date +%s%N)
  smtp-source -d -s 20 -l 4096 -m "$messages" -f sender@elsewhere.test -t "$4" "127.0.0.1:$2"
  until [ "$(arrived)" -ge "$wanted" ]; do pause 0.02; done
  ended=$(date +%s%N)
  # What is written behind the last message belongs to it.
  pause 2
  report "$1" $((ended - began)) $(($(cpu "$3") - used))
}

start_node --bind 127.0.0.1 --dns 127.0.0.1:9 --relay "127.0.0.1:$sink"
"$MAILNODE" --data "$dir/mailnode" alias add out@bench.test someone@sink.test >/dev/null
PEER_RELAY="[127.0.0.1]:$sink" bench/peer.sh start "$dir/peer" 1 >"$dir/peer.where" 2>"$dir/peer.log"
read -r smtp_port _ postfix _ <"$dir/peer.where"

for _ in $(seq "$rounds"); do
  measure Postfix "$smtp_port" "$postfix" someone@sink.test
  measure mailnode $((25 + offset)) $node out@bench.test
done

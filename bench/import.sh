#!/usr/bin/env bash
# How fast `mailnode import maildir` copies a Maildir into one mailbox, and how fast it finds that nothing is new.
#   bench/import.sh [DIR]     DIR (default a temporary one) should lie on the disk to measure; MESSAGES, BYTES set sizes, BIN names a folder
#                             with a mailnode that is built already
#   FORMAT=mbox bench/import.sh [DIR]
#                             the same for an mbox file and for a tenth of it, with the command's peak memory. OLD_BIN
#                             names a folder with a mailnode to compare. RUNS=dry only reads the file and stores nothing
set -euo pipefail
cd "$(dirname "$0")/.."
dir=${1:-$(mktemp -d)}
messages=${MESSAGES:-100000} bytes=${BYTES:-4096}
mkdir -p "$dir"

if [ -z "${BIN:-}" ]; then
  cargo build --release --locked -p node
  BIN=$(cargo metadata --no-deps --format-version 1 | python3 -c 'import json, sys; print(json.load(sys.stdin)["target_directory"])')/release
fi
if [ "${FORMAT:-maildir}" = mbox ]; then
  exec python3 bench/import_mbox.py "$dir" "$messages" "$bytes" "${RUNS:-dry first again}" \
    "$BIN/mailnode" ${OLD_BIN:+"$OLD_BIN/mailnode"}
fi
run() { "$BIN/mailnode" --data "$dir/node" "$@"; }

node_pid=
finish() { [ -z "$node_pid" ] || kill "$node_pid" 2>/dev/null || true; }
trap finish EXIT

# Each message differs, and lines end as Dovecot writes them.
python3 - "$dir/Maildir" "$messages" "$bytes" <<'PYTHON'
import os, random, string, sys
root, messages, size = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
for part in ("cur", "new", "tmp"):
    os.makedirs(f"{root}/{part}", exist_ok=True)
text = "".join(random.choices(string.ascii_lowercase, k=size * 64))
for number in range(messages):
    at = number * 7919 % (size * 63)
    head = f"From: a@elsewhere.test\nTo: b@bench.test\nSubject: message {number}\nMessage-ID: <{number}@bench.test>\n\n"
    body = text[at:at + size - len(head)]
    lines = "\n".join(body[begin:begin + 76] for begin in range(0, len(body), 77))
    with open(f"{root}/cur/{1700000000 + number}.M{number}P1.bench:2,S", "w") as file:
        file.write(head + lines + "\n")
PYTHON

"$BIN/mailnode" --data "$dir/node" --bind 127.0.0.1 --ephemeral-ports --domain bench.test \
  --dns 127.0.0.1:9 --relay 127.0.0.1:9 >"$dir/node.log" 2>&1 &
node_pid=$!
until run status >/dev/null 2>&1; do
  kill -0 $node_pid || { cat "$dir/node.log"; exit 1; }
  read -rt 0.2 <> <(:) || true
done
run account add u0@bench.test --generate >/dev/null

for round in first again; do
  cpu() { awk '{ print ($14 + $15) * 10 }' "/proc/$node_pid/stat"; }
  before=$(cpu) start=$(date +%s%N)
  run import maildir u0@bench.test "$dir/Maildir" --json >"$dir/report.json" 2>"$dir/import.log"
  python3 - "$dir/report.json" "$round" "$((($(date +%s%N) - start) / 1000000))" "$(($(cpu) - before))" "$messages" <<'PYTHON'
import json, sys
report, run, ms, cpu, messages = json.load(open(sys.argv[1])), sys.argv[2], *map(int, sys.argv[3:])
figures = {"workload": "import", "run": run, "copied": report["copied"], "messages_per_s": round(messages * 1000 / ms),
           "node_cpu_ms_per_message": round(cpu / messages, 3)}
print(json.dumps(figures))
PYTHON
done

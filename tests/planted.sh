#!/bin/sh
# shellcheck disable=SC2086  # A fault's options are meant to be split into words.
# Shows that the simulation's checks can speak: builds it with faults that can be planted, then lets each one run over seeds
# until a check speaks, at most SEEDS of them (1000), and nothing planted over CONTROL of them (200), and a fifth as
# many with DAV clients. Prints a table; fails when a fault is not caught, or when something is found without one. The
# seed that last caught a fault is tried first: UPDATE_SEEDS=1 writes those to tests/planted-seeds.txt. Options behind a
# seed there make a fault's rare circumstances common.
set -u
cd "$(dirname "$0")/.." || exit 2
# With another profile for `faults`, cargo keeps it beside the ordinary build. Naming `node` selects the features of
# that one, so that they share the dependencies.
MAILNODE_FAULTS=1 cargo build --release --locked -p node -p sim --bin sim \
    --config profile.release.package.faults.codegen-units=2 || exit 2
sim="${CARGO_TARGET_DIR:-target}/release/sim"
seeds="${SEEDS:-1000}"
control="${CONTROL:-200}"
known=tests/planted-seeds.txt
caught=
failed=0

# violations FAULT: those of the first seed that has any. Replicas whose logs a fault has forked can resend entries for
# many minutes, so a seed that takes more than 20 s of processor time is passed over.
violations() {
    for seed in $(sed -n "s/^$1 \([0-9]*\).*/\1/p" "$known") $(seq 0 $((seeds - 1))); do
        prlimit --cpu=20 "$sim" --seed "$seed" --plant "$1" $options 2>&1 | grep '^seed [0-9]*:' && return
    done
}

{
    "$sim" --seeds "0..$control" &&
        "$sim" --seeds "0..$(((control + 4) / 5))" --dav 100 --masks 100 --reminders 100 --witness 25
} >&2 &
unplanted=$!

echo '| fault | seed that caught it | what spoke |'
echo '|---|---|---|'
for fault in $("$sim" --faults); do
    options=$(sed -n "s/^$fault [0-9]*//p" "$known")
    if ! told=$(violations "$fault"); then
        echo "| $fault | not within $seeds | |"
        caught="$caught$fault 0$options\n"
        failed=1
    else
        seed=$(echo "$told" | sed -n 's/^seed \([0-9]*\):.*/\1/p' | head -n 1)
        spoke=$(echo "$told" | sed -n 's/^seed [0-9]*: \([A-Za-z0-9 ]*\):.*/\1/p' | sort | uniq -c | sort -rn | awk '{ $1 = ""; print substr($0, 2) }' | paste -sd, | sed 's/,/, /g')
        # The control has no options.
        [ -z "$options" ] || "$sim" --seed "$seed" $options > /dev/null || failed=1
        echo "| $fault | $seed$options | $spoke |"
        caught="$caught$fault $seed$options\n"
    fi
done
[ -z "${UPDATE_SEEDS:-}" ] || printf '%b' "$caught" > "$known"
if ! wait "$unplanted"; then
    echo "something is found where nothing is planted" >&2
    failed=1
fi
exit "$failed"

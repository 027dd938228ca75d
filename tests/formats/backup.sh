#!/usr/bin/env bash
# Makes backup-VERSION.tar.xz, a backup with its key, which every later release must restore.
#   tests/formats/backup.sh BINARY VERSION
set -euo pipefail
binary=$(realpath "$1") archive=$(realpath "$(dirname "$0")")/backup-$2.tar.xz
work=$(mktemp -d)
cd "$work"
"$binary" --ephemeral-ports --bind 127.0.0.1 --name mail --hostname mail.example.org --dns 127.0.0.1:9 \
  --relay 127.0.0.1:9 > log 2>&1 &
node=$!
trap 'kill $node; wait; rm -rf "$work"' EXIT
until "$binary" status > /dev/null 2>&1; do sleep 0.2; done

add() {
  printf 'From bob@example.net Thu Jan  1 00:00:00 2026\nSubject: %s\n\n%s\n\n' "$1" "$1" > INBOX
  "$binary" import mbox ann@example.org INBOX
}
echo "three of a kind" | "$binary" account add ann@example.org --password-stdin
add "in the snapshot"
"$binary" backup set target | sed -n 's/^key: //p' > key
"$binary" backup now
add "in the log"
"$binary" backup now
tar --owner=0 --group=0 -cJf "$archive" key target

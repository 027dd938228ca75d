#!/usr/bin/env bash
# Runs the browser tests: those of clusters one file at a time, then the others three at a time.
# With MAILNODE_FULL=1 only the files that have long cases. A file of only long ones has the line that is in `long`.
set -euo pipefail
cd "$(dirname "$0")/.."

long="// long: .ci/full browser"
clusters=() others=()
for file in browser/*.test.mjs; do
  if [ "${MAILNODE_FULL-}" = 1 ]; then
    grep -qE "IS_FULL|\bLONG\b|/operator\.mjs|^$long" "$file" || continue
  elif grep -qx "$long" "$file"; then
    continue
  fi
  if [[ $file = browser/cluster* ]]; then clusters+=("$file"); else others+=("$file"); fi
done
node --test --test-reporter=spec --test-concurrency=1 "${clusters[@]}"
node --test --test-reporter=spec --test-concurrency=3 "${others[@]}"

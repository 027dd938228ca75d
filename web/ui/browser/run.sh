#!/usr/bin/env bash
# Runs the browser tests: those of clusters one file at a time, then the others three at a time.
# With MAILNODE_FULL=1 only the files that have long cases.
set -euo pipefail
cd "$(dirname "$0")/.."

clusters=() others=()
for file in browser/*.test.mjs; do
  [ "${MAILNODE_FULL-}" != 1 ] || grep -qE 'IS_FULL|/operator\.mjs' "$file" || continue
  if [[ $file = browser/cluster* ]]; then clusters+=("$file"); else others+=("$file"); fi
done
node --test --test-reporter=spec --test-concurrency=1 "${clusters[@]}"
node --test --test-reporter=spec --test-concurrency=3 "${others[@]}"

#!/bin/sh
# Writes the workspace without its code into a new directory. Building that compiles only the dependencies, so Docker
# can cache them until a manifest changes.
#   docker/skeleton.sh DIRECTORY
set -eu
skeleton=$(realpath "${1:?a directory that does not exist}")
mkdir "$skeleton"
cd "$(dirname "$0")/.."

# stub FILE CONTENT
stub() {
  [ -f "$1" ] || return 0
  mkdir -p "$skeleton/${1%/*}"
  echo "$2" > "$skeleton/$1"
}

for manifest in */Cargo.toml */*/Cargo.toml; do
  crate=${manifest%/*}
  cp --parents "$manifest" "$skeleton"
  stub "$crate/src/lib.rs" ''
  # Cargo rejects a manifest that names a missing target, even one that it does not build.
  for program in "$crate/src/main.rs" "$crate"/benches/*.rs "$crate/tests/main.rs"; do stub "$program" 'fn main() {}'; done
done
cp --recursive --parents Cargo.toml Cargo.lock .cargo "$skeleton"

#!/usr/bin/env bash
# Builds the node of an earlier commit, once for a target directory, and prints the binary's path.
#   tests/build-release.sh COMMIT
set -euo pipefail
cd "$(dirname "$0")/.."
commit=$(git rev-parse --verify "${1:?a commit of tests/releases.txt}^{commit}")
target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
binary=$target/releases/$commit/mailnode

if [ ! -x "$binary" ]; then
  source=$(mktemp -d)
  trap 'rm -rf "$source"' EXIT
  git archive "$commit" | tar -x --touch -C "$source"
  # Only RocksDB is optimised, and as in today's build, whose objects are used again (.cargo/c++).
  CXX=$PWD/.cargo/c++ cargo build --locked --manifest-path "$source/Cargo.toml" --target-dir "$target" --package node \
    --config profile.earlier.inherits=\"dev\" --config profile.earlier.debug=false \
    --config profile.earlier.debug-assertions=false --config profile.earlier.overflow-checks=false \
    --config profile.earlier.package.librocksdb-sys.opt-level=2 --config profile.earlier.package.argon2.opt-level=3 \
    --profile earlier >&2
  install -D "$target/earlier/mailnode" "$binary"
fi
echo "$binary"

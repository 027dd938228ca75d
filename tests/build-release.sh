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
  # Cargo goes by times. Our crates must be compiled; the stub that openraft depends on need not be.
  git archive "$commit" | tar -x -C "$source"
  find "$source" -type f ! -path '*/no-histogram/*' -exec touch {} +
  # With today's release profile, the dependencies that both commits have in common are compiled once.
  sed -i '/^\[profile/,$d' "$source/Cargo.toml"
  sed -n '/^\[profile.release/,$p' Cargo.toml >> "$source/Cargo.toml"
  # Our crates get a profile that no other build has, or cargo would take them for today's if the version is the same.
  CXX=${CXX:-$PWD/.cargo/c++} cargo build --release --locked --manifest-path "$source/Cargo.toml" --target-dir "$target" \
    --config profile.release.codegen-units=8 --package node >&2
  # Moved, so that nobody takes it for today's binary. The next build links that one again.
  mkdir -p "${binary%/*}"
  mv "$target/release/mailnode" "$binary"
fi
echo "$binary"

#!/usr/bin/env bash
# Cargo must accept the skeleton from which the Dockerfile builds the dependencies. Needs no Docker engine.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
"$(dirname "$0")/../../docker/skeleton.sh" "$folder/skeleton"
# This crate has no dependencies, but building it validates every manifest.
cargo check --quiet --locked --manifest-path "$folder/skeleton/Cargo.toml" --target-dir "$folder/target" --package faults

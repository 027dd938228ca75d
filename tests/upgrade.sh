#!/usr/bin/env bash
# A rolling upgrade under load, from the previous release, on nodes of this machine.
#   tests/upgrade.sh OLD [NEW]     binaries; without NEW the one that is built from this source
set -euo pipefail
export MAILNODE_OLD_BINARY=$(realpath "${1:?the binary of the previous release}")
if [ -n "${2:-}" ]; then export MAILNODE_BINARY=$(realpath "$2"); fi
cd "$(dirname "$0")/.."
for test in three_nodes::upgraded::nodes_get_a_new_release_one_by_one_while_clients_work \
  trace::upgraded::nodes_of_two_releases_answer_each_other \
  three_nodes::four_are_upgraded::every_node_serves_every_account_in_each_mix_of_releases; do
  cargo test --locked --workspace --test processes -- --ignored --exact "$test"
done

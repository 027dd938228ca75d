#!/usr/bin/env bash
# A rolling upgrade under load, from an earlier release to another one, on nodes of this machine.
#   tests/upgrade.sh OLD [NEW]     binaries; without NEW the one that is built from this source
set -euo pipefail
export MAILNODE_OLD_BINARY=$(realpath "${1:?the binary of the earlier release}")
if [ -n "${2:-}" ]; then export MAILNODE_BINARY=$(realpath "$2"); fi
# The first release, the only one without `quota`, rejects the metrics listener in the tests' configuration files.
if ! "$MAILNODE_OLD_BINARY" quota --help >/dev/null 2>&1; then
  wrapper=$(mktemp)
  trap 'rm -f "$wrapper"' EXIT
  cat >"$wrapper" <<WRAPPER
#!/bin/sh
for word; do case \$word in *.toml) sed -i '/^metrics = /d' "\$word" ;; esac; done
exec "$MAILNODE_OLD_BINARY" "\$@"
WRAPPER
  chmod +x "$wrapper"
  MAILNODE_OLD_BINARY=$wrapper
fi
cd "$(dirname "$0")/.."
cargo test --locked --workspace --test processes -- --ignored --exact \
  three_nodes::upgraded::nodes_get_a_new_release_one_by_one_while_clients_work
if "$MAILNODE_OLD_BINARY" trace --help >/dev/null 2>&1; then
  cargo test --locked --workspace --test processes -- --ignored --exact \
    trace::upgraded::nodes_of_two_releases_answer_each_other
  # Every release with `trace` also has POP3 and JMAP.
  cargo test --locked --workspace --test processes -- --ignored --exact \
    three_nodes::four_are_upgraded::every_node_serves_every_account_in_each_mix_of_releases
fi

#!/usr/bin/env bash
# Installs the last commit as the README says, by `cargo install --git`. Outside the checkout, the installed binary must
# serve the webmail page and take mail.
#   tests/install.sh                  compiles our crates; dependencies come from $CARGO_TARGET_DIR if they are there
#   CXX=c++ tests/install.sh          also compiles RocksDB as that command does for users (much longer)
#   tests/install.sh --keep FILE      also copies the binary there if it passes
#   tests/install.sh --binary FILE    checks a built binary only
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
# Seconds a node may take to be ready, on a machine that also compiles.
START_SECONDS_MAX=180
user=ann@example.org
node=

step() { printf '\n== %s\n' "$*"; }
fail() { printf '\nFAILED: %s\n' "$*" >&2; exit 1; }

clean_up() {
  local code=$?
  if [ -n "$node" ] && kill "$node" 2>/dev/null; then wait "$node" || true; fi
  if ((code != 0)) && [ -f "$folder/node.log" ]; then tail -n 50 "$folder/node.log" >&2; fi
  rm -rf "$folder"
  exit "$code"
}

# Cargo assumes that its checkouts never change, so it would reuse our crates as any other commit has left them.
clean_our_crates() {
  local packages
  packages=$(cargo tree --locked --manifest-path "$root/Cargo.toml" --workspace --depth 0)
  awk '/^[a-z]/ { print "--package=" $1 }' <<<"$packages" | xargs cargo clean --release --manifest-path "$root/Cargo.toml"
}

install_from_git() {
  clean_our_crates
  git -C "$root" diff --quiet HEAD || echo "Changes that are not committed are not installed."
  # `cargo install` does not read .cargo/config.toml. With another CXX than that file's, cargo would compile RocksDB again.
  CXX=${CXX:-$root/.cargo/c++} CARGO_TARGET_DIR=$(realpath -m "${CARGO_TARGET_DIR:-$root/target}") \
    env -u MAILNODE_PAGE_DIST -C "$folder" cargo install --locked --git "file://$root" node --root "$folder" \
    --message-format json-render-diagnostics >"$folder/artifacts"
  git -C "$root" diff --quiet HEAD || clean_our_crates
  grep -q '"name":"mailnode".*"fresh":false' "$folder/artifacts" || fail "cargo installed a binary of an earlier build"
}

port() {
  python3 -c 'import json, sys
print(*[each["address"].split(":")[1] for each in json.load(sys.stdin)["listeners"] if each["name"] == sys.argv[1]])' \
    "$1" <mailnode-data/listeners.json
}
mail() { python3 "$root/tests/docker/mail.py" "$1" "$2" 127.0.0.1 "$(port "$3")" "$user" "${@:4}"; }

folder=$(mktemp -d)
trap clean_up EXIT
trap 'exit 130' INT TERM
# Cargo moves the binary out of the target directory.
keep=
[ "${1-}" != --keep ] || keep=$(realpath -m "${2:?where to keep the binary}")
case ${1-} in
  --binary) install -D -m 0755 "${2:?the binary}" "$folder/bin/mailnode" ;;
  '' | --keep) step "cargo install --locked --git file://$root node"; install_from_git ;;
  *) printf 'usage: %s [--keep FILE | --binary FILE]\n' "$0" >&2; exit 2 ;;
esac

step "first start, in an empty directory"
mkdir "$folder/home"
cd "$folder/home"
PATH=$folder/bin:$PATH
unset "${!MAILNODE_@}"
mailnode --ephemeral-ports --bind 127.0.0.1 --domain example.org --dns 127.0.0.1:9 --relay 127.0.0.1:9 >"$folder/node.log" 2>&1 &
node=$!
end=$((SECONDS + START_SECONDS_MAX))
until [[ $(mailnode status --json 2>/dev/null) =~ \"available\":\ *true ]]; do
  kill -0 "$node" 2>/dev/null || fail "the node has exited"
  ((SECONDS < end)) || fail "the node is not ready after $START_SECONDS_MAX s"
  sleep 0.2
done

step "it serves the page"
mail page implicit https || fail "the binary does not serve the webmail page"

step "it takes mail"
MAIL_PASSWORD=$(python3 -c 'import secrets; print(secrets.token_hex(16))')
export MAIL_PASSWORD
printf '%s\n' "$MAIL_PASSWORD" | mailnode account add "$user" --password-stdin
digest=$(mail send starttls submission first 1000)
mail read implicit imaps | grep "^1 first $digest\$" || fail "the message did not come back as it was sent"

[ -z "$keep" ] || install -D "$folder/bin/mailnode" "$keep"

step "passed: installed from outside"

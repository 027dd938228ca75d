#!/usr/bin/env bash
# Runs schemathesis against the API of a new node: no crash, and every response as the description says.
#   tests/schemathesis/run.sh BINARY [OPTION...]     options are those of `schemathesis run`
# Generated values become host names and paths. So both programs run as nobody, in namespaces that have only loopback,
# a read-only /usr and a file system in memory. Needs root, and exits 77 without.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
tools=$HOME/.cache/mailnode-tools/schemathesis

if [ "$1" = --in-namespaces ]; then
  mount -t tmpfs -o size=3g tmpfs "$2"
  cd "$2"
  mkdir usr proc dev tools
  mkdir -m 1777 tmp
  mount --bind -o ro /usr usr
  mount --bind -o ro "$tools" tools
  mount -t proc proc proc
  ln -s usr/{bin,lib,lib64} .
  for device in dev/{null,urandom}; do
    touch "$device"
    mount --bind "/$device" "$device"
  done
  install "$3" mailnode
  install "$here"/{confined.sh,schemathesis.toml} .
  ip link set lo up
  exec chroot --userspec 65534:65534 --groups '' . env -i PATH=/usr/bin HOME=/tmp LANG=C.UTF-8 /confined.sh "${@:4}"
fi

if ! unshare --net --mount true 2>/dev/null; then
  echo "schemathesis: needs root and network namespaces" >&2
  exit 77
fi
if ! cmp -s "$here/requirements.txt" "$tools/pins"; then
  /usr/bin/python3 -m venv --clear "$tools"
  "$tools/bin/pip" install --quiet --disable-pip-version-check --no-deps --requirement "$here/requirements.txt"
  cp "$here/requirements.txt" "$tools/pins"
fi
root=$(mktemp -d)
trap 'rmdir "$root"' EXIT
unshare --net --mount --pid --kill-child "$here/run.sh" --in-namespaces "$root" "$(realpath -e "$1")" "${@:2}"

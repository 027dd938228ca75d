# To be sourced in place of library.sh: a container with systemd, on which a node is installed. The script sets $folder,
# whose `packages` the container sees.
# shellcheck shell=bash source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/library.sh"

name=mailnode-package-$$
user=ann@example.net
folder=
release=bookworm
extra=

clean_up() {
  local code=$?
  trap - EXIT
  if ((code != 0 && code != SKIPPED)); then inside journalctl --no-pager --lines 50 --unit mailnode >&2 || true; fi
  docker rm --force --volumes "$name" >/dev/null 2>&1 || true
  rm -rf "$folder"
  stop_engine
  exit "$code"
}

inside() { docker exec --interactive --env DEBIAN_FRONTEND=noninteractive "$name" "$@"; }
apt() { inside apt-get -qq -o Dpkg::Options::=--force-unsafe-io "$@" >"$folder/apt" 2>&1 || fail "apt-get $*: $(<"$folder/apt")"; }
port() { docker port "$name" "$1/tcp" | sed -n '1s/.*://p'; }
mail() {
  local verb=$1 tls=$2 inner=$3
  shift 3
  python3 "$here/mail.py" "$verb" "$tls" 127.0.0.1 "$(port "$inner")" "$user" "$@"
}
takes_mail() { [[ $(inside mailnode status --json) =~ \"available\":\ *true ]]; }

# Debian $release with systemd running and with the further Debian package $extra, and with /packages.
start_debian() {
  local image=mailnode-debian-systemd:$release${extra:+-$extra}
  need_base_image "$release"
  docker build --quiet --file "$here/Dockerfile.systemd" --build-arg "RELEASE=$release" --build-arg "PACKAGES=$extra" \
    --tag "$image" "$here" >/dev/null
  docker run --detach --name "$name" --hostname mail.example.net --env container=docker --cgroupns private \
    --cap-add SYS_ADMIN --security-opt seccomp=unconfined --security-opt apparmor=unconfined \
    --tmpfs /run --tmpfs /run/lock --tmpfs /tmp --volume "$folder/packages:/packages:ro" \
    --publish 127.0.0.1::587 --publish 127.0.0.1::993 --publish 127.0.0.1::443 "$image" >/dev/null
  wait_until 60 "systemd runs" inside systemctl is-system-running
  # Not in the settings file, which the purge removes.
  printf '[Service]\nEnvironment=MAILNODE_DNS=127.0.0.1:9 MAILNODE_RELAY=127.0.0.1:9\n' |
    inside install -D -m 0644 /dev/stdin /etc/systemd/system/mailnode.service.d/loopback.conf
}

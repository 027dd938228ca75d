#!/usr/bin/env bash
# mailnode takes the place of Postfix and Dovecot on a Debian host without a network, by the very commands of
# docs/guide/switching-from-postfix.md. Debian's programs then send mail through it. postfix/steps.sh has the steps.
# Says so and exits 77 where no Docker engine can be reached.
#   postfix.sh                                builds the packages (long the first time)
#   postfix.sh --binary FILE                  packs a built binary
#   KEEP=NAME postfix.sh --binary FILE STEP…  only these steps, in the container NAME, which is made if missing and kept
#   KEEP=NAME postfix.sh STEP…                more steps in it; with --binary and the step `upgrade`, on another binary
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/library.sh"

name=${KEEP:-mailnode-postfix-$$}
steps=(host beside switch roundcube programs stopped commands mailman pipes fail2ban back)

clean_up() {
  local code=$?
  trap - EXIT
  if ((code != 0)); then docker exec "$name" journalctl --no-pager --lines 60 >&2 || true; fi
  [ -n "${KEEP-}" ] || docker rm --force --volumes "$name" >/dev/null 2>&1 || true
  stop_engine
  exit "$code"
}

start_host() {
  step "the image (5 minutes the first time)"
  need_base_image
  docker build --quiet --file "$here/Dockerfile.systemd" --tag mailnode-debian-systemd "$here" >/dev/null
  docker build --quiet --file "$here/Dockerfile.postfix" --tag mailnode-debian-postfix "$here" >/dev/null
  docker run --detach --name "$name" --hostname localhost.localdomain --network none --env container=docker \
    --cgroupns private --cap-add SYS_ADMIN --cap-add NET_ADMIN \
    --security-opt seccomp=unconfined --security-opt apparmor=unconfined --tmpfs /run --tmpfs /run/lock --tmpfs /tmp \
    --volume "$here/postfix:/test:ro" --volume "$root/docs/guide:/guide:ro" mailnode-debian-postfix >/dev/null
  wait_until 120 "systemd runs" docker exec "$name" systemctl is-active multi-user.target
}

copy_packages() {
  local package file
  step "the packages"
  package=$("$root/packaging/deb" "$@")
  docker exec "$name" sh -c 'rm -rf /packages && mkdir /packages'
  for file in "${package%/*}"/*.deb; do docker cp "$file" "$name:/packages/"; done
}

binary=()
if [ "${1-}" = --binary ]; then binary=("$1" "$2") && shift 2; fi
(($# == 0)) || steps=("$@")

need_engine
trap clean_up EXIT
trap 'exit 130' INT TERM
docker container inspect "$name" >/dev/null 2>&1 || start_host
if ((${#binary[@]} || $# == 0)); then copy_packages "${binary[@]}"; fi
for each in "${steps[@]}"; do
  step "$each"
  docker exec "$name" bash /test/steps.sh "$each"
done
step "passed: ${steps[*]}"

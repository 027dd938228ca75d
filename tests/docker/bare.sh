#!/usr/bin/env bash
# The README's test command on a bare Debian 12 with only the README's packages, as an ordinary user without a network.
# The tests are compiled on this machine: the container gets its Rust toolchain, crates, checkout and target directory,
# and no other program. Says so and exits 77 where no Docker engine can be reached.
#   bare.sh [ARGUMENT...]    arguments of `cargo test`, such as a filter
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/library.sh"
cd "$root"

name=mailnode-bare-$$
image=mailnode-debian-bare
cargo_home=${CARGO_HOME:-$HOME/.cargo}
export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-$root/target}

clean_up() {
  local code=$?
  trap - EXIT
  docker rm --force --volumes "$name" >/dev/null 2>&1 || true
  stop_engine
  exit "$code"
}

# The command may be wrapped over lines.
packages=$(tr '\n' ' ' < README.md | grep -o 'apt-get install [a-z0-9+. -]*' | sed -n '1s/apt-get install //p') ||
  fail "the README names no packages"
grep -q '^cargo test --workspace\( *#.*\)\?$' README.md || fail "the README has another test command"

need_engine
trap clean_up EXIT
trap 'exit 130' INT TERM

user_id=$(id -u)
as_user=()
options=(--user "$user_id:$(id -g)")
if ((user_id == 0)); then
  # Cargo writes to root's target directory. In this user namespace, an ordinary user owns root's files.
  user_id=1000
  as_user=(unshare --map-user "$user_id" --map-group "$user_id")
  options+=(--security-opt seccomp=unconfined --security-opt apparmor=unconfined)
fi

step "Debian with $packages"
need_base_image
docker build --quiet --build-arg "PACKAGES=$packages" --build-arg "USER_ID=$user_id" --tag "$image" - \
  < "$here/Dockerfile.bare" >/dev/null

step "compiling on this machine"
cargo test --locked --workspace --no-run --quiet

# Cargo compiles again if one of these paths or variables differs.
toolchain=$(rustc --print sysroot)
[[ $toolchain != @(/usr|/usr/local) ]] || fail "Rust must have a folder of its own, as with rustup"
for path in "$root" "$toolchain" "$cargo_home/registry" "$cargo_home/config.toml" "${CXX-}"; do
  [[ $path != /* || ! -e $path ]] || options+=(--volume "$path:$path:ro")
done
for variable in CXX RUSTFLAGS RUSTC_WORKSPACE_WRAPPER CARGO_INCREMENTAL CARGO_TARGET_DIR "${!CARGO_PROFILE_@}"; do
  options+=(--env "$variable")
done

step "cargo test --workspace $*"
docker run --init --name "$name" "${options[@]}" --workdir "$root" --volume "$CARGO_TARGET_DIR:$CARGO_TARGET_DIR" \
  --network none --hostname bare --add-host bare:127.0.1.1 --sysctl net.ipv4.ip_unprivileged_port_start=1024 \
  --sysctl net.ipv6.conf.all.disable_ipv6=0 \
  --tmpfs /home/tester --env HOME=/home/tester --env USER=tester --env "PATH=$toolchain/bin:/usr/bin:/bin" \
  --tmpfs "$cargo_home" --env "CARGO_HOME=$cargo_home" --env CARGO_NET_OFFLINE=true \
  "$image" "${as_user[@]}" cargo test --workspace --no-fail-fast "$@" || fail "the tests on a bare Debian"

step "passed: the README's tests on a bare Debian"

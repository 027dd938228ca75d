#!/usr/bin/env bash
# Tries what packaging/release has left in target/artefacts, each file in a clean container without a compiler.
# Says so and exits 77 where no Docker engine can be reached.
#   artefacts.sh [--old FILE] [PART…]     parts: lint deb rpm tarball image glibc upgrades
# `upgrades` starts from the last release of tests/releases.txt, whose binary it builds unless --old names it.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/host.sh"

parts=(lint deb rpm tarball image glibc upgrades)
old=
if [ "${1-}" = --old ]; then old=$(realpath -e "$2") && shift 2; fi
for part; do [[ " ${parts[*]} " = *" $part "* ]] || fail "unknown part $part; there are: ${parts[*]}"; done
(($# == 0)) || parts=("$@")
artefacts=$(realpath -e "${CARGO_TARGET_DIR:-$root/target}/artefacts")
MAIL_PASSWORD=$(python3 -c 'import secrets; print(secrets.token_hex(16))')
export MAIL_PASSWORD

shell() { inside sh -ec "$1"; }
wait_for_node() { wait_until "$START_SECONDS_MAX" "the node takes mail" takes_mail; }
has_mail() { [[ $(mail read implicit 993) = *" $1 "* ]]; }
service() { inside systemctl show --property "$1" --value mailnode; }

# expect_restart COMMAND…
expect_restart() {
  local before
  before=$(service MainPID)
  "$@"
  [ "$(service MainPID)" != "$before" ] || fail "the old binary still runs"
}

# Each kind has install_, upgrade_ and remove_, with the commands of docs/guide/install.md.
install_deb() { apt install /packages/mailnode.deb /packages/mta.deb; }
upgrade_deb() { apt install --reinstall /packages/mailnode.deb /packages/mta.deb; }
remove_deb() { apt purge mailnode mailnode-mta; }

# Debian's rpm knows no installed packages, and its PAM has other names than Fedora's.
install_rpm() {
  apt install ca-certificates
  shell 'cat /etc/pam.d/common-auth /etc/pam.d/common-account > /etc/pam.d/password-auth'
  inside rpm --install --nodeps /packages/mailnode.rpm
}
upgrade_rpm() { inside rpm --reinstall --nodeps /packages/mailnode.rpm; }
remove_rpm() { inside rpm --erase --nodeps mailnode; }

unpack() { inside tar -xf /packages/mailnode.tar.xz -C /usr/local --strip-components 1 --no-overwrite-dir; }
install_tarball() {
  apt install ca-certificates
  unpack
  shell 'id mailnode 2>/dev/null || useradd --system --user-group --home-dir /var/lib/mailnode --no-create-home mailnode
    install -d -o mailnode -g mailnode -m 0700 /var/lib/mailnode
    install -d -o mailnode -g mailnode -m 3733 /var/spool/mailnode
    systemctl daemon-reload
    ln -s /usr/local/bin/mailnode /usr/sbin/sendmail
    printf "%s required pam_unix.so\n" auth account > /etc/pam.d/mailnode'
}
upgrade_tarball() {
  unpack
  shell 'systemctl daemon-reload && systemctl restart mailnode'
}
remove_tarball() {
  inside systemctl disable --now mailnode mailnode-pam.socket
  shell 'tar -tf /packages/mailnode.tar.xz | sed -n "s,^[^/]*\(/.*[^/]\)$,/usr/local\1,p" | xargs rm
    find /usr/sbin /usr/bin -lname /usr/local/bin/mailnode -delete'
}

# new_host KIND
new_host() {
  docker rm --force --volumes "$name" >/dev/null 2>&1 || true
  case $1 in
    rpm) extra=rpm prefix=/usr ;;
    tarball) extra=xz-utils prefix=/usr/local ;;
    *) extra='' prefix=/usr ;;
  esac
  start_debian
  shell '! command -v cc && ! command -v c++' || fail "the container has a compiler"
}

# Sets $inbox.
set_up_and_send() {
  local digest
  inside mailnode setup --hostname mx.example.net --account "$user" --password-stdin --no-acme --no-wait \
    <<<"$MAIL_PASSWORD"
  wait_for_node
  digest=$(mail send starttls 587 first 1000)
  wait_until 60 "the message arrives" has_mail first
  inbox=$(mail read implicit 993)
  grep " first $digest\$" <<<"$inbox" || fail "the message did not come back as it was sent: $inbox"
}

expect_same_mail() {
  wait_for_node
  [[ $(service ExecStart) = *"path=$prefix/bin/mailnode "* ]] || fail "the service starts another binary"
  [ "$(mail read implicit 993)" = "$inbox" ] || fail "other mail than before"
  mail page implicit 443 || fail "the webmail page is not served"
}

# life_cycle KIND
life_cycle() {
  local file
  step "$1 on $release: install, set up, send, read"
  new_host "$1"
  "install_$1"
  inside systemctl is-active mailnode && fail "the installation has started a node"
  for file in man/man1/mailnode-account-add.1 bash-completion/completions/mailnode doc/mailnode/README.md \
    mailnode/licenses/THIRD-PARTY.txt mailnode/components.cdx.json; do
    shell "ls $prefix/share/$file*"
  done
  set_up_and_send
  expect_same_mail

  step "$1 on $release: a system user logs in by PAM, and calls sendmail"
  inside useradd sam
  inside chpasswd <<<"sam:$MAIL_PASSWORD"
  inside systemctl enable --now mailnode-pam.socket
  inside mailnode auth add pam --domain example.net
  user=sam@example.net mail send starttls 587 system 1000
  printf 'Subject: spooled\n\ntext\n' | inside runuser -u sam -- /usr/sbin/sendmail "$user"
  wait_until 60 "the spooled message arrives" has_mail spooled
  inbox=$(mail read implicit 993)

  step "$1 on $release: upgrade"
  expect_restart "upgrade_$1"
  expect_same_mail
  inside test -x /usr/sbin/sendmail || fail "the upgrade has removed sendmail"

  step "$1 on $release: remove, and install again"
  "remove_$1"
  docker top "$name" | grep -w mailnode && fail "the node still runs"
  inside test ! -e "$prefix/bin/mailnode" -a ! -L /usr/sbin/sendmail || fail "the binary or sendmail is left"
  "install_$1"
  inside systemctl enable --now mailnode
  expect_same_mail
}

# Sets $image.
load_image() { image=$(docker load --input "$artefacts"/*.image.tar.gz | sed -n 's/^Loaded image: //p'); }

part_lint() {
  local python=$HOME/.cache/mailnode-tools/cyclonedx id
  step "checksums, symbols, the list of components, lintian and rpmlint"
  (cd "$artefacts" && sha256sum --check --strict ./*.sha256)
  tar -xOf "$folder/packages/mailnode.tar.xz" --wildcards '*/bin/mailnode' > "$folder/mailnode"
  id=$(readelf --notes "$folder/mailnode" | grep -oP 'Build ID: \K\w+')
  tar -tf "$artefacts"/*.symbols.tar.xz "debug/.build-id/${id:0:2}/${id:2}.debug"
  if ! cmp -s "$here/requirements.txt" "$python/pins"; then
    python3 -m venv --clear "$python"
    "$python/bin/pip" install --quiet --disable-pip-version-check --no-deps --requirement "$here/requirements.txt"
    cp "$here/requirements.txt" "$python/pins"
  fi
  "$python/bin/python" -B "$here/components.py" "$artefacts"/*.cdx.json
  lintian --allow-root --fail-on error "$artefacts"/*.deb
  rpmlint --config "$root/packaging/rpm/rpmlint.toml" "$artefacts"/*.rpm
}

# Debian 11 has a dpkg without zstd, and the oldest glibc and PAM that can be installed from Debian's mirrors.
part_deb() { for release in bullseye bookworm; do life_cycle deb; done; }

part_tarball() { release=bullseye life_cycle tarball; }

part_rpm() {
  life_cycle rpm
  step "rpm: another mail server keeps sendmail until the alternative is set, and gets it back"
  remove_rpm
  inside update-alternatives --install /usr/sbin/sendmail mta /usr/bin/true 10
  install_rpm
  [ "$(inside readlink -f /usr/sbin/sendmail)" = /usr/bin/true ] || fail "the installation has taken sendmail"
  inside update-alternatives --set mta /usr/sbin/sendmail.mailnode
  upgrade_rpm
  [ "$(inside readlink -f /usr/bin/mailq)" = /usr/bin/mailnode ] || fail "the upgrade has lost the choice"
  remove_rpm
  [ "$(inside readlink -f /usr/sbin/sendmail)" = /usr/bin/true ] || fail "the removal has not given sendmail back"
}

part_image() {
  load_image
  docker run --rm --entrypoint ls "$image" /usr/local/share/mailnode/licenses/THIRD-PARTY.txt
  "$here/single.sh" --image "$image"
}

part_glibc() {
  local sysroot
  sysroot=$("$root/packaging/portable" env | grep -m 1 -oP -- '--sysroot=\K\S+')
  mkdir "$folder/glibc"
  cp -L "$sysroot"/lib64/*.so.* "$sysroot/../lib/libgcc_s.so.1" "$folder/glibc"
  cp "$sysroot"/lib64/ld-2.*.so "$folder/glibc/loader"
  step "$("$folder/glibc/loader" "$folder/glibc/libc.so.6" | sed -n 1p)"
  load_image
  docker build --quiet --file "$here/Dockerfile.glibc" --build-arg "IMAGE=$image" --tag mailnode-glibc "$folder/glibc"
  "$here/single.sh" --image mailnode-glibc
  docker rmi mailnode-glibc >/dev/null
}

part_upgrades() {
  local commit kind package
  commit=$(sed 's/ *#.*//; /^$/d' "$root/tests/releases.txt" | tail -n 1)
  step "the package of $commit, by its own script"
  [ -n "$old" ] || old=$("$root/tests/build-release.sh" "$commit")
  git clone --quiet --shared --no-checkout "$root" "$folder/old"
  git -C "$folder/old" checkout --quiet "$commit"
  package=$(CARGO_TARGET_DIR=$folder/old/target "$folder/old/packaging/deb" --binary "$old")
  cp "$package" "$folder/packages/old.deb"
  dpkg --compare-versions "$(dpkg-deb --field "$package" Version)" lt \
    "$(dpkg-deb --field "$folder/packages/mailnode.deb" Version)" || fail "the old package has the higher version"

  for kind in deb rpm tarball; do
    step "from that package and its data to the $kind"
    new_host "$kind"
    apt install /packages/old.deb
    set_up_and_send
    if [ "$kind" = deb ]; then
      expect_restart install_deb
    else
      apt purge mailnode
      "install_$kind"
      inside systemctl enable --now mailnode
    fi
    expect_same_mail
    mail send starttls 587 second 1000
    wait_until 60 "a new message arrives" has_mail second
  done

  step "from an image of $commit and its volume to the image"
  load_image
  image_of_binary "$old" mailnode-old
  FIRST_IMAGE=mailnode-old "$here/single.sh" --image "$image"
  docker rmi mailnode-old >/dev/null
}

need_engine
folder=$(mktemp -d)
trap clean_up EXIT
trap 'exit 130' INT TERM
mkdir "$folder/packages"
cp "$artefacts"/mailnode_*.deb "$folder/packages/mailnode.deb"
cp "$artefacts"/mailnode-mta_*.deb "$folder/packages/mta.deb"
cp "$artefacts"/*.rpm "$folder/packages/mailnode.rpm"
cp "$artefacts"/*"-$(uname -m).tar.xz" "$folder/packages/mailnode.tar.xz"

for part in "${parts[@]}"; do "part_$part"; done
step "passed: ${parts[*]}"

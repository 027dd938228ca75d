#!/usr/bin/env bash
# Accepting with all checks on: 20 sessions of a foreign host bring signed messages of 4 kB. mailnode against Debian's Postfix with
# opendkim, opendmarc and policyd-spf in one run. Fails unless both find SPF, DKIM and DMARC passed for every message.
#   bench/checks.sh [DIR]    MESSAGES (3000), ROUNDS and MAILNODE as in relay.sh
# Needs root, and: apt-get install postfix dovecot-{imapd,lmtpd,pop3d} opendkim python3-dkim opendmarc postfix-policyd-spf-python dnsmasq-base
set -euo pipefail
# Only hosts with a public address are checked. In a network namespace with nothing but loopback, no packet leaves the machine.
[ -n "${IS_ISOLATED:-}" ] || IS_ISOLATED=yes exec unshare --net --mount "$0" "$@"
cd "$(dirname "$0")/.."
dir=${1:-$(mktemp -d)}
messages=${MESSAGES:-3000} rounds=${ROUNDS:-3} offset=20000 host=11.0.0.1
mkdir -p "$dir"
chmod 755 "$dir"
. bench/beside_postfix.sh

ip link set lo up
ip address add $host/32 dev lo
echo 'nameserver 127.0.0.1' >"$dir/resolv.conf"
mount --bind "$dir/resolv.conf" /etc/resolv.conf
openssl genrsa -out "$dir/key" 2048 2>/dev/null
key=$(openssl rsa -in "$dir/key" -pubout -outform der 2>/dev/null | base64 -w0)
dnsmasq --keep-in-foreground --conf-file=/dev/null --pid-file= --no-resolv --no-hosts --local=/#/ --local-ttl=3600 \
  --host-record=mx.sender.example,$host --txt-record="sender.example,v=spf1 ip4:$host -all" --txt-record="mx.sender.example,v=spf1 a -all" \
  --txt-record="_dmarc.sender.example,v=DMARC1; p=reject" --txt-record="one._domainkey.sender.example,v=DKIM1; p=${key:0:200},${key:200}" &
pids+=("$!")
{
  printf 'From: <bob@sender.example>\nTo: <u@bench.test>\nSubject: signed\nDate: %s\nMessage-ID: <1@sender.example>\n\n' "$(date -R)"
  head -c 3400 /usr/share/common-licenses/Apache-2.0 && echo
} | dkimsign one sender.example "$dir/key" | tr -d '\r' >"$dir/message"

start_node --bind $host --dns 127.0.0.1:53 --relay 127.0.0.1:9 --junk-score 5 --require-reverse-dns
for n in $(seq 0 19); do "$MAILNODE" --data "$dir/mailnode" account add "u$n@bench.test" --generate >/dev/null; done

printf 'Mode v\nSocket inet:8891@127.0.0.1\nNameservers 127.0.0.1\n' >"$dir/opendkim.conf"
printf 'Socket inet:8893@127.0.0.1\nAuthservID bench.test\n' >"$dir/opendmarc.conf"
opendkim -f -x "$dir/opendkim.conf" &
filters=("$!")
opendmarc -f -c "$dir/opendmarc.conf" &
filters+=("$!")
pids+=("${filters[@]}")
bench/peer.sh start "$dir/peer" 20 >"$dir/peer.where" 2>"$dir/peer.log"
read -r _ _ postfix _ <"$dir/peer.where"
postconf -c "$dir/peer/postfix" -M "$host:25/inet=$host:25 inet n - n - 200 smtpd" \
  'spf/unix=spf unix - n n - 0 spawn user=nobody argv=/usr/bin/policyd-spf'
postconf -c "$dir/peer/postfix" smtpd_milters=inet:127.0.0.1:8891,inet:127.0.0.1:8893 smtpd_peername_lookup=yes in_flow_delay=0 \
  'smtpd_recipient_restrictions=reject_unknown_client_hostname, check_policy_service unix:private/spf'
postfix -c "$dir/peer/postfix" reload 2>/dev/null
pause 1

cpu_of_all() { for pid; do cpu "$pid"; done | awk '{ sum += $1 } END { print sum }'; }

measure() { # name, port, pids
  local used began ended sources=()
  used=$(cpu_of_all "${@:3}") began=$(date +%s%N)
  for n in $(seq 0 19); do
    smtp-source -d -m $((messages / 20)) -F "$dir/message" -M mx.sender.example -f bob@sender.example -t "u$n@bench.test" "$host:$2" &
    sources+=("$!")
  done
  wait "${sources[@]}"
  ended=$(date +%s%N)
  while [ -n "$(find "$dir"/peer/spool/{incoming,active} -type f -print -quit 2>/dev/null)" ]; do pause 0.2; done
  pause 2
  report "$1" $((ended - began)) $(($(cpu_of_all "${@:3}") - used))
}

for _ in $(seq "$rounds"); do
  measure Postfix 25 "$postfix" "${filters[@]}"
  measure mailnode $((25 + offset)) "$node"
done
for mail in "$dir"/{peer,mailnode}/mail; do
  for result in 'spf(=|: )pass' dkim=pass dmarc=pass; do
    count=$(grep -rliE --exclude='dovecot*' "$result" "$mail" | wc -l || true)
    [ "$count" = $((messages / 20 * 20 * rounds)) ] || { echo "$mail: $count messages with $result"; exit 1; }
  done
done

#!/usr/bin/env bash
# Runs one step of ../postfix.sh inside its container. Each step needs `host`, `beside` and `switch` before it.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
. "$(dirname "$0")/host.sh"
. "$(dirname "$0")/senders.sh"
export DEBIAN_FRONTEND=noninteractive PYTHONDONTWRITEBYTECODE=1

domain=localhost.localdomain
# The address of this machine from which mail counts as a stranger's.
outside=192.0.2.1
state=/var/lib/test

fail() { printf '\nFAILED: %s\n' "$*" >&2; exit 1; }

# eventually COMMAND…: until it succeeds. cron needs up to a minute.
eventually() {
  local end=$((SECONDS + 150))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || { "$@" && return; fail "not in time: $*"; }
    sleep 0.3
  done
}

# guide HEADING: runs the `sh` blocks between that heading and the next, with this host's names.
guide() {
  local commands
  commands=$(awk -v heading="$1" '
    /^```/ { is_code = !is_code; is_shell = $0 == "```sh"; next }
    !is_code && sub(/^#+ /, "") { is_wanted = $0 == heading }
    is_shell && is_wanted' /guide/switching-from-postfix.md | sed -E "s/(mail\.)?example\.org/$domain/g")
  [ -n "$commands" ] || fail "the guide has no commands under $1"
  (cd /packages && bash -euxo pipefail -c "$commands")
}

client() { python3 /test/client.py "$@"; }
takes_mail() { mailnode status --json | jq --exit-status 'any(.. | .available?; . == true)'; }
has_empty_queue() { [ "$("$@")" = 'Mail queue is empty' ]; }
# relayed ADDRESS PATTERN: prints the messages that have left for this address and match.
relayed() { grep -rlZFx "X-RcptTo: $1" "$state/relayed/new" | xargs -0r grep -lZ -- "$2" | xargs -0r cat | grep .; }
mailboxes() { for user in ann bob; do client list "$user"; done; }
roundcube_files() { find /etc/roundcube /etc/apache2 -type f -print0 | sort -z | xargs -0 sha256sum; }

# Roundcube logs in, shows an old message, and sends one with this subject.
use_roundcube() {
  python3 /test/roundcube.py ann 'text of first' "bob@$domain, friend@remote.test" "$1"
  eventually client has bob "$1"
}

step_beside() {
  guide '1. Install beside Postfix'
  # With several units, is-active succeeds if one of them runs.
  local unit
  for unit in postfix@- dovecot apache2 mailnode; do systemctl is-active "$unit"; done
  [[ $(dpkg --search /usr/sbin/sendmail) = postfix:* ]] || fail "Postfix has lost its sendmail"
  client send "$outside" stranger@remote.test "ann@$domain" beside
  eventually client has ann beside
  grep -rq '^Subject: beside' /home/ann/Maildir || fail "Postfix no longer delivers the mail"
}

step_switch() {
  mailboxes > "$state/before"
  grep -q 'Flagged' "$state/before" || fail "the old server's flags were not read"
  grep -q 'subscribes to Work.Projects' "$state/before" || fail "the old server's subscriptions were not read"
  guide '2. Switch'
  eventually takes_mail
  mailboxes | diff "$state/before" - || fail "other folders, mail, flags or UIDs than with Dovecot"
  client refuses ann wrong-password
  # Postfix is stopped, so this waits in its maildrop.
  mail -s 'in between' bob <<<text
  guide '3. Take over the queue and sendmail'
  [ "$(readlink -f /usr/sbin/sendmail)" = /usr/bin/mailnode ] || fail "sendmail is not mailnode"
  [ -z "$(find /var/spool/postfix/{maildrop,incoming,active,deferred} -type f)" ] || fail "Postfix still has mail"
  eventually relayed friend@remote.test '^Subject: with Postfix'
  eventually client has bob 'in between'
  client send "$outside" stranger@remote.test "sales@$domain" 'to an alias'
  eventually client has ann 'to an alias'
  eventually client has bob 'to an alias'
  # Postfix had delivered this copy of the queued message.
  eventually has_empty_queue mailnode mailq
  client has bob 'with Postfix'
  guide '4. Keep using system passwords'
  echo 'bob:changed by passwd' | chpasswd
  mailnode auth test "bob@$domain" --password-stdin <<<'changed by passwd'
  echo 'bob:password of bob' | chpasswd
}

step_roundcube() {
  use_roundcube 'with mailnode'
  eventually relayed friend@remote.test '^Subject: with mailnode'
  roundcube_files | diff "$state/roundcube" - || fail "the configuration of Roundcube or Apache has changed"
}

is_banned() { fail2ban-client status mailnode | grep "Banned IP list:.$1\$"; }

step_fail2ban() {
  # Debian's own jail ends fail2ban where there is no auth.log. The action leaves the kernel's packet filter alone.
  printf '[sshd]\nenabled = false\n[mailnode]\nenabled = true\naction = dummy\n' > /etc/fail2ban/jail.d/mailnode.local
  systemctl restart fail2ban
  eventually fail2ban-client status mailnode
  local guess
  for guess in {1..10}; do client refuses 'x" address=192.0.2.99 reason=' "guess$guess" "$outside"; done
  eventually is_banned "$outside"
  systemctl stop fail2ban
}

step_back() {
  eventually has_empty_queue mailnode mailq
  mailboxes > "$state/before"
  guide 'The way back'
  eventually takes_mail
  mail -s 'on the way back' "later@remote.test" <<<text
  guide 'Export and start the old servers'
  eventually client list ann
  mailboxes | diff "$state/before" - || fail "other folders, mail, flags or UIDs than with mailnode"
  use_roundcube 'with Postfix again'
  postqueue -p | grep later@remote.test || fail "Postfix has not taken the mail from between"
}

# For debugging: installs the packages that were copied last.
step_upgrade() {
  dpkg --install /packages/mailnode_*.deb
  eventually takes_mail
}

"step_$1"

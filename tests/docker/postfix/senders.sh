# The steps in which the machine's programs send mail: cron, mail, PHP, git, Mailman 3 and mlmmj.
# shellcheck shell=bash disable=SC2154

as() { runuser -u "$1" -- env --chdir=/tmp "${@:2}"; }
has_spooled() { grep -rqF "$1" /var/spool/mailnode; }

# Each program sends a message with this word in its subject, as an ordinary user.
send_with_programs() {
  as bob mail -s "mailx $1" ann friend@remote.test <<<$'.\nbelow a dot'
  as www-data php -r "exit(mail('ann', 'php $1', \"one\ntwo\r\n\", 'From: shop@$domain', '-fshop@$domain') ? 0 : 1);"
  as bob sh -ec "cd \$(mktemp -d); git init -q; git config user.name Bob; git config user.email bob@$domain
    echo text > file; git add file; git commit -qm 'git $1'; git send-email --quiet --confirm=never --to ann@$domain -1"
  # Removed by its first run. The output goes to root, who is an alias.
  printf 'MAILTO=root\n* * * * * crontab -r; echo cron %s\n' "$1" | as bob crontab -
}

expect_mail_of_programs() {
  eventually client has ann "mailx $1" "from userid $(id -u bob)" "From:.*bob@$domain" 'Message-I[Dd]:' \
    $'\n\\.\r\nbelow a dot'
  eventually relayed friend@remote.test "^Subject: mailx $1"
  eventually client has ann "php $1" "Return-Path: <shop@$domain>" $'one\r\ntwo\r\n'
  eventually client has ann "git $1" '\+text'
  eventually client has ann "echo cron $1" "From:.*root@$domain" 'Date:' $'\ncron '"$1"
}

step_programs() {
  send_with_programs running
  expect_mail_of_programs running
}

step_stopped() {
  systemctl stop mailnode
  send_with_programs stopped
  eventually has_spooled 'echo cron stopped'
  local file
  file=$(grep -rlF 'mailx stopped' /var/spool/mailnode)
  as ann test -f "$file"
  if as ann cat "$file"; then fail "a user reads another's spooled mail"; fi
  if as ann rm -f "$file"; then fail "a user removes another's spooled mail"; fi
  systemctl start mailnode
  expect_mail_of_programs stopped
}

is_queued() { mailq | grep -F "$1"; }

step_commands() {
  eventually has_empty_queue mailq
  mail -s deferred busy@remote.test <<<text
  eventually is_queued busy@remote.test
  eventually is_queued '4.2.1 Busy'
  touch "$state/relayed/idle"
  mailnode queue retry --all
  eventually relayed busy@remote.test '^Subject: deferred'
  eventually has_empty_queue mailq
  rm "$state/relayed/idle"
  echo 'helpdesk: bob' >> /etc/aliases
  newaliases
  client send "$outside" stranger@remote.test "helpdesk@$domain" 'to a new alias'
  eventually client has bob 'to a new alias'
}

mailman() { as list /usr/bin/mailman "$@"; }
is_member() { mailman members "talk@lists.$domain" | grep -F "$1"; }
has_bounced() {
  sqlite3 -readonly /var/lib/mailman3/data/mailman.db 'SELECT email FROM bounceevent' | grep -Fx "$1"
}
listens() { ss -Hltn "sport = $1" | grep .; }

step_mailman() {
  local list=talk@lists.$domain request
  sed -i 's/^incoming: .*/incoming: mailman.mta.null.NullMTA/' /etc/mailman3/mailman.cfg
  # By default it looks for bounces every two minutes.
  printf '[runner.bounces]\nsleep_time: 1s\n' >> /etc/mailman3/mailman.cfg
  mailman create "$list"
  printf '%s\n' "bob@$domain" gone@remote.test | mailman addmembers --no-welcome-msg - "$list"
  systemctl restart mailman3
  eventually listens 8024
  guide 'Mailman 3'

  eventually client send "$outside" member@remote.test "talk-join@lists.$domain" join
  eventually relayed member@remote.test talk-confirm+
  request=$(relayed member@remote.test talk-confirm+ | grep -o "talk-confirm+[0-9a-f]*@lists.$domain" | sed -n 1p)
  client send "$outside" member@remote.test "$request" 'Re: Your confirmation is needed'
  eventually is_member member@remote.test

  client send "$outside" member@remote.test "$list" greetings
  eventually client has bob greetings 'List-Id:' 'From: member@remote.test'
  eventually relayed member@remote.test '^Subject: \[Talk\] greetings'
  eventually has_bounced gone@remote.test

  client is-rejected "$outside" member@remote.test "nothing@lists.$domain"
  client is-rejected "$outside" member@remote.test friend@remote.test
}

# After `mailman`, whose trusted network mlmmj needs too.
step_pipes() {
  local list=/var/spool/mlmmj/news
  mkdir -p "$list"/{incoming,queue/discarded,archive,subconf,unsubconf,bounce,control,moderation,requeue} \
    "$list"/{subscribers.d,digesters.d,nomailsubs.d}
  cp -r /usr/share/mlmmj/text.skel/en "$list/text"
  echo "news@$domain" > "$list/control/listaddress"
  echo "ann@$domain" > "$list/control/owner"
  chown -R list: "$list"
  as list /usr/bin/mlmmj-sub -L "$list" -a "bob@$domain"
  guide Pipes
  eventually client send "$outside" reader@remote.test "news@$domain" 'through a pipe'
  eventually client has bob 'through a pipe' $'\n\\.dot\r\n'
  client send "$outside" reader@remote.test "news+subscribe@$domain" subscribe
  eventually relayed reader@remote.test news+confsub-
}

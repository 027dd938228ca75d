# The step `host`: Postfix, Dovecot with PAM and ~/Maildir, and Roundcube on Apache, as a common guide sets them up.
# shellcheck shell=bash disable=SC2154

configure_postfix() {
  # The image was built under another host name.
  postconf -X mydestination
  postconf "myhostname = $domain" "mydomain = $domain" "myorigin = $domain" 'home_mailbox = Maildir/' \
    'smtpd_sasl_type = dovecot' 'smtpd_sasl_path = private/auth' 'smtpd_sasl_auth_enable = yes' \
    'smtpd_sasl_authenticated_header = yes'
  printf 'root: ann\nsales: ann, bob\n' >> /etc/aliases
  newaliases
}

configure_dovecot() {
  cat > /etc/dovecot/local.conf <<'END'
protocols = imap lmtp
mail_location = maildir:~/Maildir
service auth {
  unix_listener /var/spool/postfix/private/auth {
    mode = 0666
    user = postfix
    group = postfix
  }
}
END
}

configure_roundcube() {
  sed -i "s/'localhost:587'/'localhost:25'/" /etc/roundcube/config.inc.php
  sed -i 's,^# *Alias /roundcube,Alias /roundcube,' /etc/roundcube/apache.conf
  a2enmod -q ssl
  a2ensite -q default-ssl
}

# What stands for the Internet, and for the administrator's answers.
surround() {
  ip address replace "$outside/32" dev lo
  systemd-run --unit internet python3 /test/internet.py "$state/relayed"
  printf '[Service]\nEnvironment=MAILNODE_DNS=127.0.0.1:5353 MAILNODE_RELAY=127.0.0.1:2525\n' |
    install -D -m 0644 /dev/stdin /etc/systemd/system/mailnode.service.d/loopback.conf
  echo 'APT::Get::Assume-Yes "true"; DPkg::Options:: "--force-unsafe-io";' > /etc/apt/apt.conf.d/90test
}

step_host() {
  local user subject
  mkdir -p "$state"
  surround
  for user in ann bob; do
    useradd --create-home --comment "${user^} Example" "$user"
    echo "$user:password of $user" | chpasswd
  done
  configure_postfix
  configure_dovecot
  configure_roundcube
  systemctl restart postfix@- dovecot apache2
  for subject in first second third fourth; do
    eventually client send "$outside" stranger@remote.test "sales@$domain" "$subject"
    eventually client has ann "$subject"
    eventually client has bob "$subject"
  done
  client arrange ann
  # The copy for the remote recipient stays in Postfix's queue.
  use_roundcube 'with Postfix'
  roundcube_files > "$state/roundcube"
}

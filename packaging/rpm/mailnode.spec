# One package for Fedora and for RHEL 8 and later, built by packaging/release on any distribution. So paths and
# scriptlets are spelled out: the macros would be those of the building machine.
# Its sources are this folder and, in files_root, the result of packaging/lay-out.

%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none
# Only lmtp-pipe needs it.
%global __requires_exclude python
# SHA-256, without which a system in FIPS mode refuses the package.
%global _binary_filedigest_algorithm 8

Name: mailnode
Version: %{package_version}
Release: 1
Summary: Mail server with SMTP, IMAP, POP3, JMAP and webmail
Group: System Environment/Daemons
License: Apache-2.0 OR MIT
Packager: %{package_maintainer}
Requires: ca-certificates
Requires(pre): shadow-utils
Requires(post): coreutils, /usr/sbin/update-alternatives
Requires(postun): /usr/sbin/update-alternatives
Recommends: pam, tzdata
Provides: MTA, smtpdaemon, server(smtp)

%description
A whole mail service in one program. One node serves alone; three replicate
queue and mailboxes by Raft, and any of them may fail.

It can be installed beside another mail server, which keeps the sendmail
command until the alternative mta is set to mailnode.

%install
cp -a %{files_root}/. %{buildroot}
cd %{buildroot}
install -D -m 0644 %{_sourcedir}/mailnode.pam etc/pam.d/mailnode
install -D -m 0644 -t usr/lib/firewalld/services %{_sourcedir}/*.xml
mkdir usr/sbin
ln -s ../bin/mailnode usr/sbin/sendmail.mailnode
ln -s mailnode usr/bin/mailq.mailnode
ln -s mailnode usr/bin/newaliases.mailnode
cd usr/share/man
mv man8/sendmail.8 man8/sendmail.mailnode.8
mv man1/mailq.1 man1/mailq.mailnode.1
mv man1/newaliases.1 man1/newaliases.mailnode.1
gzip -9n man*/*
# The links of the alternative. As in the packages of other mail servers, they are ghosts.
touch man8/sendmail.8.gz man1/mailq.1.gz man1/newaliases.1.gz
cd %{buildroot}/usr
touch sbin/sendmail lib/sendmail bin/mailq bin/newaliases

%pre
getent group mailnode >/dev/null || groupadd --system mailnode
getent passwd mailnode >/dev/null ||
  useradd --system --gid mailnode --home-dir /var/lib/mailnode --no-create-home --shell /sbin/nologin mailnode

%post
# The package does not own the folders with mail, so that it neither removes them nor resets narrower rights.
install -d -o mailnode -g mailnode -m 0700 /var/lib/mailnode
if [ "$(stat -L -c %%U /var/spool/mailnode 2>/dev/null)" != mailnode ]; then
  install -d -o mailnode -g mailnode -m 3733 /var/spool/mailnode
fi
# All alternatives must name the same link, which is in /usr/bin where /usr/sbin is merged into it.
sendmail=/usr/sbin/sendmail
if grep -qsx /usr/bin/sendmail /var/lib/alternatives/mta /etc/alternatives.admindir/mta; then
  sendmail=/usr/bin/sendmail
fi
# The priority is below that of other mail servers. --initscript is left out because it would enable the service, whose
# first start founds a cluster: the administrator decides when.
update-alternatives --install $sendmail mta /usr/sbin/sendmail.mailnode 5 \
  --slave /usr/lib/sendmail mta-sendmail /usr/sbin/sendmail.mailnode \
  --slave /usr/bin/mailq mta-mailq /usr/bin/mailq.mailnode \
  --slave /usr/bin/newaliases mta-newaliases /usr/bin/newaliases.mailnode \
  --slave /usr/share/man/man8/sendmail.8.gz mta-sendmailman /usr/share/man/man8/sendmail.mailnode.8.gz \
  --slave /usr/share/man/man1/mailq.1.gz mta-mailqman /usr/share/man/man1/mailq.mailnode.1.gz \
  --slave /usr/share/man/man1/newaliases.1.gz mta-newaliasesman /usr/share/man/man1/newaliases.mailnode.1.gz || :
if [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi
if [ "$1" = 1 ]; then echo "mailnode is installed but not started. To configure and start it, run: mailnode setup"; fi
if [ -e /usr/local/bin/mailnode ]; then
  echo "/usr/local/bin/mailnode and its systemd unit take precedence over this package. To remove them, see"
  echo "/usr/share/doc/mailnode/guide/install.md"
fi

%preun
if [ "$1" = 0 ]; then
  if [ -d /run/systemd/system ]; then systemctl stop mailnode.service mailnode-pam.socket || :; fi
  systemctl --quiet --no-reload disable mailnode.service mailnode-pam.socket 2>/dev/null || :
fi

%postun
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || :
  if [ "$1" != 0 ]; then systemctl try-restart mailnode.service || :; fi
fi
if [ "$1" = 0 ]; then
  update-alternatives --remove mta /usr/sbin/sendmail.mailnode || :
  echo "The mail in /var/lib/mailnode and /var/spool/mailnode is kept."
fi

%files
%dir /etc/mailnode
%config(noreplace) /etc/mailnode/mailnode.toml
%config(noreplace) /etc/pam.d/mailnode
%config(noreplace) /etc/fail2ban/*/mailnode.conf
/usr/bin/mailnode
/usr/*bin/*.mailnode
/usr/lib/firewalld/services/*
/usr/lib/systemd/system/*
/usr/share/bash-completion/completions/*
/usr/share/fish/vendor_completions.d/*
/usr/share/zsh/site-functions/*
%doc /usr/share/doc/mailnode
%doc /usr/share/man/man*/*mailnode*
%dir /usr/share/mailnode
%license /usr/share/mailnode/licenses
/usr/share/mailnode/components.cdx.json
/usr/share/mailnode/lmtp-pipe
%ghost %attr(0755, root, root) /usr/sbin/sendmail
%ghost %attr(0755, root, root) /usr/lib/sendmail
%ghost %attr(0755, root, root) /usr/bin/mailq
%ghost %attr(0755, root, root) /usr/bin/newaliases
%ghost /usr/share/man/man8/sendmail.8.gz
%ghost /usr/share/man/man1/mailq.1.gz
%ghost /usr/share/man/man1/newaliases.1.gz

%changelog
* %{package_date} %{package_maintainer} - %{version}-1
- /usr/share/doc/mailnode/CHANGELOG.md lists the changes.

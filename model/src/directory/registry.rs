//! The key of every setting row in the directory. Keys are stored, so none ever changes, and only this module can make
//! one. The module that writes a row owns the encoding of its value.

use crate::ids::{AccountId, GroupId, NodeId};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::fmt;
use std::marker::PhantomData;

macro_rules! registry {
    (
        backed_up { $($(#[$doc:meta])* $name:ident: $type:ty = $text:literal;)+ }
        not_backed_up { $($(#[$why:meta])* $secret:ident: SettingKey = $secret_text:literal;)+ }
    ) => {
        $($(#[$doc])* pub const $name: $type = <$type>::new($text);)+
        $($(#[$why])* pub const $secret: SettingKey = SettingKey::new($secret_text);)+

        /// Backups omit these rows and every entry that changes one, so such an entry must change nothing else.
        pub const NOT_BACKED_UP: &[SettingKey] = &[$($secret),+];

        #[cfg(test)]
        pub(super) const DECLARED: &[(&str, &str)] = &[$((stringify!($type), $text),)+ $(("SettingKey", $secret_text),)+];
    };
}

registry! {
    backed_up {
        ACME_ACCOUNT: SettingKey = "acme account";
        /// By host name: the key authorization of its open order.
        ACME_CHALLENGE: Family<str> = "acme challenge ";
        ACME_CONFIGURATION: SettingKey = "acme configuration";
        /// By host name: its certificate and keys.
        ACME_KEYS: Family<str> = "acme keys ";
        ACME_OUTAGE: SettingKey = "acme outage";
        /// By host name. Small, because the leader and `status` read all of them.
        ACME_PROGRESS: Family<str> = "acme name ";
        /// By domain: the DNS records that were missing or wrong at the last check.
        ALERTS_DNS: Family<str> = "alerts dns ";
        /// By domain: the DNS records that have been seen right, one a line.
        ALERTS_PUBLISHED: Family<str> = "alerts published ";
        ALERTS_STATE: SettingKey = "alerts state";
        /// Marks an alias whose members may not send as it. Format 21.
        ALIAS_SEND_AS_OFF: Family<str> = "alias send-as-off ";
        API_TOKEN: Family<str> = "api-token ";
        /// By login source, a space and a user's id: what that user does not get without a link.
        AUTH_BARRED: Family<str> = "auth barred ";
        /// Counts the changes of login sources, so that two concurrent ones cannot give one domain two sources.
        AUTH_REVISION: SettingKey = "auth revision";
        AUTH_SOURCE: Family<str> = "auth source ";
        /// By login source: the outcome of its latest run.
        AUTH_STATUS: Family<str> = "auth status ";
        /// By address: the login source that has given it to a user who could not get it, and who has it instead.
        AUTH_WITHHELD: Family<str> = "auth withheld ";
        /// By domain: the name, logo and colour of the webmail page.
        BRAND: Family<str> = "brand ";
        BRAND_DEFAULT: SettingKey = "brand";
        /// Marks an account that may share a calendar or an address book with everybody.
        DAV_SHARED_WITH_ANYONE: Family<AccountId> = "dav-shared-with-anyone/";
        /// See [`dav_shared_with_group`].
        DAV_SHARED_WITH_GROUP: Family<Nested> = "dav-shared-with-group/";
        /// See [`detached_from`].
        DETACHED: Family<Nested> = "detached ";
        DKIM_KEYS: Family<str> = "dkim-keys/";
        /// By domain: see [`super::caps::Cap`].
        DOMAIN_CAP: Family<str> = "domain-cap ";
        /// Marks a domain whose users have no colleagues: they see nobody's name and busy times, and nobody sees theirs.
        DOMAIN_HIDDEN: Family<str> = "domain-hidden ";
        /// By capped domain: running sums over its accounts. Only apply writes them.
        DOMAIN_TALLY: Family<str> = "domain-tally ";
        /// The cluster's secret for made-up SCRAM salts, as 64 hexadecimal digits.
        FAKE_SALT_KEY: SettingKey = "sasl-fake-salt-key";
        /// By host name: the self-signed certificate, with its key, that the nodes of that name show.
        FALLBACK_CERTIFICATE: Family<str> = "fallback-certificate ";
        /// Clusters that earlier releases have founded never had it.
        FIRST_RUN: SettingKey = "first-run";
        /// The first domain and account were made, so an operator may remove them for good.
        FIRST_START_DONE: SettingKey = "first-start-done";
        /// See [`ties_of`].
        FORMER_TIE: Family<Nested> = "former-tie ";
        FROM_CHECK: SettingKey = "from-check";
        /// See [`groups_of`].
        GROUP_MEMBER: Family<Nested> = "group-member ";
        /// By domain: the latest lists of held spam that its postmaster was sent. It ends when none is held.
        HELD_SPAM_LISTED: Family<str> = "spam held-listed ";
        /// By a hash of rescued or released spam and its recipient: which copy is being sent, or has arrived. By a hash
        /// of a held message's id and an address: that an operator has redirected it there.
        SPAM_SENT: Family<str> = "spam sent ";
        /// The node that imports mail into the account. It keeps changing the row.
        IMPORT_LEASE: Family<AccountId> = "import-lease ";
        /// The time since which Junk expires; absent while it does not.
        JUNK_SINCE: SettingKey = "spam junk-since";
        /// The time up to which a shard's kept mail was sampled.
        KEPT_UNTIL: Family<GroupId> = "spam kept-until ";
        /// See [`super::last_login`].
        LAST_LOGIN: Family<AccountId> = "last-login ";
        /// See [`super::zones`].
        LEADER_ZONE: SettingKey = "leader-zone";
        /// See [`masks_in`].
        MASK: Family<Nested> = "mask ";
        /// See [`masks_of`].
        MASK_NOTE: Family<Nested> = "mask-note ";
        /// Counts the changes of an account's masked addresses.
        MASK_REVISION: Family<AccountId> = "mask-revision ";
        /// See [`super::witnesses`]. Only apply writes them.
        NODE_WITNESS: Family<NodeId> = "node-witness ";
        NODE_ZONE: Family<NodeId> = "node-zone ";
        OUTGOING_HOLD: Family<AccountId> = "outgoing hold ";
        /// By account id, or `@` and a domain.
        QUOTA: Family<str> = "quota ";
        QUOTA_DEFAULT: SettingKey = "quota";
        /// The tombstone of an alias that `account remove` has removed.
        REMOVED_ALIAS: Family<str> = "removed-alias ";
        /// By domain: when it was removed, in UTC milliseconds, a space, and its keys.
        REMOVED_DKIM_KEYS: Family<str> = "removed-dkim-keys/";
        /// In UTC milliseconds.
        REPORTS_SENT_UNTIL: SettingKey = "reports-sent-until";
        /// By removed account: the id of the account that continues it.
        RESTORED_AS: Family<AccountId> = "restored-as ";
        /// By destination or source.
        SENDING_LIMIT: Family<str> = "sending-limit ";
        SENDING_LIMIT_DEFAULT: SettingKey = "sending-limit";
        /// By revision, modulo the length of the history.
        SETTINGS_HISTORY: Family<u64> = "settings history ";
        /// What a node was last started with.
        SETTINGS_OVERRIDES: Family<NodeId> = "settings overrides ";
        SETTINGS_VALUES: SettingKey = "settings values";
        /// Marks an account that belongs to no person.
        SHARED_ACCOUNT: Family<AccountId> = "shared-account ";
        /// Marks an account that may share something with everybody.
        SHARED_WITH_ANYONE: Family<AccountId> = "shared-with-anyone/";
        /// See [`shared_with_group`].
        SHARED_WITH_GROUP: Family<Nested> = "shared-with-group/";
        /// The administrator's scripts.
        SIEVE_SCRIPT: Family<str> = "sieve ";
        /// Marks an account whose imported mail the spam filter has yet to learn, with the time of the request.
        SPAM_UNLEARNED: Family<AccountId> = "spam unlearned ";
        /// The spam filter has yet to learn the existing mail of the accounts with greater ids.
        SPAM_UNLEARNED_AFTER: SettingKey = "spam unlearned-after";
        /// By domain: the name of its tenant.
        TENANT: Family<str> = "tenant ";
        /// Up to when a low disk has erased deleted mail early.
        UNDELETE_ERASED: SettingKey = "undelete-erased";
        /// In seconds.
        UNDELETE_RETENTION: SettingKey = "undelete-retention";
        /// PKCS #8 in base64url.
        WEB_PUSH_KEY: SettingKey = "web-push-key";
    }
    not_backed_up {
        /// It has the backup's key and the target's credentials.
        BACKUP: SettingKey = "backup";
    }
}

/// The memberships of an account, by group.
pub fn groups_of(account: AccountId) -> Family<str> {
    Family(format!("{}{} ", GROUP_MEMBER.0, account.0).into(), PhantomData)
}

/// The [`super::masks`] of a domain, by local part.
pub fn masks_in(domain: &str) -> Family<str> {
    Family(format!("{}{domain} ", MASK.0).into(), PhantomData)
}

/// The notes of the masks that an account has made, by address.
pub fn masks_of(account: AccountId) -> Family<str> {
    Family(format!("{}{} ", MASK_NOTE.0, account.0).into(), PhantomData)
}

/// What named a removed account, for undelete.
pub fn ties_of(account: AccountId) -> Family<str> {
    Family(format!("{}{} ", FORMER_TIE.0, account.0).into(), PhantomData)
}

/// Marks the entries that a list, or the grants of the account with this id, have lost with their accounts.
pub fn detached_from(place: &str) -> Family<str> {
    Family(format!("{}{place}\n", DETACHED.0).into(), PhantomData)
}

/// Marks the accounts that may share something with a group.
pub fn shared_with_group(group: &str) -> Family<AccountId> {
    Family(format!("{}{group}/", SHARED_WITH_GROUP.0).into(), PhantomData)
}

/// Marks the accounts that may share a calendar or an address book with a group.
pub fn dav_shared_with_group(group: &str) -> Family<AccountId> {
    Family(format!("{}{group}/", DAV_SHARED_WITH_GROUP.0).into(), PhantomData)
}

/// The name of one row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SettingKey(Cow<'static, str>);

/// Rows whose names are a prefix and a `T`.
pub struct Family<T: ?Sized>(Cow<'static, str>, PhantomData<T>);

/// Of a family that consists of families.
pub enum Nested {}

impl SettingKey {
    const fn new(name: &'static str) -> Self {
        SettingKey(Cow::Borrowed(name))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl<T: ?Sized> Family<T> {
    const fn new(prefix: &'static str) -> Self {
        Family(Cow::Borrowed(prefix), PhantomData)
    }

    pub(super) fn key(&self, rest: impl fmt::Display) -> SettingKey {
        SettingKey(format!("{}{rest}", self.0).into())
    }
}

macro_rules! members {
    ($($type:ty: |$member:ident: $argument:ty| $text:expr;)+) => {$(
        impl Family<$type> {
            pub fn of(&self, $member: $argument) -> SettingKey {
                self.key($text)
            }
        }
    )+};
}

members! {
    str: |name: &str| name;
    u64: |number: u64| number;
    AccountId: |account: AccountId| account.0;
    GroupId: |group: GroupId| group.0;
    NodeId: |node: NodeId| node.0;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn setting_keys_keep_their_released_names() {
        let pinned = [
            (ACME_ACCOUNT, "acme account"),
            (ACME_CHALLENGE.of("x"), "acme challenge x"),
            (ACME_CONFIGURATION, "acme configuration"),
            (ACME_KEYS.of("x"), "acme keys x"),
            (ACME_OUTAGE, "acme outage"),
            (ACME_PROGRESS.of("x"), "acme name x"),
            (ALERTS_PUBLISHED.of("x"), "alerts published x"),
            (ALERTS_DNS.of("x"), "alerts dns x"),
            (ALERTS_STATE, "alerts state"),
            (ALIAS_SEND_AS_OFF.of("x"), "alias send-as-off x"),
            (API_TOKEN.of("x"), "api-token x"),
            (AUTH_BARRED.of("x"), "auth barred x"),
            (AUTH_REVISION, "auth revision"),
            (AUTH_SOURCE.of("x"), "auth source x"),
            (AUTH_STATUS.of("x"), "auth status x"),
            (AUTH_WITHHELD.of("x"), "auth withheld x"),
            (BRAND.of("x"), "brand x"),
            (BRAND_DEFAULT, "brand"),
            (DAV_SHARED_WITH_ANYONE.of(AccountId(7)), "dav-shared-with-anyone/7"),
            (dav_shared_with_group("x").of(AccountId(7)), "dav-shared-with-group/x/7"),
            (DKIM_KEYS.of("x"), "dkim-keys/x"),
            (DOMAIN_CAP.of("x"), "domain-cap x"),
            (DOMAIN_HIDDEN.of("x"), "domain-hidden x"),
            (DOMAIN_TALLY.of("x"), "domain-tally x"),
            (TENANT.of("x"), "tenant x"),
            (FAKE_SALT_KEY, "sasl-fake-salt-key"),
            (FALLBACK_CERTIFICATE.of("x"), "fallback-certificate x"),
            (FIRST_RUN, "first-run"),
            (FIRST_START_DONE, "first-start-done"),
            (FROM_CHECK, "from-check"),
            (HELD_SPAM_LISTED.of("x"), "spam held-listed x"),
            (IMPORT_LEASE.of(AccountId(7)), "import-lease 7"),
            (JUNK_SINCE, "spam junk-since"),
            (KEPT_UNTIL.of(GroupId(7)), "spam kept-until 7"),
            (SPAM_SENT.of("x"), "spam sent x"),
            (SPAM_UNLEARNED.of(AccountId(7)), "spam unlearned 7"),
            (SPAM_UNLEARNED_AFTER, "spam unlearned-after"),
            (LAST_LOGIN.of(AccountId(7)), "last-login 7"),
            (LEADER_ZONE, "leader-zone"),
            (masks_in("x").of("y"), "mask x y"),
            (masks_of(AccountId(7)).of("x"), "mask-note 7 x"),
            (MASK_REVISION.of(AccountId(7)), "mask-revision 7"),
            (NODE_WITNESS.of(NodeId(7)), "node-witness 7"),
            (NODE_ZONE.of(NodeId(7)), "node-zone 7"),
            (OUTGOING_HOLD.of(AccountId(7)), "outgoing hold 7"),
            (QUOTA.of("x"), "quota x"),
            (QUOTA_DEFAULT, "quota"),
            (REMOVED_ALIAS.of("x"), "removed-alias x"),
            (REPORTS_SENT_UNTIL, "reports-sent-until"),
            (RESTORED_AS.of(AccountId(7)), "restored-as 7"),
            (SENDING_LIMIT.of("x"), "sending-limit x"),
            (SENDING_LIMIT_DEFAULT, "sending-limit"),
            (SETTINGS_HISTORY.of(7), "settings history 7"),
            (SETTINGS_OVERRIDES.of(NodeId(7)), "settings overrides 7"),
            (SETTINGS_VALUES, "settings values"),
            (SHARED_ACCOUNT.of(AccountId(7)), "shared-account 7"),
            (SHARED_WITH_ANYONE.of(AccountId(7)), "shared-with-anyone/7"),
            (SIEVE_SCRIPT.of("x"), "sieve x"),
            (UNDELETE_ERASED, "undelete-erased"),
            (UNDELETE_RETENTION, "undelete-retention"),
            (WEB_PUSH_KEY, "web-push-key"),
            (groups_of(AccountId(7)).of("x"), "group-member 7 x"),
            (shared_with_group("x").of(AccountId(7)), "shared-with-group/x/7"),
            (ties_of(AccountId(7)).of("x"), "former-tie 7 x"),
            (detached_from("x").of("y"), "detached x\ny"),
            (REMOVED_DKIM_KEYS.of("x"), "removed-dkim-keys/x"),
            (BACKUP, "backup"),
        ];
        assert_eq!(pinned.len(), DECLARED.len(), "pin the new key here");
        for (key, name) in pinned {
            assert_eq!(key.as_str(), name);
            assert_eq!(crate::codec::encode(&key), crate::codec::encode(&name));
        }
    }

    #[test]
    fn no_two_setting_keys_collide() {
        for (kind, text) in DECLARED {
            let covers = |other: &str| if *kind == "SettingKey" { other == *text } else { other.starts_with(text) };
            assert_eq!(DECLARED.iter().filter(|(_, other)| covers(other)).count(), 1, "{text:?}");
        }
    }
}

//! Dovecot's passwd-file: `user:password:uid:gid:gecos:home:shell:extra_fields`, where the last six are optional.

use super::{Accounts, Line, Quotas};
use mail_api::admin::ImportItem;
use mail_core::units;
use std::collections::BTreeSet;

/// One entry.
pub struct User {
    /// Counted from 1.
    pub line: usize,
    /// Its address is the user name, which may lack a domain.
    pub item: ImportItem,
    /// The home directory.
    pub home: Option<String>,
    /// In the syntax of `mail_location`.
    pub mail: Option<String>,
    /// Its own quota.
    pub quota: Option<Quota>,
    /// The names of the other extra fields.
    pub skipped: Vec<String>,
}

/// The limits of an account; `None` is no limit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Quota {
    /// Of all messages together.
    pub bytes: Option<u64>,
    /// Their number.
    pub messages: Option<u64>,
}

impl Quota {
    /// `known` with the limits of a setting or extra field of Dovecot 2.3 or 2.4. `None` if that is no absolute limit
    /// of a whole account.
    pub fn with_field(known: Option<Quota>, name: &str, value: &str) -> Option<Quota> {
        let limits = match name {
            "quota_storage_size" => format!("bytes={value}"),
            "quota_message_count" => format!("messages={value}"),
            _ if name.starts_with("quota_rule") => value.strip_prefix("*:")?.to_owned(),
            _ => return None,
        };
        let mut quota = known.unwrap_or_default();
        for limit in limits.split(':') {
            let (kind, amount) = limit.split_once('=').filter(|(_, amount)| !amount.starts_with(['+', '-']))?;
            let number = if amount == "unlimited" { 0 } else { units::bytes(amount)? };
            let is_bare = amount.ends_with(|last: char| last.is_ascii_digit());
            let (field, number) = match kind {
                // Without a unit, `storage` counts kilobytes.
                "storage" if is_bare => (&mut quota.bytes, number.checked_mul(1024)?),
                "storage" | "bytes" => (&mut quota.bytes, number),
                "messages" => (&mut quota.messages, number),
                _ => return None,
            };
            *field = (number > 0).then_some(number);
        }
        Some(quota)
    }
}

/// Whether the first entry is a user and a hash.
pub(super) fn is_passwd_file(text: &str) -> bool {
    entries(text).next().and_then(|(_, line)| line.split_once(':')).is_some_and(|(user, rest)| {
        !user.contains([' ', '\t', ',', ';', '|', '"']) && (user.contains('@') || rest.starts_with(['{', '$']))
    })
}

pub(super) fn parse(text: &str, quotas: &mut Quotas) -> Accounts {
    let (mut lines, mut skipped) = (Vec::new(), BTreeSet::new());
    for user in users(text, "CRYPT") {
        skipped.extend(user.skipped);
        skipped.extend(user.mail.map(|_| "userdb_mail".to_owned()));
        quotas.extend(user.quota.map(|quota| (user.line, quota)));
        lines.push(Line { number: user.line, item: Ok(user.item) });
    }

    // "No limit" is an exception only beside users who had the old host's default. Otherwise it would block ours.
    if quotas.len() == lines.len() {
        quotas.retain(|_, quota| *quota != Quota::default());
    }
    let note = |name: &String| format!("extra field {name:?} was skipped{}", effect_of_skipping(name));
    Accounts { lines, notes: skipped.iter().map(note).collect(), may_lack_passwords: false }
}

/// Whether this extra field lets the user log in only from some networks.
pub fn limits_networks(name: &str) -> bool {
    matches!(name.trim_start_matches("userdb_"), "allow_nets" | "allow_real_nets")
}

/// What changes without this extra field, as the end of a sentence. Empty for most.
pub fn effect_of_skipping(name: &str) -> &'static str {
    match name.trim_start_matches("userdb_") {
        _ if limits_networks(name) => "; access gets wider: the password now works from every network",
        "user" | "username" | "domain" => {
            "; the login opened the mailbox of another name, and now opens its own, which may be empty: \
             log in with that name, or copy the mail with `mailnode import maildir`"
        }
        _ => "",
    }
}

/// The entries in their order. `scheme` is that of passwords that name none.
pub fn users(text: &str, scheme: &str) -> Vec<User> {
    entries(text).map(|(number, line)| user(number, line, scheme)).collect()
}

fn entries(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..).zip(text.lines().map(str::trim_start)).filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
}

fn user(line: usize, text: &str, scheme: &str) -> User {
    let mut fields = text.splitn(8, ':');
    let [name, password, _uid, _gid, gecos, home, _shell, extra] = [(); 8].map(|()| fields.next().unwrap_or_default());
    // `passwd -l` locks an account with an exclamation mark.
    let hash = match password.trim_start_matches('!') {
        "" => None,
        hash if hash.starts_with('{') || hash.starts_with('$') && scheme.ends_with("CRYPT") => Some(hash.to_owned()),
        hash => Some(format!("{{{scheme}}}{hash}")),
    };
    let item = ImportItem {
        address: name.trim_end().to_owned(),
        name: gecos.split(',').next().unwrap_or_default().to_owned(),
        hash,
        disabled: password.starts_with('!'),
        ..ImportItem::default()
    };
    let home = (!home.is_empty()).then(|| home.to_owned());
    let mut user = User { line, item, home, mail: None, quota: None, skipped: Vec::new() };
    let (mut driver, mut path) = ("maildir", None);
    for field in extra.split_whitespace() {
        let (name, value) = field.split_once('=').unwrap_or((field, ""));
        match (name, Quota::with_field(user.quota, name.trim_start_matches("userdb_"), value)) {
            (_, Some(quota)) => user.quota = Some(quota),
            ("nologin" | "fail", _) => user.item.disabled = true,
            ("userdb_mail", _) => user.mail = Some(value.to_owned()),
            ("userdb_mail_driver", _) => driver = value,
            ("userdb_mail_path", _) => path = Some(value),
            _ => user.skipped.push(name.to_owned()),
        }
    }

    // Dovecot 2.4 has two fields for the location.
    user.mail = user.mail.or(path.map(|path| format!("{driver}:{path}")));
    user
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_location_of_mail_is_read_from_both_versions() {
        let mail = |extra: &str| users(&format!("ann:x::::::{extra}"), "PLAIN").remove(0).mail.unwrap();
        assert_eq!(mail("userdb_mail=maildir:~/a"), "maildir:~/a");
        assert_eq!(mail("userdb_mail_path=/srv/ann"), "maildir:/srv/ann");
        assert_eq!(mail("userdb_mail_path=/srv/ann userdb_mail_driver=mbox"), "mbox:/srv/ann");
    }

    #[test]
    fn quotas_are_read_in_dovecots_units() {
        let quota = |extra: &str| users(&format!("ann:x::::::{extra}"), "PLAIN").remove(0).quota;
        let limits = |bytes, messages| Some(Quota { bytes, messages });
        assert_eq!(quota("userdb_quota_rule=*:storage=1G:messages=9"), limits(Some(1 << 30), Some(9)));
        assert_eq!(quota("userdb_quota_rule=*:storage=100"), limits(Some(102_400), None));
        assert_eq!(quota("userdb_quota_storage_size=5M userdb_quota_message_count=7"), limits(Some(5 << 20), Some(7)));
        assert_eq!(quota("userdb_quota_rule=*:bytes=0"), limits(None, None));
        assert_eq!(
            [quota("userdb_quota_rule2=Trash:storage=1G"), quota("userdb_quota_rule=*:bytes=+1M")],
            [None, None]
        );
    }
}

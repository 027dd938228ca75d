//! Dovecot's passwd-file: `user:password:uid:gid:gecos:home:shell:extra_fields`, where the last six are optional.

use super::{Accounts, Line};
use mail_api::admin::ImportItem;
use std::collections::BTreeSet;

/// Whether the first entry is a user and a hash.
pub fn is_passwd_file(text: &str) -> bool {
    entries(text).next().and_then(|(_, line)| line.split_once(':')).is_some_and(|(user, rest)| {
        !user.contains([' ', '\t', ',', ';', '|', '"']) && (user.contains('@') || rest.starts_with(['{', '$']))
    })
}

pub fn parse(text: &str) -> Accounts {
    let mut skipped = BTreeSet::new();
    let lines = entries(text).map(|(number, line)| Line { number, item: Ok(account(line, &mut skipped)) }).collect();
    Accounts { lines, notes: skipped.iter().map(|name| format!("extra field {name:?} was skipped")).collect() }
}

fn entries(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..).zip(text.lines().map(str::trim_start)).filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
}

fn account<'a>(line: &'a str, skipped: &mut BTreeSet<&'a str>) -> ImportItem {
    let mut fields = line.splitn(8, ':');
    let [user, password, _uid, _gid, gecos, _home, _shell, extra] = [(); 8].map(|()| fields.next().unwrap_or_default());
    let names = extra.split_whitespace().filter_map(|field| field.split('=').next());
    let (locks, others): (Vec<_>, Vec<_>) = names.partition(|name| matches!(*name, "nologin" | "fail"));
    skipped.extend(others);
    // `passwd -l` locks an account with an exclamation mark.
    let hash = match password.trim_start_matches('!') {
        "" => None,
        hash if hash.starts_with(['{', '$']) => Some(hash.to_owned()),
        hash => Some(format!("{{CRYPT}}{hash}")),
    };
    ImportItem {
        address: user.trim_end().to_owned(),
        name: gecos.split(',').next().unwrap_or_default().to_owned(),
        hash,
        disabled: !locks.is_empty() || password.starts_with('!'),
        ..ImportItem::default()
    }
}

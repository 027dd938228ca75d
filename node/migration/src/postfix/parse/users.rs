//! The system's users: passwd(5), shadow(5) and login.defs(5).

use std::collections::HashMap;
use std::ops::RangeInclusive;

pub struct SystemUser {
    pub line: usize,
    pub name: String,
    pub uid: u32,
    pub full_name: String,
    pub home: String,
}

#[derive(Clone, Default)]
pub struct Shadow {
    /// `None` if no password opens the account.
    pub hash: Option<String>,
    /// Locked or expired, or the password must be changed first.
    pub is_locked: bool,
}

pub fn passwd(text: &str) -> Vec<SystemUser> {
    let user = |(line, text): (usize, &str)| {
        let mut fields = text.split(':');
        let [name, _, uid, _, gecos, home] = [(); 6].map(|()| fields.next().unwrap_or_default());
        let full_name = gecos.split(',').next().unwrap_or_default().to_owned();
        Some(SystemUser { line, name: name.to_owned(), uid: uid.parse().ok()?, full_name, home: home.to_owned() })
    };
    (1..).zip(text.lines()).filter(|(_, text)| !text.starts_with('#')).filter_map(user).collect()
}

/// By user name. `today` counts days since 1970.
pub fn shadow(text: &str, today: i64) -> HashMap<String, Shadow> {
    let entry = |line: &str| {
        let mut fields = line.split(':');
        let [name, password, changed, _, age_max, _, _, expires] = [(); 8].map(|()| fields.next().unwrap_or_default());
        let [changed, age_max, expires] = [changed, age_max, expires].map(|it| it.parse::<u32>().ok().map(i64::from));
        let hash = match password.trim_start_matches('!') {
            hash if hash.len() < 2 || hash.starts_with('*') => None,
            hash => Some(format!("{{CRYPT}}{hash}")),
        };
        let is_aged = changed.is_some_and(|day| day == 0 || age_max.is_some_and(|days| day + days < today));
        let is_expired = expires.is_some_and(|day| day <= today);
        let is_locked = is_expired || hash.is_some() && (password.starts_with('!') || is_aged);
        (name.to_owned(), Shadow { hash, is_locked })
    };
    text.lines().map(entry).collect()
}

/// The uids of people.
pub fn uids(login_defs: &str) -> RangeInclusive<u32> {
    let value = |name: &str| {
        login_defs.lines().find_map(|line| line.trim_start().strip_prefix(name)?.trim().parse::<u32>().ok())
    };
    value("UID_MIN").unwrap_or(1000)..=value("UID_MAX").unwrap_or(60_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn locked_expired_and_aged_users_are_recognised() {
        let text = "ok:$6$s$h:90:0:99999:7:::\nlocked:!$6$s$h:90::::::\nnone:!!:90::::::\nexpired:$6$s$h:90:::::100:\n\
                    aged:$6$s$h:10:0:30::::\nfresh:$6$s$h:0::::::\nempty::90::::::";
        let all = shadow(text, 100);
        let state = |name: &str| (all[name].hash.is_some(), all[name].is_locked);
        assert_eq!(["ok", "none", "empty"].map(state), [(true, false), (false, false), (false, false)]);
        assert_eq!(["locked", "expired", "aged", "fresh"].map(state), [(true, true); 4]);
        assert_eq!(uids("#UID_MIN 1\nSYS_UID_MIN 201\nUID_MIN\t\t 500\n"), 500..=60_000);
    }
}

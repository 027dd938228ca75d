//! The Unix user behind a uid, and whether the setting `sendmail-user` admits it. getent(1) asks every NSS module.

use crate::limits::pickup::LOOKUP_TIMEOUT;
use std::io;
use std::process::Stdio;
use tokio::process::Command;
use tokio::time::timeout;

/// The value of the setting that admits nobody.
const NOBODY: &str = "none";
/// The exit code of getent for an unknown key.
const NOT_FOUND: i32 = 2;

/// The login name; the number if the system has none.
pub(super) async fn name(uid: u32) -> String {
    let entry = getent("passwd", &uid.to_string()).await.unwrap_or_default();
    entry.into_iter().next().unwrap_or_else(|| uid.to_string())
}

/// `allowed` are names, uids and `%group`s; without any, everybody may send.
pub(super) async fn may_send(allowed: &[String], uid: u32) -> io::Result<bool> {
    if allowed.is_empty() || allowed.iter().any(|item| item.parse::<u32>() == Ok(uid)) {
        return Ok(true);
    }
    for item in allowed.iter().filter(|item| *item != NOBODY && item.parse::<u32>().is_err()) {
        let is_admitted = match item.strip_prefix('%') {
            Some(group) => is_member(&getent("passwd", &uid.to_string()).await?, &getent("group", group).await?),
            None => getent("passwd", item).await?.get(2) == Some(&uid.to_string()),
        };
        if is_admitted {
            return Ok(true);
        }
    }
    Ok(false)
}

/// By the fields of passwd(5) and group(5).
fn is_member(user: &[String], group: &[String]) -> bool {
    let ([name, _, _, primary, ..], [_, _, gid, members, ..]) = (user, group) else { return false };
    primary == gid || members.split(',').any(|member| member == name)
}

/// The fields of the entry; none if there is no such entry.
async fn getent(database: &str, key: &str) -> io::Result<Vec<String>> {
    let mut command = Command::new("getent");
    command.args(["--", database, key]).stdin(Stdio::null()).kill_on_drop(true);
    let output = timeout(LOOKUP_TIMEOUT, command.output()).await.map_err(|_| io::ErrorKind::TimedOut)??;
    match output.status.code() {
        Some(0) => Ok(String::from_utf8_lossy(&output.stdout).trim_end().split(':').map(str::to_owned).collect()),
        Some(NOT_FOUND) => Ok(Vec::new()),
        _ => Err(io::Error::other(format!("getent {database}: {}", output.status))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn users_are_admitted_by_name_number_or_group() {
        for (items, admits_root) in
            [("", true), ("0", true), ("1 root", true), ("%root", true), ("none", false), ("1 %no-such no-such", false)]
        {
            let allowed: Vec<String> = items.split_whitespace().map(str::to_owned).collect();
            assert_eq!(may_send(&allowed, 0).await.unwrap(), admits_root, "{items}");
        }
        assert!(!may_send(&["root".to_owned(), "%root".to_owned()], 54_321).await.unwrap());
        assert_eq!(name(0).await, "root");
    }
}

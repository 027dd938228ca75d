//! The calling user's names, as defaults for the sender. They prove nothing: the node goes by the spool file's owner.

use node_server::limits::spool::FULL_NAME_CHARACTERS_MAX;
use protocols_base::text::western;
use std::os::unix::ffi::OsStringExt;

pub struct User {
    pub login: String,
    pub full_name: Option<String>,
}

impl User {
    /// `full_name` is the value of `-F`. Users of a directory service are not in passwd(5), but have variables.
    pub fn calling(full_name: Option<&[u8]>) -> User {
        let uid = rustix::process::getuid().as_raw().to_string();
        let (login, gecos) = listed(&std::fs::read("/etc/passwd").unwrap_or_default(), &uid).unzip();
        let variable = |name: &str| std::env::var(name).ok().filter(|value| !value.is_empty());
        let login = login.or_else(|| variable("LOGNAME")).or_else(|| variable("USER")).unwrap_or(uid);
        let given = full_name.map(<[u8]>::to_vec).or_else(|| std::env::var_os("NAME").map(OsStringExt::into_vec));
        User {
            login,
            full_name: given.map(|name| western(&name).into_owned()).or(gecos).and_then(|name| one_line(&name)),
        }
    }
}

/// The login and full name of a uid. In the latter, `&` stands for the login.
fn listed(passwd: &[u8], uid: &str) -> Option<(String, String)> {
    passwd.split(|byte| *byte == b'\n').map(western).find_map(|line| match line.split(':').collect::<Vec<_>>()[..] {
        [login, _, id, _, gecos, ..] if id == uid => {
            Some((login.to_owned(), gecos.split(',').next().unwrap_or_default().replace('&', login)))
        }
        _ => None,
    })
}

fn one_line(name: &str) -> Option<String> {
    let name: String = name.replace(char::is_control, " ").trim().chars().take(FULL_NAME_CHARACTERS_MAX).collect();
    (!name.is_empty()).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_come_from_passwd_and_are_one_line() {
        let passwd = b"root:x:0:0:Charlie &:/root:/bin/sh\nj:x:1000:0:J\xfcrgen,,,:/home/j:/bin/sh\n";
        assert_eq!(listed(passwd, "0"), Some(("root".into(), "Charlie root".into())));
        assert_eq!(listed(passwd, "1000"), Some(("j".into(), "Jürgen".into())));
        assert_eq!(listed(passwd, "7"), None);
        assert_eq!(one_line("a\nBcc: b\n").as_deref(), Some("a Bcc: b"));
    }
}

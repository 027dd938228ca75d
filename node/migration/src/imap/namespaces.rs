//! Tells a user's own folders from other users' and shared ones, by the response to NAMESPACE (RFC 2342).
//!
//! Prefixes may overlap, so the longest decides: Cyrus has `INBOX.` for the user's folders and the empty prefix for
//! shared ones, Dovecot usually the reverse.

use super::connection::Connection;
use super::value::Value;
use std::io;

/// Without any, as on a server that lacks the command, all folders are the user's.
#[derive(Default)]
pub struct Namespaces(Vec<Namespace>);

struct Namespace {
    /// As the server writes it, usually with the delimiter at its end.
    prefix: String,
    /// Empty if its names have no levels.
    delimiter: String,
    is_personal: bool,
}

impl Namespaces {
    /// Whether the folder that the server lists under this name is not the user's own.
    pub fn is_foreign(&self, wire: &str) -> bool {
        self.foreign(wire).is_some()
    }

    /// Whether it is a foreign folder whose name has no prefix, so that the user's own folders may have the same here.
    pub fn is_bare(&self, wire: &str) -> bool {
        self.foreign(wire).is_some_and(|it| it.prefix.is_empty())
    }

    fn foreign(&self, wire: &str) -> Option<&Namespace> {
        // The root of a namespace is listed without the delimiter.
        let contains = |it: &&Namespace| format!("{wire}{}", it.delimiter).starts_with(&it.prefix);
        let closest = self.0.iter().filter(contains).max_by_key(|it| (it.prefix.len(), it.is_personal));
        closest.filter(|it| !it.is_personal && !wire.eq_ignore_ascii_case("INBOX"))
    }

    /// Whether this is Zimbra's layout, in which a share that the user has accepted looks like an own folder.
    pub fn may_hide_shares(&self) -> bool {
        self.0.iter().any(|it| !it.is_personal && it.prefix == "/home/")
    }

    /// `* NAMESPACE (("" "/")) (("Other Users/" "/")) NIL`: personal, other users' and shared namespaces.
    fn parse(values: &[Value]) -> Option<Namespaces> {
        let [_, kind, personal, others, shared, ..] = values else { return None };
        if !kind.text().eq_ignore_ascii_case("NAMESPACE") {
            return None;
        }

        let mut all = Vec::new();
        for (group, is_personal) in [(personal, true), (others, false), (shared, false)] {
            for namespace in group.list() {
                let [prefix, delimiter, ..] = namespace.list() else { continue };
                let delimiter = Some(delimiter.text()).filter(|text| !text.eq_ignore_ascii_case("NIL"));
                all.push(Namespace { prefix: prefix.text(), delimiter: delimiter.unwrap_or_default(), is_personal });
            }
        }
        Some(Namespaces(all))
    }
}

impl Connection {
    pub fn namespaces(&mut self) -> io::Result<Namespaces> {
        let mut found = None;
        if self.can("NAMESPACE") || self.can("IMAP4REV2") {
            self.command("NAMESPACE", |values| found = Namespaces::parse(values).or(found.take()))?;
        }
        Ok(found.unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::super::value::parse;
    use super::*;

    #[test]
    fn each_servers_own_folders_are_told_from_the_others() {
        for (server, response, own, foreign) in [
            ("Gmail, Exchange", r#"(("" "/")) NIL NIL"#, &["[Gmail]/Spam", "Shared/a"][..], &[][..]),
            ("Zimbra", r#"(("" "/")) (("/home/" "/")) NIL"#, &["home/a"], &["/home/bob/INBOX"]),
            (
                "Cyrus 2",
                r#"(("INBOX." ".")) (("user." ".")) (("" "."))"#,
                &["INBOX", "Inbox", "INBOX.user.a"],
                &["user.bob", "pub.shared", "INBOXES"],
            ),
            (
                "Cyrus 3, Dovecot",
                r#"(("" "/")) (("Other Users/" "/")) (("Shared Folders/" "/"))"#,
                &["Work", "Shared Folders 2019", "Work/Other Users/a"],
                &["Other Users/bob", "Shared Folders", "Shared Folders/info"],
            ),
            ("Courier", r##"(("INBOX." ".")) NIL (("#shared." ".")("shared." "."))"##, &["INBOX.a"], &["shared.a"]),
            ("UW", r##"(("" "/")("#mhinbox" NIL)) (("~" "/")) (("#news." "."))"##, &["#mhinbox"], &["~bob/a"]),
            ("one prefix for both", r#"(("" "/")) NIL (("" "/"))"#, &["Work"], &[]),
        ] {
            let namespaces = Namespaces::parse(&parse(format!("* NAMESPACE {response}\r\n").as_bytes())).unwrap();
            let found: Vec<_> = own.iter().chain(foreign).copied().filter(|name| namespaces.is_foreign(name)).collect();
            assert_eq!(found, foreign, "{server}");
            assert_eq!(namespaces.is_bare("pub.shared"), server == "Cyrus 2", "{server}");
            assert_eq!(namespaces.may_hide_shares(), server == "Zimbra", "{server}");
        }
    }
}

//! What Dovecot and Courier keep beside the messages: UIDs and subscriptions. A file that cannot be read is reported.

use super::super::report::Report;
use super::beneath::Beneath;
use super::folders::{Found, decode_level};
use super::uidl_format::{UidlFormat, Variables};
use model::mailbox::name::INBOX;
use node_server::limits::MAILDIR_LINE_BYTES_MAX;
use std::collections::{HashMap, HashSet};
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

/// `dovecot-uidlist`: `3 V1275660208 N25022 …`, then `25006 W1394 :1276528487.M364837P9451.host,S=1355`.
#[derive(Debug, Default, PartialEq)]
pub struct UidList {
    /// UIDVALIDITY, if there is any.
    pub uidvalidity: Option<u32>,
    /// UIDNEXT.
    pub uidnext: u32,
    /// By UID, the field `P`: a UIDL that Dovecot has saved, or has taken over from an earlier server.
    saved_ids: HashMap<u32, String>,
    /// By UID, the field `G`.
    guids: HashMap<u32, String>,
    by_name: HashMap<Vec<u8>, Known>,
}

/// What is known of a message.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Known {
    /// Its UID.
    pub uid: u32,
    /// Its size with CRLF at the ends of lines.
    pub size: Option<u64>,
}

impl UidList {
    /// Of a folder. Courier's file has the form of Dovecot's version 1.
    pub fn read(top: &Beneath, folder: &Path, report: &mut Report) -> UidList {
        let mut files =
            ["dovecot-uidlist", "courierimapuiddb"].iter().map(|name| lines(top, &folder.join(name), report));
        UidList::parse(files.find(|lines| !lines.is_empty()).unwrap_or_default())
    }

    /// Version 1 has neither letters nor colon: `1 1275660208 25022`, then `25006 1276528487.M364837P9451.host`.
    fn parse(lines: impl IntoIterator<Item = Vec<u8>>) -> UidList {
        let (mut list, mut lines) = (UidList::default(), lines.into_iter());
        let header = lines.next().unwrap_or_default();
        let header = String::from_utf8_lossy(&header).into_owned();
        let mut fields = header.split(' ');
        let version = fields.next().unwrap_or_default();
        if version != "3" && version != "1" {
            return list;
        }
        for (at, field) in fields.enumerate() {
            match (version, at, field.split_at_checked(1)) {
                ("3", _, Some(("V", number))) => list.uidvalidity = number.parse().ok(),
                ("3", _, Some(("N", number))) => list.uidnext = number.parse().unwrap_or_default(),
                ("1", 0, _) => list.uidvalidity = field.parse().ok(),
                ("1", 1, _) => list.uidnext = field.parse().unwrap_or_default(),
                _ => {}
            }
        }
        for line in lines {
            let end = if version == "3" { line.windows(2).position(|two| two == b" :") } else { None };
            let end = end.or_else(|| line.iter().position(|byte| *byte == b' '));
            let Some((fields, name)) = end.and_then(|end| line.split_at_checked(end)) else { continue };
            let fields = String::from_utf8_lossy(fields);
            let mut fields = fields.split(' ');
            let Some(uid) = fields.next().and_then(|uid| uid.parse().ok()) else { continue };
            let field = |key: char| fields.clone().find_map(|field| Some((uid, field.strip_prefix(key)?.to_owned())));
            list.saved_ids.extend(field('P'));
            list.guids.extend(field('G'));
            let size = fields.find_map(|field| field.strip_prefix('W')?.parse().ok());
            let name = name.strip_prefix(b" :").or_else(|| name.strip_prefix(b" ")).unwrap_or(name);
            let unique = name.split(|byte| *byte == b':').next().unwrap_or(name);
            list.by_name.insert(unique.to_vec(), Known { uid, size });
        }
        list
    }

    /// UIDs, ascending, with their POP3 ids: the saved one, or else that of the format. An empty saved one stands for
    /// the file name (Dovecot's `maildir_mail_get_special`).
    pub fn pop3_ids(&self, format: Option<&UidlFormat>) -> Vec<(u32, String)> {
        let id = |(name, &Known { uid, .. }): (&Vec<u8>, &Known)| {
            let file_name = &*String::from_utf8_lossy(name);
            let guid = self.guids.get(&uid).map_or(file_name, String::as_str);
            let id = match self.saved_ids.get(&uid) {
                Some(saved) if saved.is_empty() => file_name.to_owned(),
                Some(saved) => saved.clone(),
                None => format?.id(&Variables { uid, uidvalidity: self.uidvalidity?, file_name, guid }),
            };
            Some((uid, id))
        };

        let mut ids = Vec::from_iter(self.by_name.iter().filter_map(id));
        ids.sort_unstable();
        ids
    }

    /// What is known of a message by the part of its name that does not change.
    pub fn get(&self, unique: &[u8]) -> Option<Known> {
        self.by_name.get(unique).copied()
    }
}

/// Those of the `folders` that the owner has subscribed to, by their levels. The inbox always counts as one.
///
/// `INBOX.Work` is a child of the inbox in Dovecot's file. In Courier's it is `Work`, because Courier puts the inbox in
/// front of each name. Either file may have been converted from the other, so a line that names no folder is also read
/// the other way.
pub fn subscriptions(top: &Beneath, maildir: &Path, folders: &[Found], report: &mut Report) -> HashSet<Vec<String>> {
    let inbox = vec![INBOX.to_owned()];
    let existing: HashSet<_> = folders.iter().map(|found| canonical(&found.levels)).collect();
    let mut named = HashSet::from([inbox.clone()]);
    for (file, has_prefix) in [("subscriptions", false), ("courierimapsubscribed", true)] {
        for levels in parse_subscriptions(lines(top, &maildir.join(file), report)) {
            let levels = canonical(&levels);
            let literal = existing.get(&levels);
            let stripped = levels.strip_prefix(inbox.as_slice()).and_then(|rest| existing.get(&canonical(rest)));
            named.extend(if has_prefix { stripped.or(literal) } else { literal.or(stripped) }.cloned());
        }
    }
    folders.iter().map(|found| found.levels.clone()).filter(|levels| named.contains(&canonical(levels))).collect()
}

/// The name of the inbox is case-insensitive (RFC 9051 section 5.1).
fn canonical(levels: &[String]) -> Vec<String> {
    match levels {
        [first, rest @ ..] if first.eq_ignore_ascii_case(INBOX) => [&[INBOX.to_owned()], rest].concat(),
        _ => levels.to_vec(),
    }
}

/// Version 2 has a first line `V<TAB>2` and tabs between levels. Before, the layout decides between dots and slashes,
/// and a namespace may have the other separator, so each line is returned in all three readings.
fn parse_subscriptions(lines: impl IntoIterator<Item = Vec<u8>>) -> Vec<Vec<String>> {
    let mut lines = lines.into_iter().peekable();
    let is_second = lines.next_if(|line| line == b"V\t2").is_some();
    let readings: &[&[u8]] = if is_second { &[b"\t"] } else { &[b".", b"/", b"./"] };
    let mut all = Vec::new();
    for line in lines.filter(|line| !line.is_empty()) {
        for separators in readings {
            all.push(line.split(|byte| separators.contains(byte)).map(decode_level).collect());
        }
    }
    all
}

/// The lines of a file that may be missing, without their ends.
pub fn lines(top: &Beneath, path: &Path, report: &mut Report) -> Vec<Vec<u8>> {
    top.or_report(path, top.file(path).and_then(read_lines), report)
}

fn read_lines(file: File) -> io::Result<Vec<Vec<u8>>> {
    let (mut file, mut all, mut line) = (BufReader::new(file), Vec::new(), Vec::new());
    while file.by_ref().take(MAILDIR_LINE_BYTES_MAX).read_until(b'\n', &mut line)? > 0 {
        if line.len() as u64 == MAILDIR_LINE_BYTES_MAX || line.contains(&0) {
            return Err(io::Error::other(format!(
                "line {} is too long or not UTF-8; the file is ignored",
                all.len() + 1
            )));
        }
        let mut text = line.as_slice();
        while let [0xef, 0xbb, 0xbf, rest @ ..] | [rest @ .., b'\r' | b'\n'] = text {
            text = rest;
        }
        all.push(text.to_vec());
        line.clear();
    }
    Ok(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(text: &str) -> Vec<Vec<u8>> {
        text.lines().map(|line| line.as_bytes().to_vec()).collect()
    }

    #[test]
    fn both_versions_of_the_uid_list_are_read() {
        let text = "3 V1275660208 N25022 G3085f01b7f11094c501100008c4a11c1\n\
                    25006 :1276528487.M364837P9451.host,S=1355,W=1394:2,\n\
                    25017 W2481 P000061c64c0b0b2b :1276533073.M242911P3632.host:2,F\n\
                    nonsense\n";
        let list = UidList::parse(lines(text));
        assert_eq!((list.uidvalidity, list.uidnext), (Some(1_275_660_208), 25_022));
        let first = list.get(b"1276528487.M364837P9451.host,S=1355,W=1394");
        assert_eq!(first, Some(Known { uid: 25_006, size: None }));
        assert_eq!(list.get(b"1276533073.M242911P3632.host"), Some(Known { uid: 25_017, size: Some(2_481) }));
        let old = UidList::parse(lines("1 1173189136 20221\n20220 1173189200.P1.host:2,S\n"));
        assert_eq!((old.uidvalidity, old.uidnext), (Some(1_173_189_136), 20_221));
        assert_eq!(old.get(b"1173189200.P1.host"), Some(Known { uid: 20_220, size: None }));
        assert_eq!(UidList::parse(lines("9 V1 N2\n1 :a\n")), UidList::default());
    }
}

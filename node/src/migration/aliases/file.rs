//! Reads aliases(5), with the files that it includes. Knows nothing of the node.

use super::targets::{self, Target};
use node_server::limits::spool::{ALIASES_FILE_BYTES_MAX, INCLUDES_MAX};
use node_server::text_file::{self, Text};
use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::path::Path;

/// The content of an aliases file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AliasFile {
    /// In the order of the file. Each has targets or discards.
    pub entries: Vec<AliasEntry>,
    /// Entries and single targets that do not carry over.
    pub skipped: Vec<Skipped>,
}

/// One name and where its mail goes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AliasEntry {
    /// As written, usually without a domain.
    pub name: String,
    /// Addresses as written, perhaps without a domain; those of included files too.
    pub targets: Vec<String>,
    /// Whether `/dev/null` is its only target.
    pub discards: bool,
    /// Where it begins, from 1.
    pub line: usize,
}

/// Something that does not carry over.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skipped {
    /// Where its entry begins, from 1.
    pub line: usize,
    /// The entry, or its name and the one target.
    pub text: String,
    /// Why.
    pub reason: String,
}

/// A line with its continuation lines.
struct LogicalLine {
    number: usize,
    text: String,
    is_utf8: bool,
}

/// Reads an aliases file. An entry whose included file cannot be read is skipped as a whole.
///
/// # Errors
/// When the file itself is unreadable, too large or not text.
pub fn read(path: &Path) -> io::Result<AliasFile> {
    let (mut file, mut first_lines) = (AliasFile::default(), BTreeMap::new());
    for line in logical_lines(&text(path)?) {
        if let Err(reason) = add(&mut file, &mut first_lines, &line, path.parent().unwrap_or(path)) {
            file.skipped.push(Skipped { line: line.number, text: line.text, reason });
        }
    }
    Ok(file)
}

fn text(path: &Path) -> io::Result<Text> {
    Text::decode(&text_file::bytes(File::open(path)?, ALIASES_FILE_BYTES_MAX)?)
}

/// Without comments and empty lines.
fn lines(text: &Text) -> impl Iterator<Item = LogicalLine> {
    (1_usize..).zip(text.as_str().lines()).filter_map(move |(number, line)| {
        let line = targets::before_remark(line).trim_end();
        let is_utf8 = line.is_ascii() || text.guessed_lines().binary_search(&number).is_err();
        (!line.is_empty()).then(|| LogicalLine { number, text: line.to_owned(), is_utf8 })
    })
}

fn logical_lines(text: &Text) -> Vec<LogicalLine> {
    let mut joined: Vec<LogicalLine> = Vec::new();
    for line in lines(text) {
        match joined.last_mut() {
            Some(last) if line.text.starts_with([' ', '\t']) => {
                last.text.push_str(&line.text);
                last.is_utf8 &= line.is_utf8;
            }
            _ => joined.push(line),
        }
    }
    joined
}

fn add(
    file: &mut AliasFile,
    first_lines: &mut BTreeMap<String, usize>,
    line: &LogicalLine,
    folder: &Path,
) -> Result<(), String> {
    let (name, rest) = targets::split_name(&line.text).ok_or("expected NAME: TARGET, …")?;
    let first = *first_lines.entry(name.trim_matches('"').to_lowercase()).or_insert(line.number);
    if first != line.number {
        return Err(format!("the entry of line {first} has the same name and applies"));
    }
    let mut found = Vec::new();
    expand(rest, folder, &mut 0, &mut found)?;
    if found.is_empty() {
        return Err("no targets".to_owned());
    }
    check_encoding(line, name, &found)?;
    let discards = found.iter().all(|target| *target == Target::Discard);
    let mut entry = AliasEntry { name: name.to_owned(), targets: Vec::new(), discards, line: line.number };
    for target in found {
        let (target, kind) = match target {
            Target::Address(address) => {
                entry.targets.push(address);
                continue;
            }
            Target::Command(command) => (command, "commands"),
            Target::File(path) => (path, "files"),
            Target::Discard | Target::Include(_) => continue,
        };
        let reason = format!("mailnode does not deliver to {kind}");
        file.skipped.push(Skipped { line: line.number, text: format!("{name}: {target}"), reason });
    }
    if discards || !entry.targets.is_empty() {
        file.entries.push(entry);
    }
    Ok(())
}

/// A guessed encoding may name another mailbox. In a comment or display name it does no harm.
fn check_encoding(line: &LogicalLine, name: &str, found: &[Target]) -> Result<(), String> {
    let is_exact = |target: &Target| !matches!(target, Target::Address(address) if !address.is_ascii());
    if line.is_utf8 || (name.is_ascii() && found.iter().all(is_exact)) {
        Ok(())
    } else {
        Err("an address is not UTF-8; save the file as UTF-8".to_owned())
    }
}

fn expand(list: &str, folder: &Path, includes: &mut usize, found: &mut Vec<Target>) -> Result<(), String> {
    for target in targets::parse(list)? {
        let Target::Include(path) = target else {
            found.push(target);
            continue;
        };
        *includes += 1;
        if *includes > INCLUDES_MAX {
            return Err(format!("a file includes itself, or too many are included (limit: {INCLUDES_MAX} files)"));
        }
        let path = folder.join(path);
        let about = |reason: String| format!("{}: {reason}", path.display());
        // A list may belong to a user, and opening a FIFO would never return.
        if !path.metadata().map_err(|error| about(error.to_string()))?.is_file() {
            return Err(about("not a regular file".to_owned()));
        }
        let included = text(&path).map_err(|error| about(error.to_string()))?;
        for line in lines(&included) {
            let before = found.len();
            expand(&line.text, folder, includes, found)?;
            check_encoding(&line, "", found.split_at(before).1).map_err(about)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(content: impl AsRef<[u8]>) -> AliasFile {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("staff"), "# staff\nann\nbob@example.net, cy\n").unwrap();
        std::fs::write(folder.path().join("loop"), ":include:loop\n").unwrap();
        std::fs::write(folder.path().join("aliases"), content).unwrap();
        read(&folder.path().join("aliases")).unwrap()
    }

    fn shown(file: &AliasFile) -> Vec<String> {
        file.entries.iter().map(|entry| format!("{} {}={}", entry.line, entry.name, entry.targets.join(";"))).collect()
    }

    #[test]
    fn every_form_of_an_entry_is_read() {
        let file = parsed(
            "# comment\npostmaster:    root\nroot: \\root, ann@example.net,\n # between\n\tbob cy # remark\n\n\
             \"a: b\" : \"Lee, Ann\" <ann@example.net>, bob (Bob, Jr.), \"c d\"@example.net\n\
             staff: :include:staff, dee\nnobody: /dev/null\nboth: /dev/null, ann",
        );
        let expected = [
            "2 postmaster=root",
            "3 root=root;ann@example.net;bob;cy",
            "7 \"a: b\"=ann@example.net;bob;\"c d\"@example.net",
            "8 staff=ann;bob@example.net;cy;dee",
            "9 nobody=",
            "10 both=ann",
        ];
        assert_eq!(shown(&file), expected);
        assert_eq!(Vec::from_iter(file.entries.iter().filter(|entry| entry.discards).map(|entry| entry.line)), [9]);
        assert!(file.skipped.is_empty(), "{:?}", file.skipped);
    }

    #[test]
    fn what_does_not_carry_over_is_named_by_its_line() {
        let file = parsed(
            "rt: \"|/usr/bin/rt --queue a,b\", ann\nlog: /var/log/mail, /dev/null\nno colon\nRT: bob\nempty:\n\
             lost: ann, :include:missing\nloop: :include:loop\nopen: \"ann\n",
        );
        assert_eq!(shown(&file), ["1 rt=ann"]);
        assert_eq!(Vec::from_iter(file.skipped.iter().map(|skipped| skipped.line)), [1, 2, 3, 4, 5, 6, 7, 8]);
        assert_eq!(file.skipped[0].text, "rt: \"|/usr/bin/rt --queue a,b\"");
    }

    #[test]
    fn the_encoding_matters_only_in_addresses() {
        let file = parsed(b"\xef\xbb\xbfroot: ann,\r\n bob (J\xfcrgen)\r\n# B\xfcro\r\nb\xfcro: ann\r\n");
        assert_eq!(shown(&file), ["1 root=ann;bob"]);
        assert_eq!(Vec::from_iter(file.skipped.iter().map(|skipped| skipped.line)), [4]);
    }
}

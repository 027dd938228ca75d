//! Reads aliases(5), with the files that it includes. Knows nothing of the node.

use super::rights::Authors;
use super::targets::{self, Target};
use node_server::limits::spool::{ALIASES_FILE_BYTES_MAX, INCLUDES_MAX};
use node_server::text_file::{self, Text};
use std::collections::BTreeMap;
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
    let (content, authors) = text(path, &Authors::default())?;
    for line in logical_lines(&content) {
        if let Err(reason) = add(&mut file, &mut first_lines, &line, path.parent().unwrap_or(path), &authors) {
            file.skipped.push(Skipped { line: line.number, text: line.text, reason });
        }
    }
    Ok(file)
}

fn text(path: &Path, authors: &Authors) -> io::Result<(Text, Authors)> {
    if path == Path::new("/dev/null") {
        return Ok((Text::decode(b"")?, authors.clone()));
    }
    let (file, authors) = authors.open(path)?;
    Ok((Text::decode(&text_file::bytes(file, ALIASES_FILE_BYTES_MAX)?)?, authors))
}

/// Without comments and empty lines.
fn lines(text: &Text) -> impl Iterator<Item = LogicalLine> {
    (1_usize..).zip(text.as_str().lines()).filter_map(move |(number, line)| {
        let line = targets::before_remark(line).trim_end();
        let is_utf8 = text.is_exact(line);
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
    authors: &Authors,
) -> Result<(), String> {
    let (name, rest) = targets::split_name(&line.text).ok_or("expected NAME: TARGET, …")?;
    let first = *first_lines.entry(name.trim_matches('"').to_lowercase()).or_insert(line.number);
    if first != line.number {
        return Err(format!("the entry of line {first} has the same name and applies"));
    }
    let mut found = Vec::new();
    expand(rest, folder, authors, &mut 0, &mut found)?;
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
        Err(format!("an address {}", text_file::NOT_EXACT))
    }
}

fn expand(
    list: &str,
    folder: &Path,
    authors: &Authors,
    includes: &mut usize,
    found: &mut Vec<Target>,
) -> Result<(), String> {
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
        let (included, authors) = text(&path, authors).map_err(|error| about(error.to_string()))?;
        for line in lines(&included) {
            let before = found.len();
            expand(&line.text, folder, &authors, includes, found)?;
            check_encoding(&line, "", found.split_at(before).1).map_err(about)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;

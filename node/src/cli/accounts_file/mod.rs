//! Files of accounts: tables, JSON, and Dovecot's passwd-file. Reads and writes them; what an address
//! or hash must be is checked elsewhere. A wrong line spoils no other.

mod csv;
mod fields;
mod jsonl;
mod passwd;
mod suspect;
#[cfg(test)]
mod tests;

use super::arguments::FileFormat;
use crate::admin::ImportItem;
use crate::table_file::encoding_note;
use crate::text_file::Text;
use std::path::Path;

/// What a file holds.
pub struct Accounts {
    /// In the order of the file.
    pub lines: Vec<Line>,
    /// What was skipped or guessed.
    pub notes: Vec<String>,
}

/// A line that holds an account, or should.
#[derive(Debug, PartialEq)]
pub struct Line {
    /// Counted from 1, header and empty lines included.
    pub number: usize,
    /// The account, or what is wrong with the line. Says nothing of passwords and hashes.
    pub item: Result<ImportItem, Wrong>,
}

/// A line that cannot be read.
#[derive(Debug, PartialEq)]
pub struct Wrong {
    /// The address, if the line gives one.
    pub address: String,
    /// Why.
    pub reason: String,
}

impl Wrong {
    fn new(reason: impl Into<String>) -> Wrong {
        Wrong { address: String::new(), reason: reason.into() }
    }
}

/// The format to write, by the extension of the file.
pub fn format_of(path: &Path) -> FileFormat {
    match path.extension().and_then(|end| end.to_str()).map(str::to_ascii_lowercase).as_deref() {
        Some("jsonl" | "ndjson" | "json") => FileFormat::Jsonl,
        _ => FileFormat::Csv,
    }
}

/// Reads a file. Without `format`, its content decides.
///
/// # Errors
/// When no line can be read, as in an empty file or a table without a header.
pub fn parse(bytes: &[u8], format: Option<FileFormat>) -> Result<Accounts, String> {
    let text = Text::decode(bytes).map_err(|error| error.to_string())?;
    let content = text.as_str();
    let mut accounts = match format {
        _ if content.trim().is_empty() => return Err("the file is empty".to_owned()),
        Some(FileFormat::Jsonl) => jsonl::parse(content)?,
        None if jsonl::is_json(content) => jsonl::parse(content)?,
        None if passwd::is_passwd_file(content) => passwd::parse(content),
        Some(FileFormat::Csv) | None => return csv::parse(&text).map(with_hash_note),
    };
    accounts.notes.extend(encoding_note(&text));
    Ok(with_hash_note(accounts))
}

fn with_hash_note(mut accounts: Accounts) -> Accounts {
    let is_suspect = |item: &ImportItem| item.password.as_deref().is_some_and(suspect::resembles_hash);
    if let Some(Line { number, .. }) = accounts.lines.iter().find(|line| line.item.as_ref().is_ok_and(is_suspect)) {
        accounts.notes.push(format!(
            "values that look like hashes were taken as plain passwords, first on line {number}; \
             a hash needs its scheme, such as {{PLAIN-MD5}}"
        ));
    }
    accounts
}

/// What a file of this form begins with.
pub fn header(format: FileFormat) -> &'static str {
    match format {
        FileFormat::Csv => csv::HEADER,
        FileFormat::Jsonl => "",
    }
}

/// The line of an account, with its end.
pub fn write(item: &ImportItem, format: FileFormat) -> String {
    match format {
        FileFormat::Csv => csv::write(item),
        FileFormat::Jsonl => jsonl::write(item),
    }
}

//! Files of accounts: tables, JSON, and Dovecot's passwd-file. Reads and writes them; what an address
//! or hash must be is checked elsewhere. A wrong line spoils no other.

mod addresses;
mod csv;
mod fields;
mod jsonl;
mod origin;
pub mod passwd;
mod suspect;
#[cfg(test)]
mod tests;

use crate::table_file::encoding_note;
use crate::text_file::{NOT_EXACT, Text};
use mail_api::admin::ImportItem;
use mail_operations::admin::people::account_lines::{Accounts, Line, Wrong};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// By the number of their account's line.
pub type Quotas = BTreeMap<usize, passwd::Quota>;

/// What was skipped in any line, each remark once.
type Notes = BTreeSet<String>;

/// The form of a file of accounts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum FileFormat {
    /// RFC 4180, with a header line
    Csv,
    /// One JSON object per line
    Jsonl,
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
    let mut quotas = Quotas::new();
    let mut accounts = parse_with_quotas(bytes, format, &mut quotas)?;
    if !quotas.is_empty() {
        accounts.notes.push("quotas were skipped; `mailnode account import` sets them".to_owned());
    }
    Ok(accounts)
}

/// As [`parse`], and adds the quotas of a passwd-file to `quotas`.
///
/// # Errors
/// As [`parse`].
pub fn parse_with_quotas(bytes: &[u8], format: Option<FileFormat>, quotas: &mut Quotas) -> Result<Accounts, String> {
    let text = Text::decode(bytes).map_err(|error| error.to_string())?;
    let mut accounts = parse_text(&text, format, quotas)?;
    for line in &mut accounts.lines {
        if let Ok(item) = &line.item
            && let Some(field) = guessed_field(item, &text)
        {
            let reason = format!("{field} {NOT_EXACT}, or use `mailnode account import --encoding`");
            line.item = Err(Wrong { address: item.address.clone(), reason });
        }
    }
    Ok(accounts)
}

/// A wrong guess of the encoding garbles a name, which shows. In a password it would lock the user out, and in an
/// address it would name another mailbox.
fn guessed_field(item: &ImportItem, text: &Text) -> Option<&'static str> {
    let mut secrets = item.password.iter().chain(&item.hash);
    if secrets.any(|secret| !text.is_exact(secret)) {
        return Some("the password");
    }

    let mut addresses = item.aliases.iter().chain(&item.send_as).chain([&item.address]);
    addresses.any(|address| !text.is_exact(address)).then_some("an address")
}

fn parse_text(text: &Text, format: Option<FileFormat>, quotas: &mut Quotas) -> Result<Accounts, String> {
    let content = text.as_str();
    let mut accounts = match format {
        _ if content.trim().is_empty() => return Err("the file is empty".to_owned()),
        Some(FileFormat::Jsonl) => jsonl::parse(content)?,
        None if jsonl::is_json(content) => jsonl::parse(content)?,
        None if passwd::is_passwd_file(content) => passwd::parse(content, quotas),
        Some(FileFormat::Csv) | None => return csv::parse(text),
    };
    accounts.notes.extend(encoding_note(text));
    Ok(accounts)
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

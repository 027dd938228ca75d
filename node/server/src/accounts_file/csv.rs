//! Accounts as a table (RFC 4180). A cell that a spreadsheet would run as a formula is written after an apostrophe,
//! which reading removes.

use super::{Accounts, Line, Wrong, fields};
use crate::table_file::{self, Cells, Row};
use crate::text_file::Text;
use mail_api::admin::ImportItem;

/// The header of a file that is written here.
pub const HEADER: &str = "address,name,hash,aliases,admin,disabled,send_as\n";

pub fn parse(text: &Text) -> Result<Accounts, String> {
    let table = table_file::parse(text, fields::COLUMNS)?;
    let account = |cells| fields::account(|column| value(&cells, column).map(str::to_owned));
    let line = |row: Row| Line { number: row.line, item: row.cells.map_err(Wrong::new).and_then(account) };
    Ok(Accounts { lines: table.rows.into_iter().map(line).collect(), notes: table.notes })
}

fn value<'a>(cells: &'a Cells, column: &str) -> Result<&'a str, String> {
    let cell = cells.get(column);
    // Passwords are never exported, so an apostrophe is part of them.
    if column == "password" || column == "hash" && cell.starts_with("{PLAIN}") {
        return cells.secret(column);
    }
    Ok(cell.strip_prefix('\'').filter(|rest| needs_apostrophe(rest)).unwrap_or(cell))
}

/// The line of an account.
pub fn write(item: &ImportItem) -> String {
    let hash = item.hash.as_deref().unwrap_or_default();
    let flag = |is_set| if is_set { "true" } else { "" };
    let (admin, disabled) = (flag(item.admin), flag(item.disabled));
    let (aliases, send_as) = (fields::joined(&item.aliases), fields::joined(&item.send_as));
    let fields = [&item.address, &item.name, hash, &aliases, admin, disabled, &send_as];
    format!("{}\n", fields.map(cell).join(","))
}

/// Also quotes what the reader would take for padding or a comment, and what a spreadsheet may split.
fn cell(field: &str) -> String {
    let text = if needs_apostrophe(field) { format!("'{field}") } else { field.to_owned() };
    let needs_quotes = text.contains([',', ';', '"', '#', '\u{feff}']) || text.trim() != text;
    if needs_quotes { format!("\"{}\"", text.replace('"', "\"\"")) } else { text }
}

/// A formula that has apostrophes already gets one more, so that reading restores it.
fn needs_apostrophe(field: &str) -> bool {
    field.trim_start_matches('\'').trim_start().starts_with(['=', '+', '-', '@'])
}

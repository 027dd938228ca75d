//! Accounts as a table (RFC 4180). A cell that a spreadsheet would run as a formula is written after an apostrophe,
//! which reading removes.

use super::origin::{self, Origin};
use super::{Accounts, Line, Notes, Wrong, addresses, fields};
use crate::table_file::{self, Cells, Row, Table};
use crate::text_file::Text;
use mail_api::admin::ImportItem;
use std::collections::BTreeMap;

/// The header of a file that is written here.
pub const HEADER: &str = "address,name,hash,aliases,admin,disabled,send_as\n";

pub fn parse(text: &Text) -> Result<Accounts, String> {
    let table = table_file::parse(text, fields::COLUMNS)?;
    let origin = Origin::of(&Vec::from_iter(table.names.iter().map(String::as_str)));
    let (mut lines, mut notes) = (Vec::new(), Notes::new());
    notes.extend(lost_aliases_note(&table));
    notes.extend(unknown_state_note(&table)?);
    for Row { line: number, cells } in table.rows {
        let item = cells.map_err(Wrong::new).and_then(|cells| account(&cells, origin, &mut notes));
        lines.push(Line { number, item });
    }
    let notes = table.notes.into_iter().chain(notes).collect();
    Ok(Accounts { lines, notes, may_lack_passwords: origin == Origin::Provider })
}

fn lost_aliases_note(table: &Table) -> Option<String> {
    let is_lost = |row: &&Row| row.cells.as_ref().is_ok_and(|cells| addresses::is_type_name(cells.get("aliases")));
    let line = table.rows.iter().find(is_lost)?.line;
    Some(format!(
        "aliases are missing where PowerShell wrote the type of their list instead, first on line {line}; export with \
         Select-Object DisplayName,PrimarySmtpAddress,AccountDisabled,\
         @{{n='EmailAddresses';e={{$_.EmailAddresses -join ';'}}}}, or use `mailnode alias add` for accounts that exist"
    ))
}

/// The column that blocks users may have a title in a language that is not known here. Microsoft's lists of users have
/// such a column, so they are refused.
fn unknown_state_note(table: &Table) -> Result<Option<String>, String> {
    if table.skipped_flags.is_empty() || table.found.iter().any(|column| fields::STATES.contains(column)) {
        return Ok(None);
    }
    let doubt = format!(
        "no known column says who is blocked; if one of {:?} does, rename it to \"disabled\" or \"active\"",
        table.skipped_flags
    );
    if table.found.contains(&fields::PRINCIPAL) {
        return Err(format!("{doubt}, and otherwise remove these columns"));
    }
    Ok(Some(format!("all accounts arrive enabled: {doubt} before the import")))
}

fn account(cells: &Cells, origin: Origin, notes: &mut Notes) -> Result<ImportItem, Wrong> {
    let origin = origin.of_line(cells.get("hash"));
    let mut requoted = BTreeMap::<&str, String>::new();
    for column in fields::WITH_ADDRESSES.into_iter().filter(|_| origin == Origin::Export) {
        let cell = value(cells, column).map_err(Wrong::new)?;
        let stored = if column == "address" { vec![cell] } else { addresses::split(cell, &[]) };
        requoted.insert(column, origin::exported(&stored, notes));
    }
    let get = |column: &str| match requoted.get(column) {
        Some(text) => Ok(text.clone()),
        None => value(cells, column).map(str::to_owned),
    };
    fields::account(get, origin, notes)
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
    let [aliases, send_as] = [&item.aliases, &item.send_as].map(|list| addresses::all_quoted(list).join(" "));
    let address = addresses::quoted(&item.address);
    let fields = [&address, &item.name, hash, &aliases, admin, disabled, &send_as];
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

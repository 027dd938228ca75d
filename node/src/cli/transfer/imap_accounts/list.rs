//! The list of `import imap-accounts`: which account here gets the mail of which user there.

use super::super::imap_server::Endpoint;
use migration::{Credentials, ImapServer, print_line, read_token};
use node_server::limits::IMPORT_FILE_BYTES_MAX;
use node_server::table_file::{self, Cells, Columns};
use node_server::text_file::{self, NOT_EXACT, Text};
use std::collections::HashMap;
use std::fs::File;
use std::io;
use std::path::Path;

const COLUMNS: Columns =
    &[&["address", "email", "email address"], &["user", "user name", "login"], &["password"], &["token_file"]];

/// A row of the list.
pub struct Entry {
    /// Its line, from 1.
    pub line: usize,
    /// The account here; empty if the row cannot be read.
    pub address: String,
    /// The login, or what is wrong with the row.
    pub source: Result<ImapServer, String>,
}

/// Reads the list and prints what it skips. `shared` replaces the credentials of all rows.
pub fn read(file: &Path, endpoint: &Endpoint, shared: Option<&Credentials>) -> io::Result<Vec<Entry>> {
    let text = Text::decode(&text_file::file_bytes(File::open(file)?, IMPORT_FILE_BYTES_MAX)?)?;
    let table = table_file::parse(&text, COLUMNS).map_err(io::Error::other)?;
    table.notes.iter().for_each(|note| print_line(&format!("note: {}: {note}", file.display())));
    let (mut entries, mut lines) = (Vec::new(), HashMap::new());
    for row in table.rows {
        let address = row.cells.as_ref().map_or("", |cells| cells.get("address")).to_owned();
        let first = *lines.entry(address.to_lowercase()).or_insert(row.line);
        let source = row.cells.and_then(|cells| {
            if address.is_empty() {
                return Err("the address is missing".to_owned());
            }
            // Two imports at a time would not see each other's messages.
            if first != row.line {
                return Err(format!("line {first} has the same address; import a second source in a separate run"));
            }
            let user = Some(cells.get("user")).filter(|user| !user.is_empty()).unwrap_or(&address);
            Ok(endpoint.for_user(user, shared.cloned().map_or_else(|| credentials(&cells, &text, file), Ok)?))
        });
        entries.push(Entry { line: row.line, address, source });
    }
    if entries.is_empty() { Err(io::Error::other("the list has no accounts")) } else { Ok(entries) }
}

fn credentials(cells: &Cells, text: &Text, list: &Path) -> Result<Credentials, String> {
    match (cells.secret("password")?, cells.get("token_file")) {
        ("", "") => Err("no password or token_file; add one, or use --master-user or --token-file".to_owned()),
        (password, "") if !text.is_exact(password) => Err(format!("the password {NOT_EXACT}")),
        (password, "") => Ok(Credentials::Password(password.to_owned())),
        ("", file) => {
            let file = list.with_file_name(file);
            read_token(&file).map(|_| Credentials::TokenFile(file)).map_err(|error| error.to_string())
        }
        _ => Err("give either a password or a token_file".to_owned()),
    }
}

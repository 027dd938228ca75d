//! The fields of an account and their values, for tables and JSON alike.

use super::{Wrong, suspect};
use crate::table_file::Columns;
use mail::auth::passwords::foreign;
use mail_api::admin::ImportItem;

/// `active` is known because skipping it would enable the accounts that PostfixAdmin and mailcow have disabled.
pub const COLUMNS: Columns = &[
    &["address", "email", "email address", "username", "user", "e-mail-adresse"],
    &["name", "display name", "full name", "anzeigename"],
    &["password", "passwort", "kennwort"],
    &["hash", "password hash"],
    &["aliases", "alias", "aliasse"],
    &["admin"],
    &["disabled", "gesperrt"],
    &["active", "enabled", "aktiv"],
    &["send_as"],
];

/// The account whose fields `get` returns; a missing one is empty.
pub fn account(get: impl Fn(&str) -> Result<String, String>) -> Result<ImportItem, Wrong> {
    let address = get("address").map_err(Wrong::new)?.trim().to_owned();
    with_address(address.clone(), get).map_err(|reason| Wrong { address, reason })
}

fn with_address(address: String, get: impl Fn(&str) -> Result<String, String>) -> Result<ImportItem, String> {
    if address.is_empty() {
        return Err("the address is missing".to_owned());
    }
    let optional = |name| get(name).map(|value| Some(value).filter(|value| !value.is_empty()));
    let flag = |name| match get(name)?.trim().to_ascii_lowercase().as_str() {
        "" => Ok(None),
        // PostgreSQL writes the initials, and a German Excel translates what it saves.
        "true" | "t" | "yes" | "y" | "1" | "1.0" | "x" | "wahr" | "ja" => Ok(Some(true)),
        "false" | "f" | "no" | "n" | "0" | "0.0" | "falsch" | "nein" => Ok(Some(false)),
        _ => Err(format!("{name} must be true or false")),
    };
    let (password, hash) = match (optional("password")?, optional("hash")?) {
        (Some(password), None) if suspect::is_placeholder(&password) => {
            let reason = "the password is a placeholder or was changed by a spreadsheet";
            return Err(format!("{reason}; if it is right, put {{PLAIN}} before it"));
        }
        // Dovecot's SQL tables keep the hash in the column `password`.
        (Some(password), None) if foreign::is_hash(password.trim_start_matches('!')) => (None, Some(password)),
        given => given,
    };
    // `passwd -l` locks an account with an exclamation mark.
    let is_locked = hash.as_ref().is_some_and(|hash| hash.starts_with('!'));
    Ok(ImportItem {
        address,
        name: get("name")?,
        password,
        hash: hash.map(|hash| hash.trim_start_matches('!').to_owned()),
        aliases: list(&get("aliases")?),
        admin: flag("admin")? == Some(true),
        disabled: flag("disabled")? == Some(true) || flag("active")? == Some(false) || is_locked,
        send_as: list(&get("send_as")?),
    })
}

/// Addresses as one field. A local part that contains a separator is quoted, as in SMTP.
pub fn joined(addresses: &[impl AsRef<str>]) -> String {
    let word = |address: &str| match address.rsplit_once('@') {
        Some((local, domain)) if !local.starts_with('"') && local.contains(|c| is_separator(c) || c == '"') => {
            format!("\"{}\"@{domain}", local.replace('\\', "\\\\").replace('"', "\\\""))
        }
        _ => address.to_owned(),
    };
    addresses.iter().map(|address| word(address.as_ref().trim())).collect::<Vec<_>>().join(" ")
}

fn list(field: &str) -> Vec<String> {
    let (mut is_quoted, mut is_escaped) = (false, false);
    let words = field.split(|c| {
        is_quoted ^= c == '"' && !is_escaped;
        is_escaped = c == '\\' && !is_escaped;
        !is_quoted && is_separator(c)
    });
    words.filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

fn is_separator(c: char) -> bool {
    matches!(c, ';' | ',') || c.is_whitespace()
}

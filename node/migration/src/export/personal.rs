//! Writes an account's scripts, contacts, identities and calendars in the forms that `mailnode import` reads, and its
//! masked addresses.
//! Each export replaces the files of the previous one, and writes none for what is empty.

use super::super::folder_list::PERSONAL;
use super::super::report::Report;
use mail_api::admin::{TransferReply, TransferRequest};
use model::directory::inventory::Holding;
use node_server::admin::TransferClient;
use serde_json::{Value, json};
use std::collections::HashSet;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

/// Leaves room for a number and the extension in a file name of 255 bytes.
const STEM_BYTES_MAX: usize = 200;
/// So many fit one frame with the longest notes.
const MASKS_IN_CALL_MAX: usize = 50;

/// Writes to the path, or leaves it absent. Returns a description of what it wrote.
type Part = fn(&mut TransferClient, &Path, &mut Report) -> io::Result<Option<String>>;

/// The file or directory of each holding. Redirects are in their scripts.
const PARTS: [(Holding, &str, Part); 6] = [
    (Holding::Script, "sieve", scripts),
    (Holding::Contacts, "contacts.vcf", super::contacts::all),
    (Holding::Identities, "identities.json", identities),
    (Holding::Calendars, "calendars", super::calendars::export),
    (Holding::MaskedAddress, "masked-addresses.json", masked_addresses),
    (Holding::Contacts, "address-books", super::contacts::by_book),
];

/// A part that fails is a problem of the report, and keeps its earlier files.
pub fn export(node: &mut TransferClient, directory: &Path, report: &mut Report) {
    let directory = directory.join(PERSONAL);
    for (_, name, part) in PARTS {
        let (path, partial) = (directory.join(name), directory.join(format!("{name}.part")));
        let written = remove(&partial).and_then(|()| part(node, &partial, report)).and_then(|what| {
            remove(&path)?;
            what.map(|what| fs::rename(&partial, &path).map(|()| what)).transpose()
        });
        match written {
            Ok(Some(what)) => report.note(format!("{PERSONAL}/{name}"), what),
            Ok(None) => {}
            Err(error) => report.problem(format!("{PERSONAL}/{name}"), error.to_string()),
        }
    }
}

fn remove(path: &Path) -> io::Result<()> {
    match path.symlink_metadata() {
        Ok(found) if found.is_dir() => fs::remove_dir_all(path),
        Ok(_) => fs::remove_file(path),
        Err(_) => Ok(()),
    }
}

pub fn create(path: &Path) -> io::Result<File> {
    fs::create_dir_all(path.parent().unwrap_or(path))?;
    File::create_new(path)
}

pub fn call(node: &mut TransferClient, request: &TransferRequest) -> io::Result<TransferReply> {
    node.call(request).map_err(io::Error::other)
}

pub fn unexpected() -> io::Error {
    io::Error::other("unexpected reply from the node")
}

/// As Pigeonhole stores them: `.dovecot.sieve` links to the active one.
fn scripts(node: &mut TransferClient, directory: &Path, report: &mut Report) -> io::Result<Option<String>> {
    let TransferReply::Scripts { names, active } = call(node, &TransferRequest::Scripts)? else {
        return Err(unexpected());
    };
    let mut taken = HashSet::new();
    for name in &names {
        let TransferReply::Script(text) = call(node, &TransferRequest::Script { name: name.clone() })? else {
            return Err(unexpected());
        };
        let stem = stem(name, &mut taken);
        let file = format!("{stem}.sieve");
        if stem != *name {
            report.note(format!("script {name}"), format!("written as {file}, and imported under that name"));
        }
        create(&directory.join(&file))?.write_all(text.as_bytes())?;
        if active.as_ref() == Some(name) {
            std::os::unix::fs::symlink(&file, directory.join(".dovecot.sieve"))?;
        }
    }
    Ok((!names.is_empty()).then(|| "the Sieve scripts, for `mailnode import sieve`".to_owned()))
}

/// A name that stays within the directory, and differs from the `taken` ones in more than case.
pub fn stem(name: &str, taken: &mut HashSet<String>) -> String {
    let safe = name.get(..name.floor_char_boundary(STEM_BYTES_MAX)).unwrap_or_default().replace('/', "_");
    let safe = safe.strip_prefix('.').map_or_else(|| safe.clone(), |rest| format!("_{rest}"));
    let (mut stem, mut number) = (safe.clone(), 1);
    while !taken.insert(stem.to_lowercase()) {
        number += 1;
        stem = format!("{safe}-{number}");
    }
    stem
}

fn identities(node: &mut TransferClient, path: &Path, _: &mut Report) -> io::Result<Option<String>> {
    let request = TransferRequest::Jmap { method: "Identity/get".to_owned(), arguments: "{}".to_owned() };
    let all = listed(call(node, &request)?)?;
    let rows = Vec::from_iter(all.iter().filter_map(row));
    if rows.is_empty() {
        return Ok(None);
    }
    create(path)?.write_all((serde_json::to_string_pretty(&rows)? + "\n").as_bytes())?;
    Ok(Some("the identities, for `mailnode import identities`".to_owned()))
}

/// As JMAP shows them, deleted ones included.
fn masked_addresses(node: &mut TransferClient, path: &Path, _: &mut Report) -> io::Result<Option<String>> {
    let get = |arguments: Value| TransferRequest::Jmap {
        method: "MaskedEmail/get".to_owned(),
        arguments: arguments.to_string(),
    };
    let ids = listed(call(node, &get(json!({ "properties": ["id"] })))?)?;
    let mut all = Vec::new();
    for some in ids.chunks(MASKS_IN_CALL_MAX) {
        let wanted = Vec::from_iter(some.iter().map(|mask| &mask["id"]));
        all.extend(listed(call(node, &get(json!({ "ids": wanted })))?)?);
    }
    if all.is_empty() {
        return Ok(None);
    }
    create(path)?.write_all((serde_json::to_string_pretty(&all)? + "\n").as_bytes())?;
    Ok(Some("the masked addresses; `mailnode domain export` moves them, and another server needs aliases".to_owned()))
}

/// The objects in the reply to a JMAP `get`.
fn listed(reply: TransferReply) -> io::Result<Vec<Value>> {
    let TransferReply::Jmap(text) = reply else { return Err(unexpected()) };
    let response: Value = serde_json::from_str(&text)?;
    response.pointer("/methodResponses/0/1/list").and_then(Value::as_array).cloned().ok_or_else(unexpected)
}

/// A JMAP identity as a row of Roundcube's table. `None` for the account's own, as long as it is blank.
fn row(identity: &Value) -> Option<Value> {
    let text = |field: &str| identity[field].as_str().unwrap_or_default();
    let (plain, html, is_own) = (text("textSignature"), text("htmlSignature"), text("id") == "own");
    let (reply_to, bcc) = (address_list(&identity["replyTo"]), address_list(&identity["bcc"]));
    if is_own && [text("name"), plain, html, reply_to.as_str(), bcc.as_str()].iter().all(|it| it.is_empty()) {
        return None;
    }
    let (signature, other) = if html.is_empty() { (plain, "") } else { (html, plain) };
    let mut row = json!({
        "email": text("email"), "name": text("name"), "reply-to": reply_to, "bcc": bcc, "standard": is_own,
        "signature": signature, "html_signature": !html.is_empty(),
    });
    if !other.is_empty() {
        row.as_object_mut()?.insert("text_signature".to_owned(), other.into());
    }
    Some(row)
}

/// RFC 5322 section 3.4.
fn address_list(list: &Value) -> String {
    let one = |address: &Value| {
        let email = address["email"].as_str().unwrap_or_default();
        match address["name"].as_str().filter(|name| !name.is_empty()) {
            Some(name) => format!("\"{}\" <{email}>", name.replace('\\', "\\\\").replace('"', "\\\"")),
            None => email.to_owned(),
        }
    };
    Vec::from_iter(list.as_array().into_iter().flatten().map(one)).join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::inventory::Export;

    #[test]
    fn all_that_the_inventory_promises_is_exported() {
        for holding in Holding::ALL {
            let is_written = *holding == Holding::Redirect || PARTS.iter().any(|(of, ..)| of == holding);
            assert_eq!(is_written, holding.decisions().export == Export::Mailbox, "{holding:?}");
        }
    }

    #[test]
    fn names_of_scripts_stay_in_their_directory_and_apart() {
        let mut taken = HashSet::new();
        let stems = ["sort", "Sort", "../up", ".dovecot", "a/b", "a_b"].map(|name| stem(name, &mut taken));
        assert_eq!(stems, ["sort", "Sort-2", "_._up", "_dovecot", "a_b", "a_b-2"]);
        assert_eq!(stem(&"ü".repeat(256), &mut taken).len(), STEM_BYTES_MAX);
    }

    #[test]
    fn an_identity_keeps_its_addresses_and_both_signatures() {
        assert_eq!(row(&json!({ "id": "own", "email": "ann@example.org", "name": "" })), None);
        let reply_to = json!([{ "name": "Berg, \"A\"", "email": "a@example.org" }, { "email": "b@example.org" }]);
        let row = row(&json!({ "id": "x", "replyTo": reply_to, "textSignature": "A", "htmlSignature": "<b>A</b>" }));
        let row = row.unwrap();
        assert_eq!(row["reply-to"], r#""Berg, \"A\"" <a@example.org>, b@example.org"#);
        assert_eq!([&row["signature"], &row["text_signature"]], ["<b>A</b>", "A"]);
    }
}

//! Writes contacts as vCards: all in one file, and those of an account with several address books in a file for each.

use super::super::calendars::books::{BookFile, INDEX};
use super::super::report::Report;
use super::personal::{call, create, stem, unexpected};
use mail_api::admin::{AddressBookItem, MessageItem, TransferReply, TransferRequest};
use node_server::admin::TransferClient;
use protocols_jmap::contacts::export::of_vcard;
use std::collections::HashSet;
use std::io::{self, Write};
use std::path::Path;

/// How many cards were written, and how many cannot be converted.
#[derive(Default)]
struct Counts {
    written: u64,
    missing: u64,
}

pub fn all(node: &mut TransferClient, path: &Path, report: &mut Report) -> io::Result<Option<String>> {
    let mut file = None;
    let append = |text: &str| match &mut file {
        Some(open) => Write::write_all(open, text.as_bytes()),
        None => file.insert(create(path)?).write_all(text.as_bytes()),
    };
    let Counts { written, missing } = cards(node, |after| TransferRequest::Contacts { after }, append)?;

    if missing > 0 {
        report.leave_out("contacts", format!("{missing} cannot be written as vCards"));
    }
    report.contacts = written;
    Ok(file.map(|_| "the contacts, for `mailnode import contacts`".to_owned()))
}

pub fn by_book(node: &mut TransferClient, directory: &Path, _: &mut Report) -> io::Result<Option<String>> {
    let TransferReply::AddressBooks(books) = call(node, &TransferRequest::AddressBooks)? else {
        return Err(unexpected());
    };
    if books.len() < 2 {
        return Ok(None);
    }

    let (mut taken, mut index) = (HashSet::new(), Vec::new());
    for AddressBookItem { id, name, path, description } in books {
        let shown = if name.is_empty() { &id } else { &name };
        let file = format!("{}.vcf", stem(&shown.replace(char::is_control, "_"), &mut taken));
        let mut open = create(&directory.join(&file))?;
        let request = |after| TransferRequest::BookContacts { book: id.clone(), after };
        cards(node, request, |text| open.write_all(text.as_bytes()))?;
        index.push(BookFile { file, name, path, description });
    }

    create(&directory.join(INDEX))?.write_all((serde_json::to_string_pretty(&index)? + "\n").as_bytes())?;
    Ok(Some("the same contacts by address book; give this to `mailnode import contacts` instead".to_owned()))
}

/// Passes the cards to `append`, page by page.
fn cards(
    node: &mut TransferClient,
    request: impl Fn(Option<Vec<u8>>) -> TransferRequest,
    mut append: impl FnMut(&str) -> io::Result<()>,
) -> io::Result<Counts> {
    let (mut after, mut counts) = (None, Counts::default());
    loop {
        let (text, missing, last) = match node.call(&request(after)).map_err(io::Error::other)? {
            TransferReply::Contacts { text, missing, last } => (text, missing, last),
            TransferReply::ContactFile { id, hash, size, edit } => {
                let mut vcard = Vec::new();
                let item = MessageItem { uid: 0, hash, size, internal_date: 0, flags: 0 };
                node.read(&item, &mut vcard).map_err(io::Error::other)??;
                let text = of_vcard(&id, &vcard, edit.as_deref().map(str::as_bytes), true);
                let missing = u64::from(text.is_none());
                (text.unwrap_or_default(), missing, Some(id))
            }
            _ => return Err(unexpected()),
        };
        if last.is_none() {
            return Ok(counts);
        }

        append(&text)?;
        counts.written += text.lines().filter(|line| line.eq_ignore_ascii_case("END:VCARD")).count() as u64;
        counts.missing += missing;
        after = last;
    }
}

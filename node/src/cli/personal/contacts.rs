//! Imports contacts with the reader that webmail uses.

use super::{Failure, Report, TransferClient, call, invalid, read};
use crate::migration::Target;
use encoding_rs::Encoding;
use mail_api::admin::CollectionKind;
use model::AccountId;
use model::limits::{OBJECT_BYTES_PER_KIND_MAX, OBJECTS_CREATED_PER_HOUR_MAX, OBJECTS_PER_KIND_MAX};
use protocols::dav::import::Wanted;
use protocols::jmap::contacts::import::{self, Import};
use protocols::vcard::Unreadable;
use std::path::Path;

const NO_CONTACTS: &str =
    "no contacts found; expected vCards, or CSV with a header line and a column of names or addresses";

const NO_ROOM: &str = "imported without its original vCard, for which the account has no room; \
    to keep all of it, make room, delete the contact and import it again";

pub fn import(
    node: &mut TransferClient,
    file: &Path,
    encoding: Option<&'static Encoding>,
    mut book_name: Option<String>,
    report: &mut Report,
) -> Result<(), Failure> {
    let bytes = read(file, report)?;
    let too_many = || invalid(file, format!("more than {OBJECTS_PER_KIND_MAX} contacts"));
    // The node sets the account.
    let mut import = Import::with_encoding(AccountId(0), &bytes, encoding).ok_or_else(too_many)?;
    let (mut book, mut is_unchecked) = (None, book_name.is_none());
    while let Some(mut set) = import.next_request().and_then(|mut request| request.calls.pop()) {
        // Only now: a file without contacts creates no book.
        if let Some(name) = book_name.take() {
            book = Some(Target::open(node, CollectionKind::AddressBook, &Wanted::named(Some(&name)), report)?);
        }
        // A shared default book is refused. Before CardDAV starts, none is shared.
        if std::mem::take(&mut is_unchecked)
            && let Err(error) = Target::open(node, CollectionKind::AddressBook, &Wanted::default(), report)
            && !error.to_string().contains(::mail::dav::NOT_STARTED)
        {
            return Err(error.into());
        }
        if let Some(book) = &book {
            import::put_into(&book.id, &mut set);
        }
        let response = call(node, &set.method, set.arguments.into())?;
        import.done(&response).ok_or_else(|| invalid(file, "incomplete; run the command again to resume"))?;
    }
    let result = import.report();
    if result.cards == 0 && !bytes.trim_ascii().is_empty() {
        return Err(invalid(file, NO_CONTACTS));
    }
    if result.failed.iter().any(|failure| failure.error == Unreadable::TooWide.code()) {
        return Err(invalid(file, Unreadable::TooWide));
    }
    describe(result, report);
    Ok(())
}

fn describe(result: import::Report, report: &mut Report) {
    let place =
        |card, name: &str| if name.is_empty() { format!("contact {card}") } else { format!("contact {card} ({name})") };
    (report.copied, report.already_there) = (result.created as u64, result.known as u64);
    for failure in result.failed {
        report.problem(place(failure.card, &failure.name), reason(&failure.error));
    }
    for import::Incomplete { card, name, mut dropped } in result.incomplete {
        if dropped.pop_if(|last| last.as_str() == import::OWN_BYTES).is_some() {
            report.problem(place(card, &name), NO_ROOM.to_owned());
        }
        if dropped.is_empty() {
            continue;
        }
        let reason = format!("imported without what is invalid, ambiguous or too large: {}", dropped.join(", "));
        report.problem(place(card, &name), reason);
    }
    for column in result.noted_columns {
        report.note(format!("column {column:?}"), "added to the notes of the contacts");
    }
    if result.charset_guessed > 0 {
        let code_page = result.code_page.unwrap_or("windows-1252").replace("windows", "Windows");
        let remedy = "if names look wrong, delete these contacts and import them again with the right --encoding";
        let note = format!("not UTF-8, read as {code_page}; {remedy}");
        report.note(format!("{} of the contacts", result.charset_guessed), note);
    }
}

fn reason(code: &str) -> String {
    use Unreadable::{BadRow, Broken, Empty, NoEnd, SameUid, TooLarge};
    match ([BadRow, Broken, Empty, NoEnd, SameUid, TooLarge].iter().find(|known| known.code() == code), code) {
        (Some(known), _) => known.to_string(),
        (None, "overQuota") => format!(
            "the address book is full (limits: {OBJECTS_PER_KIND_MAX} contacts, {OBJECT_BYTES_PER_KIND_MAX} bytes)"
        ),
        (None, "rateLimit") => format!("at most {OBJECTS_CREATED_PER_HOUR_MAX} contacts can be added per hour"),
        (None, code) => format!("rejected by the node: {code}"),
    }
}

//! Imports contacts with the reader that webmail uses: from one file, or from all in a directory or a ZIP archive.

use super::{Failure, Report, TransferClient, call, invalid, read};
use encoding_rs::Encoding;
use mail_api::admin::CollectionKind;
use migration::{Bundle, Target};
use model::AccountId;
use model::limits::{OBJECT_BYTES_PER_KIND_MAX, OBJECTS_CREATED_PER_HOUR_MAX, OBJECTS_PER_KIND_MAX};
use node_server::limits::PERSONAL_FILE_BYTES_MAX;
use node_server::text_file::{self, Text};
use protocols_dav::import::Wanted;
use protocols_jmap::contacts::import::{self, Import};
use protocols_jmap::vcard::Unreadable;
use std::path::Path;

const NO_CONTACTS: &str =
    "no contacts found; expected vCards, or CSV with a header line and a column of names or addresses";

const NO_ROOM: &str = "imported without its original vCard, for which the account has no room; \
    to keep all of it, make room, delete the contact and import it again";

const NO_FILES: &str = "no contacts found; expected .vcf files, or the CSV of Google Takeout";

/// Parts of titles in Google's table of contacts, in lower case. A Takeout has tables of other products too.
const GOOGLE_TITLES: [&str; 3] = ["e-mail 1 - value", "phone 1 - value", "phonetic first name"];

/// What readpst writes for a contact without a name.
const QUIRK_READPST_NO_NAME: &[u8] = b"FN:(null)\n";

/// One run of the command.
struct Contacts<'a> {
    node: &'a mut TransferClient,
    encoding: Option<&'static Encoding>,
    book_name: Option<String>,
    /// The named book, once it is open.
    book: Option<Target>,
    is_book_checked: bool,
    report: &'a mut Report,
}

pub fn import(
    node: &mut TransferClient,
    path: &Path,
    encoding: Option<&'static Encoding>,
    book_name: Option<String>,
    report: &mut Report,
) -> Result<(), Failure> {
    let mut contacts = Contacts { node, encoding, book_name, book: None, is_book_checked: false, report };
    if let Some(bundle) = Bundle::open(path, contacts.report).map_err(|error| invalid(path, error))? {
        return contacts.import_all(path, bundle);
    }

    let bytes = read(path, contacts.report)?;
    Bundle::refuse_archive(&bytes).map_err(|error| invalid(path, error))?;
    contacts.import_file(path, &bytes, "")?.map_err(|reason| invalid(path, reason))
}

impl Contacts<'_> {
    /// A file that fails does not stop the others.
    fn import_all(&mut self, path: &Path, mut bundle: Bundle) -> Result<(), Failure> {
        let (members, mut others) = bundle.partition(|name| may_have_contacts(&path.join(name)));
        let mut has_contacts = false;
        for member in members {
            let name = &member.name;
            let outcome = match bundle.read(&member, PERSONAL_FILE_BYTES_MAX) {
                Ok(bytes) if is_other_table(Path::new(name), &bytes) => {
                    others.push(member);
                    continue;
                }
                Ok(bytes) => self.import_file(path, &bytes, &format!("{name}: "))?,
                Err(error) => Err(error.to_string()),
            };
            outcome.unwrap_or_else(|reason| self.report.problem(name, reason));
            has_contacts = true;
        }

        if let Some(first) = others.first() {
            let note = format!("files that are not read: {}, such as {}", others.len(), first.name);
            self.report.note(path.display().to_string(), note);
        }
        if has_contacts { Ok(()) } else { Err(invalid(path, NO_FILES)) }
    }

    /// `prefix` goes before each place in the report. The inner error is a fault of the file.
    fn import_file(&mut self, path: &Path, bytes: &[u8], prefix: &str) -> Result<Result<(), String>, Failure> {
        if let Err(error) = text_file::refuse_binary(bytes) {
            return Ok(Err(error.to_string()));
        }

        let lines = bytes.split_inclusive(|byte| *byte == b'\n').filter(|line| *line != QUIRK_READPST_NO_NAME);
        // The node sets the account.
        let Some(mut import) = Import::with_encoding(AccountId(0), &Vec::from_iter(lines).concat(), self.encoding)
        else {
            return Ok(Err(format!("more than {OBJECTS_PER_KIND_MAX} contacts")));
        };
        while let Some(mut set) = import.next_request().and_then(|mut request| request.calls.pop()) {
            // Only now: a file without contacts creates no book.
            self.open_book()?;
            if let Some(book) = &self.book {
                import::put_into(&book.id, &mut set);
            }
            let response = call(self.node, &set.method, set.arguments.into())?;
            import.done(&response).ok_or_else(|| invalid(path, "incomplete; run the command again to resume"))?;
        }

        let result = import.report();
        if result.cards == 0 && !bytes.trim_ascii().is_empty() {
            return Ok(Err(NO_CONTACTS.to_owned()));
        }
        if result.failed.iter().any(|failure| failure.error == Unreadable::TooWide.code()) {
            return Ok(Err(Unreadable::TooWide.to_string()));
        }
        describe(result, prefix, self.report);
        Ok(Ok(()))
    }

    fn open_book(&mut self) -> Result<(), Failure> {
        if std::mem::replace(&mut self.is_book_checked, true) {
            return Ok(());
        }
        let mut open = |wanted| Target::open(self.node, CollectionKind::AddressBook, &wanted, self.report);
        if let Some(name) = &self.book_name {
            self.book = Some(open(Wanted::named(Some(name)))?);
        } else {
            // A shared default book is refused.
            open(Wanted::default())?;
        }
        Ok(())
    }
}

/// Takeout has `PRODUCT/LABEL/LABEL.vcf` or `.csv`, with translated names.
/// readpst writes `contacts` or `NAME.contacts`.
fn may_have_contacts(path: &Path) -> bool {
    let kind = path.extension().or(path.file_name()).unwrap_or_default();
    let is_label = path.file_stem() == path.parent().and_then(Path::file_name);
    !Bundle::is_in_drive(path)
        && (kind.eq_ignore_ascii_case("vcf") || kind == "contacts" || (kind == "csv" && is_label))
}

fn is_other_table(name: &Path, bytes: &[u8]) -> bool {
    let is_googles = |text: Text| {
        let text = text.as_str().to_lowercase();
        GOOGLE_TITLES.iter().any(|title| text.contains(title))
    };
    name.extension().is_some_and(|extension| extension == "csv") && !Text::decode(bytes).is_ok_and(is_googles)
}

fn describe(result: import::Report, prefix: &str, report: &mut Report) {
    let place = |card, name: &str| match name {
        "" => format!("{prefix}contact {card}"),
        name => format!("{prefix}contact {card} ({name})"),
    };
    report.copied += result.created as u64;
    report.already_there += result.known as u64;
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
        report.note(format!("{prefix}column {column:?}"), "added to the notes of the contacts");
    }
    if let Some(code_page) = result.code_page {
        let remedy = "if names look wrong, delete these contacts and import them again with the right --encoding";
        let note = match code_page == encoding_rs::UTF_8.name() {
            true => format!("bytes that are not valid UTF-8 were replaced; {remedy}"),
            false => format!("not UTF-8, read as {code_page}; {remedy}"),
        };
        report.note(format!("{prefix}{} of the contacts", result.charset_guessed), note);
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

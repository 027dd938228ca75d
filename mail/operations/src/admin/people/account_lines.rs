//! The lines of a file of accounts between parsing and import, for the command line and the API alike.

use super::account_import::{Checked, check_alone};
use crate::admin::addresses::send_as::parse_grants;
use crate::limits::admin::{IMPORT_BATCH_ACCOUNTS_MAX, IMPORT_BATCH_BYTES_MAX, IMPORT_BATCH_PASSWORDS_MAX};
use mail_api::admin::ImportItem;
use mail_logins::auth::passwords::strength::Weak;
use model::directory::{domain_of, send_as};
use std::collections::HashMap;

/// What a file holds.
pub struct Accounts {
    /// In the order of the file.
    pub lines: Vec<Line>,
    /// What was skipped or guessed.
    pub notes: Vec<String>,
    /// Whether it comes from a provider that exports no passwords, so that a line without one is no mistake.
    pub may_lack_passwords: bool,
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
    /// Of a line without an address.
    pub fn new(reason: impl Into<String>) -> Wrong {
        Wrong { address: String::new(), reason: reason.into() }
    }
}

/// A line that is valid as far as is known.
pub struct Entry {
    /// Its number.
    pub line: usize,
    /// Its account.
    pub item: ImportItem,
    /// Why its password is easy to guess.
    pub weakness: Option<Weak>,
    /// Why its hash is easy to break.
    pub hash_weakness: Option<&'static str>,
    /// What it may do beyond its own domain.
    pub privileges: Vec<String>,
    has_password: bool,
}

/// Checks what needs no directory: the form of each line, and addresses that come twice.
/// `wrong` gets the number, address and reason of each such line.
pub fn check_lines(lines: Vec<Line>, mut wrong: impl FnMut(usize, String, String)) -> Vec<Entry> {
    let mut seen: HashMap<String, usize> = HashMap::new();
    let mut entries = Vec::new();
    for Line { number: line, item } in lines {
        let item = match item {
            Ok(item) => item,
            Err(Wrong { address, reason }) => {
                wrong(line, address, reason);
                continue;
            }
        };
        let checked = match check_alone(&item) {
            Ok(checked) => checked,
            Err(reason) => {
                wrong(line, item.address, reason);
                continue;
            }
        };
        let mut addresses = std::iter::once(checked.address()).chain(checked.aliases().iter().map(String::as_str));
        let earlier = addresses.find_map(|address| seen.get(address).map(|line| (address.to_owned(), *line)));
        if let Some((address, earlier)) = earlier {
            wrong(line, item.address, format!("{address} already appears on line {earlier}"));
            continue;
        }
        seen.insert(checked.address().to_owned(), line);
        seen.extend(checked.aliases().iter().map(|alias| (alias.clone(), line)));
        let (weakness, hash_weakness) = (checked.weakness(), checked.hash_weakness());
        let privileges = privileges(&item, &checked);
        entries.push(Entry { line, has_password: checked.has_password(), weakness, hash_weakness, privileges, item });
    }
    entries
}

/// What an account may do beyond its own domain. A file from a customer can claim any of it.
fn privileges(item: &ImportItem, checked: &Checked) -> Vec<String> {
    let is_foreign = |address: &str| domain_of(address) != domain_of(checked.address());
    let mut all = Vec::from_iter(item.admin.then(|| "administrator of the whole site".to_owned()));
    for grant in parse_grants(&item.send_as).unwrap_or_default() {
        if grant == send_as::ANY {
            all.push("may send as any address".to_owned());
        } else if is_foreign(&grant) {
            all.push(format!("may send as {grant}, outside its domain"));
        }
    }
    for alias in checked.aliases().iter().filter(|alias| is_foreign(alias)) {
        all.push(format!("has the alias {alias}, outside its domain"));
    }
    all
}

/// As many accounts as fit into one request, at least one.
pub fn next_batch(entries: &mut std::iter::Peekable<impl Iterator<Item = Entry>>) -> Vec<Entry> {
    let (mut batch, mut bytes, mut passwords) = (Vec::new(), 0, 0);
    while let Some(next) = entries.peek() {
        bytes += next.item.bytes();
        passwords += usize::from(next.has_password);
        let full = batch.len() == IMPORT_BATCH_ACCOUNTS_MAX
            || bytes > IMPORT_BATCH_BYTES_MAX
            || passwords > IMPORT_BATCH_PASSWORDS_MAX;
        if full && !batch.is_empty() {
            break;
        }
        batch.extend(entries.next());
    }
    batch
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batches_are_bounded_by_accounts_bytes_and_passwords() {
        let sizes = |entries: Vec<Entry>| {
            let mut entries = entries.into_iter().peekable();
            let mut sizes = Vec::new();
            while entries.peek().is_some() {
                sizes.push(next_batch(&mut entries).len());
            }
            sizes
        };
        let entry = |bytes: usize, has_password| {
            let item = ImportItem { address: "a".repeat(bytes), ..ImportItem::default() };
            Entry { line: 1, item, has_password, weakness: None, hash_weakness: None, privileges: Vec::new() }
        };
        let many = |count, bytes, has_password| (0..count).map(|_| entry(bytes, has_password)).collect::<Vec<_>>();
        assert_eq!(sizes(many(IMPORT_BATCH_ACCOUNTS_MAX + 1, 1, false)), [IMPORT_BATCH_ACCOUNTS_MAX, 1]);
        assert_eq!(sizes(many(IMPORT_BATCH_PASSWORDS_MAX + 1, 1, true)), [IMPORT_BATCH_PASSWORDS_MAX, 1]);
        assert_eq!(sizes(many(3, IMPORT_BATCH_BYTES_MAX / 2, false)), [2, 1]);
        assert_eq!(sizes(many(2, IMPORT_BATCH_BYTES_MAX * 2, false)), [1, 1]);
    }
}

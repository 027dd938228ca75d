//! The record between runs.

use super::*;
use crate::{MaildirSource, Report, Source};
use std::fs;
use std::path::Path;

#[test]
fn only_what_the_node_has_confirmed_is_recorded() {
    let data = tempfile::tempdir().unwrap();
    let (mut brought, labels) = (Brought::read(data.path(), 7).unwrap(), Labels::default());
    let folder = brought.folder(&["INBOX".to_owned()]);
    brought.set_target(folder, 3, true);
    brought.add(folder, ([1; 12], [1; 12]), &labels, false);
    brought.forget_unconfirmed();
    brought.add(folder, ([2; 12], [2; 12]), &labels, false);
    brought.add(folder, ([3; 12], [3; 12]), &labels, true);
    brought.confirm_sent().unwrap();
    brought.add(folder, ([4; 12], [4; 12]), &labels, false);

    let again = Brought::read(data.path(), 7).unwrap();
    assert_eq!(Vec::from_iter(again.entries.iter().map(|entry| entry.hash)), [[2; 12]]);
    assert!(again.target(folder) == Some(3) && again.has_subscribed(3));
    assert!(Brought::read(data.path(), 8).unwrap().entries.is_empty());
}

#[test]
fn a_pass_that_is_repeated_leaves_out_what_it_has_recorded() {
    let data = tempfile::tempdir().unwrap();
    let (mut brought, labels) = (Brought::read(data.path(), 7).unwrap(), Labels::default());
    for id in [1, 2] {
        brought.add(0, ([id; 12], [9; 12]), &labels, false);
    }
    brought.confirm_sent().unwrap();
    brought.add(0, ([3; 12], [9; 12]), &labels, false);
    let mut items = Vec::from([1, 2, 2, 3].map(|id| Item { id: Some([id; 12]), ..Item::default() }));
    brought.remove_recorded_after(1, 0, &mut items);
    assert_eq!(Vec::from_iter(items.iter().map(|item| item.id.unwrap()[0])), [1, 2, 3]);
}

#[test]
fn a_damaged_record_is_not_taken_for_an_empty_one() {
    let data = tempfile::tempdir().unwrap();
    for text in ["", "{\"folders\":[],\"scripts\":[]}\nshort"] {
        std::fs::write(data.path().join("postfix-import.7.mail"), text).unwrap();
        let error = Brought::read(data.path(), 7).err().unwrap();
        assert!(error.to_string().contains("postfix-import.7.mail"), "{error}");
    }
}

const TEXT: &str = "Subject: a\r\n\r\ntext\r\n";

/// With the message in each of these folders.
fn maildir(top: &Path, folders: &[&str]) -> MaildirSource {
    for folder in ["", ".A", ".B"] {
        let cur = top.join(folder).join("cur");
        fs::create_dir_all(&cur).unwrap();
        fs::create_dir_all(top.join(folder).join("new")).unwrap();
        match (folders.contains(&folder), cur.join("1.h:2,")) {
            (true, file) if !file.exists() => fs::write(file, TEXT).unwrap(),
            (false, file) if file.exists() => fs::remove_file(file).unwrap(),
            _ => {}
        }
    }
    MaildirSource::open(top).unwrap()
}

/// The folders from which the message is brought, given where the two passes and the copying meet it. The account
/// has it in `here`.
fn brought_from(here: &[&str], [first, second, copying]: [&[&str]; 3]) -> Vec<String> {
    let (top, mut brought) = (tempfile::tempdir().unwrap(), Brought::default());
    let hash = short(blake3::hash(TEXT.as_bytes()));
    for name in here {
        let folder = brought.folder(&[(*name).to_owned()]);
        brought.adopt_one(folder, hash);
    }
    let mut comparison = Comparison::new(&mut brought);
    comparison.list(&mut maildir(top.path(), first)).unwrap();
    comparison.add(&mut maildir(top.path(), second)).unwrap();
    comparison.finish();
    let (mut source, mut report, mut copied) = (maildir(top.path(), copying), Report::default(), Vec::new());
    for (at, folder) in source.folders(&mut report).unwrap().iter().enumerate() {
        let number = brought.folder(&folder.levels);
        for item in source.items(at, &mut report).unwrap() {
            let id = item.id.unwrap();
            if brought.claim(number, id, &item.labels).is_none() && !brought.may_have_moved(number, (id, hash)) {
                brought.add(number, (id, hash), &item.labels, false);
                copied.push(folder.levels.join("/"));
            }
        }
    }
    copied
}

#[test]
fn a_message_that_moves_during_a_run_is_not_taken_for_a_copy() {
    let (a, b, both): (&[&str], &[&str], &[&str]) = (&[".A"], &[".B"], &[".A", ".B"]);
    // A pass meets it in both folders if it moves while that pass is between them.
    for passes in [[a, a, b], [a, b, b], [both, b, b], [a, both, b], [a, a, both]] {
        assert_eq!(brought_from(&["A"], passes), Vec::<String>::new(), "{passes:?}");
    }
    assert_eq!(brought_from(&[], [a, a, both]).len(), 1);
    assert_eq!(brought_from(&[], [a, a, b]), ["B"]);
    assert_eq!(brought_from(&[], [both; 3]).len(), 2);
}

#[test]
fn a_message_that_the_account_had_counts_once_and_first_for_its_own_folder() {
    let (a, both): (&[&str], &[&str]) = (&[".A"], &[".A", ".B"]);
    assert_eq!(brought_from(&["Filed"], [a; 3]), Vec::<String>::new());
    assert_eq!(brought_from(&["A"], [both; 3]), ["B"]);
    assert_eq!(brought_from(&["B"], [both; 3]), ["A"]);
}

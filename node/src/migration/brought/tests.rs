//! The record between runs.

use super::*;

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
    assert_eq!(again.target(folder), (Some(3), true));
    assert!(Brought::read(data.path(), 8).unwrap().entries.is_empty());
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

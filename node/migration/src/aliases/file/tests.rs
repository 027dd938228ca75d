//! Aliases files in all their forms.

use super::*;

fn parsed(content: impl AsRef<[u8]>) -> AliasFile {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("staff"), "# staff\nann\nbob@example.net, cy\n").unwrap();
    std::fs::write(folder.path().join("loop"), ":include:loop\n").unwrap();
    std::fs::write(folder.path().join("aliases"), content).unwrap();
    read(&folder.path().join("aliases")).unwrap()
}

fn shown(file: &AliasFile) -> Vec<String> {
    file.entries.iter().map(|entry| format!("{} {}={}", entry.line, entry.name, entry.targets.join(";"))).collect()
}

#[test]
fn every_form_of_an_entry_is_read() {
    let file = parsed(
        "# comment\npostmaster:    root\nroot: \\root, ann@example.net,\n # between\n\tbob cy # remark\n\n\
         \"a: b\" : \"Lee, Ann\" <ann@example.net>, bob (Bob, Jr.), \"c d\"@example.net\n\
         staff: :include:staff, dee\nnobody: /dev/null\nboth: /dev/null, ann",
    );
    let expected = [
        "2 postmaster=root",
        "3 root=root;ann@example.net;bob;cy",
        "7 \"a: b\"=ann@example.net;bob;\"c d\"@example.net",
        "8 staff=ann;bob@example.net;cy;dee",
        "9 nobody=",
        "10 both=ann",
    ];
    assert_eq!(shown(&file), expected);
    assert_eq!(Vec::from_iter(file.entries.iter().filter(|entry| entry.discards).map(|entry| entry.line)), [9]);
    assert!(file.skipped.is_empty(), "{:?}", file.skipped);
}

#[test]
fn what_does_not_carry_over_is_named_by_its_line() {
    let file = parsed(
        "rt: \"|/usr/bin/rt --queue a,b\", ann\nlog: /var/log/mail, /dev/null\nno colon\nRT: bob\nempty:\n\
         lost: ann, :include:missing\nloop: :include:loop\nopen: \"ann\n",
    );
    assert_eq!(shown(&file), ["1 rt=ann"]);
    assert_eq!(Vec::from_iter(file.skipped.iter().map(|skipped| skipped.line)), [1, 2, 3, 4, 5, 6, 7, 8]);
    assert_eq!(file.skipped[0].text, "rt: \"|/usr/bin/rt --queue a,b\"");
}

#[test]
fn the_encoding_matters_only_in_addresses() {
    let file = parsed(b"\xef\xbb\xbfroot: ann,\r\n bob (J\xfcrgen)\r\n# B\xfcro\r\nb\xfcro: ann\r\n");
    assert_eq!(shown(&file), ["1 root=ann;bob"]);
    assert_eq!(Vec::from_iter(file.skipped.iter().map(|skipped| skipped.line)), [4]);
}

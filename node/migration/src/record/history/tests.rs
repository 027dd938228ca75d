//! Runs and reruns of an import, without a node.

use super::*;

/// What the next run reads. Here `unsaved` stands for the stored history.
fn reopen(history: &mut History) {
    let facts = std::mem::take(history).unsaved;
    facts.into_iter().for_each(|fact| history.note(fact));
}

/// The node has stored what was sent, and its facts.
fn settle(history: &mut History) {
    history.unsaved.extend(history.sent.concat());
    history.confirm_sent();
}

/// A run into an account whose user has deleted everything. Each word of `listing` is a folder: a letter for its
/// name, then a digit for each message. Mail expires in `j`, and `*` has all mail. Returns the new copies.
fn run(history: &mut History, source: &str, listing: &str) -> String {
    reopen(history);
    let folders = Vec::from_iter(listing.split(' ').map(|word| (word.as_bytes()[0], &word.as_bytes()[1..])));
    let targets = Vec::from_iter(folders.iter().filter(|(name, _)| *name != b'j').map(|(name, _)| [*name; 8]));
    history.open(source, &targets, &Replicated::default());

    for (at, (name, messages)) in folders.iter().enumerate() {
        history.enter(at, [*name; 8], *name == b'*');
        for message in *messages {
            if !history.keeps_out(&Item::default(), [*message; 12]) {
                history.add_sent([*message; 12], &Labels::default());
            }
        }
    }
    let (_, owed) = history.decide();
    history.enter_again(&owed);
    for message in folders.iter().flat_map(|(_, messages)| *messages) {
        history.takes_owed([*message; 12], &Labels::default());
    }

    let made = history.sent.iter().map(|facts| match facts[..] {
        [Fact::Copies { place: (hash, folder), .. }] => format!("{}{}", char::from(folder[0]), char::from(hash[0])),
        _ => "a recorded copy".to_owned(),
    });
    let made = Vec::from_iter(made).join(" ");
    settle(history);
    made
}

#[test]
fn a_rerun_copies_only_what_the_source_has_gained() {
    for (case, first, second, expected) in [
        ("deleted here", "a12", "a123", "a3"),
        ("a second copy", "a1", "a11", "a1"),
        ("moved to a later folder", "a12", "a2 b1", ""),
        ("moved to an earlier folder", "b12", "a1 b2", ""),
        ("its folder renamed", "a1", "b1", ""),
        ("copied to a later folder", "a1", "a1 b1", "b1"),
        ("copied to an earlier folder", "b1", "a1 b1", "a1"),
        ("moved and copied", "c1", "a1 b1", "b1"),
        ("moved, in two files of a Takeout", "a1", "b1 b1", ""),
        ("taken out of Junk", "j1", "a1 j", "a1"),
        ("archived in Gmail", "a1", "a *1", ""),
        ("labelled in Gmail", "*1", "a1 *1", ""),
    ] {
        let history = &mut History::default();
        run(history, "", first);
        assert_eq!(run(history, "", second), expected, "{case}");
        assert_eq!(run(history, "", second), "", "{case}, again");
    }
}

#[test]
fn nothing_moves_between_the_folders_of_two_sources() {
    let history = &mut History::default();
    run(history, "Work.mbox", "a1");
    assert_eq!(run(history, "Tax.mbox", "b1"), "b1");
    assert_eq!(run(history, "a later copy of Work.mbox", "a1"), "");
}

#[test]
fn only_what_the_node_has_confirmed_counts_as_deleted() {
    let history = &mut History::default();
    history.enter(0, [b'a'; 8], false);
    history.add_sent([b'1'; 12], &Labels::default());
    history.repeat();
    history.add_sent([b'2'; 12], &Labels::default());
    settle(history);
    history.add_sent([b'3'; 12], &Labels::default());
    assert_eq!(run(history, "", "a123"), "a1 a3");
}

#[test]
fn a_label_is_gained_until_the_node_has_confirmed_it() {
    let labels = |flags, names: &str| Labels { flags, keywords: names.split_whitespace().map(str::to_owned).collect() };
    let history = &mut History::default();
    history.add_sent([1; 12], &labels(1, "Work"));
    settle(history);

    for is_confirmed in [false, true] {
        reopen(history);
        let gained = history.gained([1; 12], &labels(5, "WORK Tax"));
        assert_eq!(gained, labels(4, "Tax"));
        history.add_present([1; 12], &gained);
        if is_confirmed {
            history.confirm_flags();
        }
    }

    reopen(history);
    assert_eq!(history.gained([1; 12], &labels(5, "Work Tax")), Labels::default());
    history.enter(1, [b'b'; 8], false);
    assert_eq!(history.gained([1; 12], &labels(1, "Work")), labels(1, "Work"));
}

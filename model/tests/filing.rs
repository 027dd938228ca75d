//! Mail that the scripts of its recipients have sorted.

use crate::common::{ANN, Group, body};
use model::mailbox::{FiledCopy, FilingRecipient, MailboxCommand, view};
use model::reply::Delivered;
use model::{AccountId, Flags, FolderId, OperationId, Refusal, Reply};

fn copy(body: u16, folder: &str, keywords: &[&str]) -> FiledCopy {
    let keywords = keywords.iter().map(|name| (*name).to_owned()).collect();
    FiledCopy { body, folder: Some(folder.to_owned()), flags: Flags::SEEN, keywords }
}

fn file(shard: &mut Group, message: u8, copies: Vec<FiledCopy>) -> Reply {
    let recipients = vec![FilingRecipient { account: ANN, copies }];
    let bodies = vec![body(1), body(2)];
    shard.mailbox(MailboxCommand::File { message: OperationId([message; 16]), bodies, recipients })
}

#[test]
fn all_copies_are_stored_with_their_flags_and_only_once() {
    let mut shard = Group::shard();
    let copies =
        || vec![copy(0, "Archive", &["work"]), copy(1, "Sent", &[]), copy(0, "none", &[]), copy(0, "inbox", &[])];
    let first = file(&mut shard, 1, copies());
    assert_eq!(first, Reply::Delivered(vec![Delivered::In { folder: shard.folder("Archive"), uid: 1 }]));
    // A folder that is not there is the inbox, which takes the same message once.
    let counts = |shard: &Group| ["Archive", "Sent", "INBOX"].map(|name| shard.uids(name).len());
    assert_eq!(counts(&shard), [1, 1, 1]);
    let archive = shard.folder("Archive");
    let state = view::states(&shard.rows, ANN, archive).unwrap()[0];
    assert!(state.flags.contains(Flags::SEEN) && state.flags != Flags::SEEN);
    assert_eq!(file(&mut shard, 1, copies()), first);
    assert_eq!(counts(&shard), [1, 1, 1]);
}

#[test]
fn a_discarded_message_is_remembered() {
    let mut shard = Group::shard();
    let nowhere = Reply::Delivered(vec![Delivered::In { folder: FolderId(0), uid: 0 }]);
    assert_eq!(file(&mut shard, 1, Vec::new()), nowhere);
    // The script was changed before the message was tried again.
    assert_eq!(file(&mut shard, 1, vec![copy(0, "INBOX", &[])]), nowhere);
    assert!(shard.uids("INBOX").is_empty());
}

#[test]
fn unknown_accounts_are_named_and_impossible_commands_refused() {
    let mut shard = Group::shard();
    let recipients = vec![FilingRecipient { account: AccountId(99), copies: vec![copy(0, "INBOX", &[])] }];
    let unknown = MailboxCommand::File { message: OperationId([1; 16]), bodies: vec![body(1)], recipients };
    assert_eq!(shard.mailbox(unknown), Reply::Delivered(vec![Delivered::NoAccount]));
    assert_eq!(file(&mut shard, 2, vec![copy(2, "INBOX", &[])]), Reply::Refused(Refusal::Limit));
    assert_eq!(file(&mut shard, 2, vec![copy(0, "INBOX", &[]); 65]), Reply::Refused(Refusal::Limit));
}

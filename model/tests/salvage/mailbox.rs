//! Which of the loser's messages return to their mailboxes.

use super::{bodies, deliver, expunge, fork, lost, put_back, put_back_one};
use crate::common::{ANN, Group, body, retaining};
use model::directory::DirectoryCommand;
use model::mailbox::{MailboxCommand, row};
use model::salvage::Comparison;
use model::{Command, Entry, Flags, OperationId, UidSet};

#[test]
fn lost_mail_returns_once_and_what_the_winner_deleted_stays_deleted() {
    for is_fork_known in [true, false] {
        let mut loser = Group::shard();
        deliver(&mut loser, 1);
        let (mut winner, at) = fork(&loser);
        [2, 3].into_iter().for_each(|n| deliver(&mut loser, n));
        loser.mailbox(MailboxCommand::CreateFolder { account: ANN, name: "Lost".into(), special_use: None });
        loser.append("Lost", 1, Flags::SEEN, &["kept"]);
        loser.append("Lost", 1, Flags::SEEN, &["kept"]);
        [5, 3].into_iter().for_each(|n| deliver(&mut winner, n));
        expunge(&mut winner, 1);
        let found = lost(&loser, &winner, at.filter(|_| is_fork_known));
        found.iter().chain(&found).for_each(|found| put_back_one(&mut winner, found));
        deliver(&mut winner, 2);
        assert_eq!((bodies(&winner, "INBOX"), bodies(&winner, "Lost")), (vec![5, 3, 2], vec![0, 0]));
        assert_eq!((winner.folder_row("Lost").unseen, winner.folder_row("Lost").keywords), (0, vec!["kept".into()]));
        assert!(winner.folder_row("INBOX").uidvalidity > loser.folder_row("Lost").uidvalidity);
    }
}

#[test]
fn mail_that_the_winner_has_had_since_the_fork_and_deleted_stays_deleted() {
    let mut loser = Group::shard();
    let (mut winner, at) = fork(&loser);
    [1, 2].into_iter().for_each(|n| deliver(&mut loser, n));
    deliver(&mut winner, 1);
    expunge(&mut winner, 1);
    put_back(&loser, &mut winner, at);
    assert_eq!(bodies(&winner, "INBOX"), [2]);
}

#[test]
fn a_moved_message_returns_although_both_sides_took_it_from_the_same_place() {
    let mut loser = Group::shard();
    deliver(&mut loser, 1);
    let (mut winner, at) = fork(&loser);
    let [source, archive, trash] = ["INBOX", "Archive", "Trash"].map(|name| loser.folder(name));
    let uids = UidSet::range(1, 1);
    for (shard, destination) in [(&mut loser, archive), (&mut winner, trash)] {
        shard.mailbox(MailboxCommand::Copy { account: ANN, source, destination, uids: uids.clone(), remove: true });
    }
    winner.mailbox(MailboxCommand::Copy { account: ANN, source: trash, destination: source, uids, remove: true });
    expunge(&mut winner, 2);
    put_back(&loser, &mut winner, at);
    assert_eq!(bodies(&winner, "Archive"), [1]);
}

#[test]
fn a_replica_that_is_only_behind_has_lost_nothing() {
    let mut behind = Group::shard();
    deliver(&mut behind, 1);
    let (mut winner, _) = fork(&behind);
    expunge(&mut winner, 1);
    assert_eq!(lost(&behind, &winner, None), []);
}

#[test]
fn a_moved_message_outlives_its_original_and_a_deleted_one_stays_retained() {
    let mut loser = Group::shard();
    deliver(&mut loser, 1);
    let (mut winner, at) = fork(&loser);
    let [source, destination] = ["INBOX", "Archive"].map(|name| loser.folder(name));
    loser.mailbox(MailboxCommand::Copy { account: ANN, source, destination, uids: UidSet::range(1, 1), remove: true });
    deliver(&mut loser, 2);
    expunge(&mut loser, 2);
    expunge(&mut winner, 1);
    put_back(&loser, &mut winner, at);
    assert_eq!((bodies(&winner, "INBOX"), bodies(&winner, "Archive")), (vec![], vec![1]));
    assert!(winner.retained(ANN).iter().any(|(_, item)| item.message().unwrap().hash == body(2).hash));
}

#[test]
fn mail_that_went_with_its_account_returns_at_every_stage_of_the_reaping() {
    for (reaps, is_fork_known) in (0..40).flat_map(|reaps| [(reaps, true), (reaps, false)]) {
        let mut loser = Group::shard();
        deliver(&mut loser, 1);
        let (mut winner, at) = fork(&loser);
        [2, 3].into_iter().for_each(|n| deliver(&mut loser, n));
        let mut both = loser.clone();
        for shard in [&mut loser, &mut both] {
            shard.mailbox(MailboxCommand::RemoveAccount { account: ANN });
        }
        (0..reaps).for_each(|_| drop(loser.apply(retaining(MailboxCommand::ReapPart { account: ANN, count: 1 }))));
        assert!(reaps < 39 || row::account(&loser.rows, ANN).unwrap().is_none());
        both.reap();
        assert!(lost(&loser, &both, None).iter().all(|lost| lost.body().is_none()), "removed on both sides");
        let before = winner.folder_row("INBOX").uidvalidity;
        put_back(&loser, &mut winner, at.filter(|_| is_fork_known));
        let mut inbox = bodies(&winner, "INBOX");
        inbox.sort_unstable();
        assert_eq!(inbox, [1, 2, 3], "after {reaps} entries");
        assert!(winner.folder_row("INBOX").uidvalidity > before);
    }
}

#[test]
fn an_operation_is_lost_only_while_the_winner_would_remember_it() {
    let has_lost = |loser: &Group, winner: &Group| {
        let comparison = Comparison { group: loser.group, loser: &loser.rows, winner: &winner.rows, fork: None };
        comparison.has_lost_operation().unwrap()
    };
    let mut loser = Group::shard();
    deliver(&mut loser, 1);
    let (mut winner, _) = fork(&loser);
    deliver(&mut winner, 2);
    assert!(!has_lost(&loser, &winner));
    deliver(&mut loser, 3);
    assert!(has_lost(&loser, &winner));
    let later = winner.entry(Command::Directory(DirectoryCommand::SkipAccountIds));
    let operation = OperationId::new(later.proposed_at + model::limits::OPERATION_MEMORY_MS, [1; 10]);
    winner.apply_entry(&Entry { operation, ..later });
    assert!(!has_lost(&loser, &winner));
}

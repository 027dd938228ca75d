//! After a recovery no number that a lost history may have assigned is assigned again (I6).

use crate::common::{ANN, Group, LOG_START_MS};
use model::limits::RESYNCED_PER_ENTRY;
use model::mailbox::changes::{self, Since};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::{MailboxCommand, lookup};
use model::{AccountId, Command, Entry, Flags, GroupId};

fn resync(shard: &mut Group, seconds: u64, is_first: bool) {
    let entry = shard.entry(Command::Mailbox(MailboxCommand::Resync { is_first }));
    shard.apply_entry(&Entry { proposed_at: LOG_START_MS + seconds * 1000, ..entry });
}

/// Changes mail, folders and objects. Returns UIDVALIDITY, HIGHESTMODSEQ, the new folder's id and the account's state.
fn work(shard: &mut Group) -> [u64; 4] {
    shard.mailbox(MailboxCommand::CreateAccount { account: ANN, address: "ann@example.org".into() });
    while shard.index_part(10) {}
    shard.append("INBOX", 1, Flags::NONE, &[]);
    shard.mailbox(MailboxCommand::CreateFolder { account: ANN, name: "New".into(), special_use: None });
    let changes = vec![ObjectChange { id: vec![1], action: ObjectAction::Create(vec![2].into()) }];
    let changes = ObjectChanges { kind: Kind::IDENTITY, if_in_state: None, changes };
    shard.mailbox(MailboxCommand::Objects { account: ANN, changes });
    let (inbox, index) = (shard.folder_row("INBOX"), lookup::index(&shard.rows, ANN).unwrap().unwrap());
    [inbox.uidvalidity.into(), inbox.highest_modseq, shard.folder("New").0, index.modseq]
}

fn knows(shard: &Group, state: u64) -> [bool; 4] {
    let (rows, since) = (&shard.rows, &Since::state(state));
    [
        changes::emails(rows, ANN, since, 9).unwrap().is_some(),
        changes::threads(rows, ANN, since, 9).unwrap().is_some(),
        changes::mailboxes(rows, ANN, since, 9).unwrap().is_some(),
        changes::objects(rows, ANN, Kind::IDENTITY, since, 9).unwrap().is_some(),
    ]
}

#[test]
fn each_recovery_of_one_copy_continues_above_the_histories_before() {
    let mut just_recovered = Group::shard();
    resync(&mut just_recovered, 1, true);
    for copy in [Group::shard(), Group::first_shard(), Group::new(GroupId(1)), just_recovered] {
        let mut lost = work(&mut copy.clone());
        for seconds in [2, 3] {
            let mut shard = copy.clone();
            resync(&mut shard, seconds, true);
            let now = work(&mut shard);
            assert!(now.iter().zip(lost).all(|(now, lost)| *now > lost), "{now:?} after {lost:?}");
            assert!(u32::try_from(now[2]).is_ok());
            assert_eq!((knows(&shard, lost[3]), knows(&shard, now[3])), ([false; 4], [true; 4]));
            lost = now;
        }
    }
}

#[test]
fn many_accounts_take_several_entries() {
    let mut shard = Group::new(GroupId(1));
    for account in (0..=RESYNCED_PER_ENTRY as u64).map(AccountId) {
        shard.mailbox(MailboxCommand::CreateAccount { account, address: "a@example.org".into() });
    }
    for (is_first, left) in [(true, 1), (false, 0)] {
        resync(&mut shard, 5, is_first);
        let accounts = lookup::accounts(&shard.rows, None, usize::MAX).unwrap();
        assert_eq!(accounts.iter().filter(|(_, index)| index.floor == 0).count(), left);
    }
}

//! Random commands on an indexed account against a count of everything there is, and against a client that only hears of
//! changes. Also while an account of an earlier format is being indexed.

use crate::common::commands::{command, command_of_format_4};
use crate::common::{ANN, Group};
use model::Flags;
use model::mailbox::changes::{self, Changes, Since};
use model::mailbox::email::{self, EmailId, Location};
use model::mailbox::lookup;
use model::mailbox::row::{self, MessageState};
use model::mailbox::thread::{self, ThreadId};
use model::mailbox::{MailboxCommand, NewMessage, view};
use model::{Command, FolderId, codec, key};
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

fn rows_of(shard: &Group, table: u8) -> impl Iterator<Item = (&Vec<u8>, &Vec<u8>)> {
    shard.rows.rows().iter().filter(move |(key, _)| key[0] == table)
}

/// Compares every counter with a count of messages and threads, and every Email with the places of its body.
fn recount(shard: &Group) {
    let mut shard = shard.clone();
    shard.reap();
    let index = lookup::index(&shard.rows, ANN).unwrap().expect("the account is indexed");
    let mut places: BTreeMap<EmailId, BTreeSet<Location>> = BTreeMap::new();
    let mut threads: BTreeMap<ThreadId, BTreeSet<(_, EmailId)>> = BTreeMap::new();
    let mut sums = (0, 0);
    for folder in view::folders(&shard.rows, ANN).unwrap() {
        let (mut listed, mut unread, mut unread_messages) = (BTreeSet::new(), BTreeSet::new(), 0);
        for MessageState { uid, flags, .. } in view::states(&shard.rows, ANN, folder.id).unwrap() {
            let message = row::message(&shard.rows, ANN, folder.id, uid).unwrap().unwrap();
            let id = EmailId::of(&message.hash);
            let row = email::read(&shard.rows, ANN, id).unwrap().expect("a message has its Email");
            assert_eq!((row.hash(id), row.size), (message.hash, message.size));
            places.entry(id).or_default().insert(Location { folder: folder.id, uid });
            let arrival = (row.received, row.created, id != row.thread(id).founder);
            threads.entry(row.thread(id)).or_default().insert((arrival, id));
            if !flags.contains(Flags::DELETED) {
                listed.insert(row.thread(id));
                if !flags.intersects(Flags::SEEN | Flags::DRAFT) {
                    unread.insert(row.thread(id));
                    unread_messages += 1;
                }
            }
        }
        let counted = folder.row.index.as_ref().expect("a folder has its index");
        let counted = (counted.unread, counted.threads, counted.unread_threads);
        assert_eq!(counted, (unread_messages, listed.len() as u64, unread.len() as u64), "{}", folder.row.name);
        assert!(folder.row.highest_modseq <= index.modseq);
        sums = (sums.0 + folder.row.messages, sums.1 + folder.row.bytes);
    }
    assert_eq!((index.messages, index.bytes), sums);
    let emails: Vec<EmailId> = rows_of(&shard, b'E').filter_map(|(row, _)| key::trailing_email(row)).collect();
    assert_eq!(emails, places.keys().copied().collect::<Vec<_>>());
    for (id, places) in &places {
        let email = lookup::email(&shard.rows, ANN, *id).unwrap().unwrap();
        assert_eq!(email.locations.len(), places.len());
        assert_eq!(email.locations.into_iter().collect::<BTreeSet<_>>(), *places);
    }
    for (id, emails) in &threads {
        let members = lookup::thread(&shard.rows, ANN, *id).unwrap().unwrap();
        assert_eq!(members, emails.iter().map(|(_, id)| *id).collect::<Vec<_>>());
        assert_eq!(ThreadId::parse(&id.to_string()), Some(*id));
    }
    let members = rows_of(&shard, b'J').count();
    let founded = threads.iter().filter(|(thread, emails)| emails.iter().any(|(_, id)| thread.founder == *id)).count();
    assert!(members + founded >= emails.len() && members <= emails.len(), "nothing is left of destroyed Emails");
    for (_, value) in rows_of(&shard, b'T') {
        let thread: ThreadId = codec::decode(value).unwrap();
        assert!(thread::any_member(&shard.rows, ANN, thread).unwrap().is_some(), "a key leads to a thread there is");
    }
}

/// What a client knows that reads changes only.
#[derive(Default)]
struct Client {
    states: Option<[Since; 3]>,
    emails: BTreeMap<EmailId, (lookup::Email, BTreeMap<Location, Flags>)>,
    threads: BTreeMap<ThreadId, Vec<EmailId>>,
    mailboxes: BTreeMap<FolderId, Mailbox>,
}

type Mailbox = (String, [u64; 5]);

fn email_of(shard: &Group, id: &EmailId) -> Option<(lookup::Email, BTreeMap<Location, Flags>)> {
    let email = lookup::email(&shard.rows, ANN, *id).unwrap()?;
    let flags = |at: &Location| row::state(&shard.rows, ANN, at.folder, at.uid).unwrap().unwrap().flags;
    let flags = email.locations.iter().map(|at| (*at, flags(at))).collect();
    Some((email, flags))
}

fn mailbox_of(shard: &Group, id: &FolderId) -> Option<Mailbox> {
    let row = row::folder(&shard.rows, ANN, *id).unwrap()?;
    let index = row.index.filter(|index| !index.removed)?;
    Some((row.name, [row.messages, row.deleted, index.unread, index.threads, index.unread_threads]))
}

/// Reads pages until there are no more, and looks again at what changed.
fn follow<I: Ord + Clone + std::fmt::Debug, V>(
    known: &mut BTreeMap<I, V>,
    mut since: Since,
    changes: impl Fn(&Since) -> Option<Changes<I>>,
    look: impl Fn(&I) -> Option<V>,
) -> Since {
    loop {
        assert_eq!(Since::parse(&since.to_string()).as_ref(), Some(&since));
        let page = changes(&since).expect("changes are known");
        for id in &page.destroyed {
            known.remove(id);
        }
        assert!(page.updated.iter().all(|id| known.contains_key(id)), "{page:?} names what the client cannot know");
        for id in page.created.iter().chain(&page.updated) {
            match look(id) {
                Some(value) => drop(known.insert(id.clone(), value)),
                None => drop(known.remove(id)),
            }
        }
        assert!(page.has_more || page.now.to_string().parse::<u64>().is_ok());
        since = page.now;
        if !page.has_more {
            return since;
        }
    }
}

impl Client {
    fn sync(&mut self, shard: &mut Group, count: usize) {
        shard.reap();
        let index = lookup::index(&shard.rows, ANN).unwrap().unwrap();
        let states = [index.emails, index.threads, index.mailboxes].map(Since::state);
        let emails = rows_of(shard, b'E').filter_map(|(row, _)| key::trailing_email(row));
        let emails: BTreeMap<_, _> = emails.filter_map(|id| Some((id, email_of(shard, &id)?))).collect();
        let ids: BTreeSet<ThreadId> = emails.values().map(|(email, _)| email.thread).collect();
        let thread = |id: &ThreadId| lookup::thread(&shard.rows, ANN, *id).unwrap();
        let threads: BTreeMap<_, _> = ids.iter().filter_map(|id| Some((*id, thread(id)?))).collect();
        let folders = view::folders(&shard.rows, ANN).unwrap().into_iter();
        let mailboxes: BTreeMap<_, _> =
            folders.map(|folder| (folder.id, mailbox_of(shard, &folder.id).unwrap())).collect();
        if let Some([of_emails, of_threads, of_mailboxes]) = self.states.take() {
            let read = [
                follow(
                    &mut self.emails,
                    of_emails,
                    |since| changes::emails(&shard.rows, ANN, since, count).unwrap(),
                    |id| email_of(shard, id),
                ),
                follow(
                    &mut self.threads,
                    of_threads,
                    |since| changes::threads(&shard.rows, ANN, since, count).unwrap(),
                    thread,
                ),
                follow(
                    &mut self.mailboxes,
                    of_mailboxes,
                    |since| changes::mailboxes(&shard.rows, ANN, since, count).unwrap().map(|(changes, _)| changes),
                    |id| mailbox_of(shard, id),
                ),
            ];
            assert_eq!(read, states);
            assert_eq!(self.emails, emails);
            assert_eq!(self.threads, threads);
            assert_eq!(self.mailboxes, mailboxes);
        }
        *self = Client { states: Some(states), emails, threads, mailboxes };
    }
}

/// HIGHESTMODSEQ, UIDNEXT and UIDVALIDITY of every folder.
type Marks = BTreeMap<FolderId, (u64, u32, u32)>;

fn marks(shard: &Group) -> Marks {
    let folders = view::folders(&shard.rows, ANN).unwrap().into_iter();
    folders.map(|folder| (folder.id, (folder.row.highest_modseq, folder.row.uidnext, folder.row.uidvalidity))).collect()
}

fn assert_i6(before: &Marks, after: &Marks) {
    for (folder, (modseq, uidnext, uidvalidity)) in before {
        let is_kept = |now: &(u64, u32, u32)| now.0 >= *modseq && now.1 >= *uidnext && now.2 == *uidvalidity;
        assert!(after.get(folder).is_none_or(is_kept), "I6");
    }
}

/// The rows that sessions of IMAP read, but for the folders' own.
fn rows_of_sessions(shard: &Group) -> Vec<(Vec<u8>, Vec<u8>)> {
    let rows = b"MUCXNB".iter().flat_map(|table| rows_of(shard, *table));
    rows.map(|(key, value)| (key.clone(), value.clone())).collect()
}

/// What a QRESYNC client keeps of every folder (RFC 7162 section 3.2).
type Kept = BTreeMap<FolderId, (u64, u32, Vec<MessageState>)>;

fn kept(shard: &Group) -> Kept {
    let folders = view::folders(&shard.rows, ANN).unwrap().into_iter();
    let states = |folder| view::states(&shard.rows, ANN, folder).unwrap();
    folders.map(|folder| (folder.id, (folder.row.highest_modseq, folder.row.uidnext, states(folder.id)))).collect()
}

/// The client gets exactly what differs.
fn assert_exact_difference(kept: &Kept, shard: &Group) {
    for folder in view::folders(&shard.rows, ANN).unwrap() {
        let Some((modseq, uidnext, old)) = kept.get(&folder.id) else { continue };
        let changes = view::changes_since(&shard.rows, ANN, folder.id, *modseq).unwrap().unwrap();
        let now = view::states(&shard.rows, ANN, folder.id).unwrap();
        let changed: Vec<_> = now.iter().filter(|state| !old.contains(state)).copied().collect();
        assert_eq!(changes.changed, changed);
        let is_gone = |uid: &u32| now.iter().all(|state| state.uid != *uid);
        let gone: Vec<_> = old.iter().map(|state| state.uid).filter(is_gone).collect();
        let vanished: Vec<_> = changes.vanished.iter().collect();
        assert_eq!(vanished.iter().filter(|uid| *uid < uidnext).copied().collect::<Vec<_>>(), gone);
        assert!(vanished.iter().all(is_gone));
    }
}

/// Who is in a thread with whom.
fn partition(shard: &Group) -> BTreeSet<BTreeSet<EmailId>> {
    let mut threads: BTreeMap<ThreadId, BTreeSet<EmailId>> = BTreeMap::new();
    for id in rows_of(shard, b'E').filter_map(|(row, _)| key::trailing_email(row)) {
        let row = email::read(&shard.rows, ANN, id).unwrap().unwrap();
        threads.entry(row.thread(id)).or_default().insert(id);
    }
    threads.into_values().collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn counters_equal_a_recount_and_changes_lead_to_the_state(
        steps in prop::collection::vec((command(), prop::option::weighted(0.3, 1usize..4)), 1..50),
    ) {
        let (mut shard, mut client) = (Group::shard(), Client::default());
        client.sync(&mut shard, 1);
        for (command, sync) in steps {
            let (before, modseq) = (marks(&shard), lookup::index(&shard.rows, ANN).unwrap().unwrap().modseq);
            shard.mailbox(command);
            let after = marks(&shard);
            assert_i6(&before, &after);
            // What changed took a MODSEQ above every one of the account.
            prop_assert!(after.iter().all(|(folder, now)| before.get(folder) == Some(now) || now.0 > modseq));
            if let Some(count) = sync {
                client.sync(&mut shard, count);
            }
        }
        recount(&shard);
        client.sync(&mut shard, 2);
        // Without messages nothing is left but what is remembered.
        let (account, destination) = (ANN, shard.folder("Trash"));
        for folder in view::folders(&shard.rows, ANN).unwrap().iter().filter(|folder| folder.id != destination) {
            let source = folder.id;
            let uids = view::states(&shard.rows, ANN, source).unwrap().iter().map(|state| state.uid).collect();
            shard.mailbox(MailboxCommand::Copy { account, source, destination, uids, remove: true });
        }
        recount(&shard);
        shard.mailbox(MailboxCommand::DeleteFolder { account: ANN, name: "Trash".into() });
        client.sync(&mut shard, 3);
        prop_assert!(client.emails.is_empty() && client.threads.is_empty());
        prop_assert!(shard.rows.rows().keys().all(|key| !b"ELTJW".contains(&key[0])), "rows of Emails are left");
        prop_assert!(shard.rows == shard.replica(), "I3");
    }

    #[test]
    fn an_account_is_indexed_while_it_is_used(
        old in prop::collection::vec(command_of_format_4(), 0..40),
        meanwhile in prop::collection::vec((command(), 1usize..4, any::<bool>()), 0..20),
        later in prop::collection::vec(command(), 0..10),
    ) {
        let mut shard = Group::first_shard();
        for command in old {
            shard.mailbox_at(4, command);
        }
        let of_format_4 = kept(&shard);
        for (command, count, first) in meanwhile {
            let before = marks(&shard);
            if first {
                shard.index_part(count);
            }
            // An old entry does the same as a new one, but for threads.
            shard.apply(if first { crate::common::latest(command) } else { Command::Mailbox(command) });
            assert_i6(&before, &marks(&shard));
        }
        let (before, rows) = (marks(&shard), rows_of_sessions(&shard));
        while shard.index_part(3) {}
        prop_assert!(before == marks(&shard) && rows == rows_of_sessions(&shard), "sessions see nothing of it");
        recount(&shard);
        let mut client = Client::default();
        client.sync(&mut shard, 1);
        for command in later {
            shard.mailbox(command);
            assert_i6(&before, &marks(&shard));
        }
        assert_exact_difference(&of_format_4, &shard);
        client.sync(&mut shard, 2);
        recount(&shard);
        prop_assert!(shard.rows == shard.replica(), "I3");
    }

    #[test]
    fn an_indexed_account_equals_one_built_new(bodies in prop::collection::vec((0u8..32, 0u64..32, any::<bool>()), 1..30)) {
        let (mut old, mut new) = (Group::first_shard(), Group::shard());
        // In the order in which they are indexed: folder by folder.
        let (inbox, archive): (Vec<_>, Vec<_>) = bodies.into_iter().partition(|(_, _, is_inbox)| *is_inbox);
        for (n, flags, is_inbox) in inbox.into_iter().chain(archive) {
            let folder = old.folder(if is_inbox { "INBOX" } else { "Archive" });
            let (body, keywords) = (crate::common::body(n), Vec::new());
            let message = NewMessage { body, flags: Flags(flags.into()), keywords, internal_date: Some(n.into()), internal_zone: 0 };
            let command = MailboxCommand::Append { account: ANN, folder, messages: vec![message] };
            old.mailbox_at(1, command.clone());
            new.mailbox(command);
        }
        while old.index_part(4) {}
        recount(&old);
        recount(&new);
        prop_assert_eq!(partition(&old), partition(&new));
        let counters = |shard: &Group| {
            let folders = view::folders(&shard.rows, ANN).unwrap().into_iter();
            folders.map(|folder| mailbox_of(shard, &folder.id)).collect::<Vec<_>>()
        };
        prop_assert_eq!(counters(&old), counters(&new));
        let sums = |shard: &Group| lookup::index(&shard.rows, ANN).unwrap().map(|index| (index.messages, index.bytes));
        prop_assert_eq!(sums(&old), sums(&new));
    }
}

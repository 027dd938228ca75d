//! Plans against the real rules: what comes back, when, and what does not.

use super::plan::{Plan, plan};
use crate::limits::snooze::SNOOZE_KEPT_MS;
use mail_mailbox::sample::Sample;
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, EmailChanges, FlagPatch, Patch};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::view::folder_id;
use model::mailbox::{MailboxCommand, Rules, lookup, view};
use model::{BodyHash, Flags, FolderId, Reply, UnixMillis};
use protocols_jmap::snooze::{Snooze, object_id};

const UNTIL: UnixMillis = 5_000;

/// An account with a message in Snoozed that was read and returns at [`UNTIL`].
struct Snoozed {
    sample: Sample,
    email: EmailId,
    inbox: FolderId,
    waits_in: FolderId,
}

impl Snoozed {
    fn new() -> Snoozed {
        let mut sample = Sample::by(Rules::Format5);
        let account = sample.account;
        sample.apply(MailboxCommand::CreateFolder { account, name: "Snoozed".into(), special_use: None });
        let folder = |name: &str| folder_id(sample.rows(), account, name).unwrap().unwrap();
        let (inbox, waits_in) = (folder("INBOX"), folder("Snoozed"));
        sample.append("INBOX", &["a"]);
        let email = EmailId::of(&BodyHash(*blake3::hash(b"a").as_bytes()));
        let mut snoozed = Snoozed { sample, email, inbox, waits_in };
        let value = Snooze { until: UNTIL, mailbox: waits_in.0 }.encode();
        let change = ObjectChange { id: object_id(snoozed.email), action: ObjectAction::Create(value) };
        let changes = ObjectChanges { kind: Kind::SNOOZE, if_in_state: None, changes: vec![change] };
        snoozed.sample.apply(MailboxCommand::Objects { account, changes });
        snoozed.put(waits_in);
        snoozed
    }

    /// The owner reads the message and moves it.
    fn put(&mut self, folder: FolderId) {
        let change = EmailChange::Update {
            id: self.email,
            mailboxes: Patch::Replace(vec![folder]),
            flags: FlagPatch { set: Flags::SEEN, clear: Flags::NONE },
            keywords: Patch::default(),
        };
        let changes = EmailChanges { if_in_state: None, changes: vec![change] };
        self.sample.apply(MailboxCommand::Emails { account: self.sample.account, changes });
    }

    fn plan(&self, now: UnixMillis) -> Plan {
        plan(self.sample.rows(), &|_| Vec::new(), &|_| false, self.sample.account, now).unwrap()
    }

    /// Carries out a plan; how many of its commands were refused.
    fn carry_out(&mut self, plan: Plan) -> usize {
        let replies = plan.commands.into_iter().map(|command| self.sample.apply(command));
        replies.filter(|reply| matches!(reply, Reply::Refused(_))).count()
    }

    /// Where it is, and its flags.
    fn place(&self) -> (FolderId, Flags) {
        let (rows, account) = (self.sample.rows(), self.sample.account);
        let email = lookup::email(rows, account, self.email).unwrap().unwrap();
        let [at] = email.locations[..] else { panic!("one place: {email:?}") };
        (at.folder, view::states(rows, account, at.folder).unwrap()[0].flags)
    }
}

#[test]
fn a_message_returns_unread_and_once_though_two_leaders_plan() {
    let mut snoozed = Snoozed::new();
    let early = snoozed.plan(UNTIL - 1);
    assert_eq!((early.commands.len(), early.next), (0, Some(UNTIL)));
    let (first, second) = (snoozed.plan(UNTIL), snoozed.plan(UNTIL));
    assert_eq!(snoozed.carry_out(first), 0);
    let (folder, flags) = snoozed.place();
    assert_eq!(folder, snoozed.inbox);
    assert!(!flags.contains(Flags::SEEN) && flags.intersects(Flags::KEYWORDS), "{flags:?}");
    // The owner reads and files it before the other leader's entry is applied.
    snoozed.put(snoozed.waits_in);
    assert_eq!(snoozed.carry_out(second), 1);
    assert_eq!(snoozed.place().0, snoozed.waits_in);
}

#[test]
fn a_message_that_left_snoozed_stays_where_it_is_and_its_time_is_forgotten() {
    let mut snoozed = Snoozed::new();
    snoozed.put(snoozed.inbox);
    let due = snoozed.plan(UNTIL);
    assert!(due.commands.is_empty() && due.next.is_some_and(|next| next > UNTIL), "{due:?}");
    let later = snoozed.plan(UNTIL + SNOOZE_KEPT_MS);
    assert_eq!((later.commands.len(), snoozed.carry_out(later)), (1, 0));
    assert_eq!(snoozed.plan(UNTIL + SNOOZE_KEPT_MS).next, None);
    assert!(snoozed.place().1.contains(Flags::SEEN));
}

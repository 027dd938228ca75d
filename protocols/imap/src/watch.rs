//! What NOTIFY (RFC 5465) has told of the mailboxes of an account, some 50 bytes for each, and what changed since. Plain data.

use super::parser::mailboxes::MailboxFilter;
use super::parser::notify::{Events, NotifyArguments, SelectedEvents};
use super::store::{MailboxInfo, MailboxStatus};
use super::types::{FolderId, ModSeq, Rights, Uid, UidSet};
use crate::mailbox_name::DELIMITER;
use std::collections::{BTreeMap, BTreeSet};

/// What the client wants to hear of, and what it has heard.
#[derive(Debug, Default)]
pub struct Watch {
    /// `None`: nothing of the selected mailbox.
    pub selected: Option<SelectedEvents>,
    /// Of the other mailboxes.
    others: Vec<(MailboxFilter, Events)>,
    /// Changes of the account up to here are known.
    pub modseq: ModSeq,
    /// The first new message of the selected mailbox that has not been shown.
    pub new_from: Option<Uid>,
    /// Messages that this session put into the selected mailbox: they are not shown.
    pub own: UidSet,
    /// Names that this session's commands concern: what became of them is not told.
    pub own_names: Vec<String>,
    /// The same for entries of metadata, with their mailbox, which is empty for the account.
    pub own_entries: Vec<(String, String)>,
    /// Messages that this session put into other mailboxes since the last news, by UIDVALIDITY.
    pub own_elsewhere: Vec<(u32, UidSet)>,
    /// Whether nothing but that has happened in the account.
    is_alone: bool,
    known: Vec<Known>,
    names: String,
}

/// A mailbox, or a name without one.
#[derive(Clone, Copy, Debug)]
struct Known {
    /// [`NO_FOLDER`] for a name without mailbox.
    folder: FolderId,
    /// 0: its messages have not been counted yet.
    modseq: ModSeq,
    uidnext: Uid,
    messages: u32,
    /// Where its name ends among all names; it begins where the one before ends.
    name_end: u32,
    is_subscribed: bool,
    rights: Rights,
}

const NO_FOLDER: FolderId = FolderId(0);

/// What happened to a name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NameChange {
    /// It was created, deleted or renamed, or a child of it was created or deleted.
    pub is_name: bool,
    /// It joined or left the list of subscriptions.
    pub is_subscription: bool,
    /// The user gained or lost the right to read it (RFC 5465 section 5.9).
    pub is_access: bool,
    /// What it was called before.
    pub old_name: Option<String>,
}

impl Watch {
    /// Nothing known yet.
    pub fn new(arguments: NotifyArguments) -> Self {
        Self { selected: arguments.selected, others: arguments.others, ..Self::default() }
    }

    /// Whether changes outside the selected mailbox matter.
    pub fn watches_account(&self) -> bool {
        self.others.iter().any(|(_, events)| *events != Events::default())
    }

    /// Whether mailboxes of other accounts matter.
    pub fn watches_shared(&self) -> bool {
        self.others.iter().any(|(filter, events)| filter.reaches_shared() && *events != Events::default())
    }

    /// The events of a mailbox that are wanted.
    pub fn events(&self, info: &MailboxInfo) -> Events {
        let mut all = Events::default();
        for (_, events) in self.others.iter().filter(|(filter, _)| filter.has(info)) {
            all.messages |= events.messages;
            all.flags |= events.flags;
            all.names |= events.names;
            all.subscriptions |= events.subscriptions;
            all.metadata |= events.metadata;
        }
        all
    }

    /// Whether changes of metadata are wanted, of mailboxes or of the account.
    pub fn watches_metadata(&self) -> bool {
        self.others.iter().any(|(_, events)| events.metadata || events.server_metadata)
    }

    /// Whether those of the account are.
    pub fn watches_server_metadata(&self) -> bool {
        self.others.iter().any(|(_, events)| events.server_metadata)
    }

    /// The mailbox with this id.
    pub fn named(&self, folder: FolderId) -> Option<MailboxInfo> {
        self.info(self.known.binary_search_by_key(&folder, |known| known.folder).ok()?)
    }

    /// News up to `modseq` will be counted. Each command that puts messages somewhere takes one MODSEQ of the account at least.
    pub fn begin_news(&mut self, modseq: ModSeq) {
        self.is_alone = self.modseq > 0 && modseq == self.modseq + self.own_elsewhere.len() as u64;
    }

    /// They were: from now on nothing is this session's own doing.
    pub fn end_news(&mut self, modseq: ModSeq) {
        self.modseq = modseq;
        self.own_elsewhere.clear();
        self.own_entries.clear();
    }

    /// Whether this session has put as many messages into a mailbox as came.
    fn is_own(&self, status: &MailboxStatus, before: Known) -> bool {
        let own = self.own_elsewhere.iter().filter(|(uidvalidity, _)| *uidvalidity == status.uidvalidity);
        let own: u64 = own.map(|(_, uids)| uids.len()).sum();
        let came = u64::from(status.uidnext.saturating_sub(before.uidnext));
        own > 0 && own == came && u64::from(status.messages) == u64::from(before.messages) + came
    }

    /// Takes the counts of a mailbox. Gives its name with what happened to its messages, if anything did.
    pub fn count(&mut self, status: &MailboxStatus) -> Option<(MailboxInfo, Events)> {
        let at = self.known.binary_search_by_key(&status.folder, |known| known.folder).ok()?;
        let info = self.info(at)?;
        let known = self.known.get_mut(at)?;
        let before = std::mem::replace(
            known,
            Known { modseq: status.highest_modseq, uidnext: status.uidnext, messages: status.messages, ..*known },
        );
        // RFC 5465 section 5: a client is not told what it did itself.
        let is_own = self.is_own(status, before);
        let messages = (before.uidnext, before.messages) != (status.uidnext, status.messages) && !is_own;
        let flags = before.modseq > 0 && before.modseq < status.highest_modseq && !(is_own && self.is_alone);
        (messages || flags).then(|| (info, Events { messages, flags, ..Events::default() }))
    }

    fn info(&self, at: usize) -> Option<MailboxInfo> {
        let known = self.known.get(at)?;
        let start = at.checked_sub(1).and_then(|before| self.known.get(before)).map_or(0, |before| before.name_end);
        let name = self.names.get(start as usize..known.name_end as usize)?.to_owned();
        let folder = Some(known.folder).filter(|folder| *folder != NO_FOLDER);
        let (subscribed, rights) = (known.is_subscribed, known.rights);
        Some(MailboxInfo { name, folder, subscribed, no_select: false, special_use: None, rights })
    }

    /// Takes the list of mailboxes; gives the names to which something happened.
    pub fn list(&mut self, mailboxes: &[MailboxInfo]) -> BTreeMap<String, NameChange> {
        let before: Vec<MailboxInfo> = (0..self.known.len()).filter_map(|at| self.info(at)).collect();
        let changes = compare(&before, mailboxes);
        let mut sorted: Vec<&MailboxInfo> = mailboxes.iter().collect();
        sorted.sort_by_key(|info| info.folder.unwrap_or(NO_FOLDER));
        let mut names = String::with_capacity(mailboxes.iter().map(|info| info.name.len()).sum());
        let mut known = Vec::with_capacity(mailboxes.len());
        for info in sorted {
            names.push_str(&info.name);
            let folder = info.folder.unwrap_or(NO_FOLDER);
            let former = self.known.binary_search_by_key(&folder, |known| known.folder).ok();
            let former = former.filter(|_| folder != NO_FOLDER).and_then(|at| self.known.get(at)).copied();
            let (is_subscribed, rights) = (info.subscribed, info.rights);
            let new = Known { folder, modseq: 0, uidnext: 1, messages: 0, name_end: 0, is_subscribed, rights };
            let name_end = u32::try_from(names.len()).unwrap_or(u32::MAX);
            known.push(Known { name_end, is_subscribed, rights, ..former.unwrap_or(new) });
        }
        (self.known, self.names) = (known, names);
        changes
    }
}

fn compare(before: &[MailboxInfo], now: &[MailboxInfo]) -> BTreeMap<String, NameChange> {
    let folders = |all: &[MailboxInfo]| -> BTreeMap<FolderId, String> {
        all.iter().filter_map(|info| Some((info.folder?, info.name.clone()))).collect()
    };
    let (old, new) = (folders(before), folders(now));
    let mut changes: BTreeMap<String, NameChange> = BTreeMap::new();
    let came_or_went = new.iter().filter(|(folder, _)| !old.contains_key(folder));
    let came_or_went = came_or_went.chain(old.iter().filter(|(folder, _)| !new.contains_key(folder)));
    for (_, name) in came_or_went {
        // RFC 5465 section 5.4: its parent is affected too.
        let parent = name.rsplit_once(DELIMITER).map(|(parent, _)| parent);
        for name in parent.into_iter().chain([name.as_str()]) {
            changes.entry(name.to_owned()).or_default().is_name = true;
        }
    }
    let renamed = new.iter().filter_map(|(folder, name)| Some((old.get(folder)?, name)));
    let mut renamed: Vec<(&String, &String)> = renamed.filter(|(old, name)| old != name).collect();
    renamed.sort();
    let mut tops: Vec<(&String, &String)> = Vec::new();
    for (old, name) in renamed {
        // Children follow their parent without a word.
        let follows = |(old_top, top): &(&String, &String)| {
            let below = old.strip_prefix(old_top.as_str()).filter(|below| below.starts_with(DELIMITER));
            below.is_some_and(|below| name.strip_prefix(top.as_str()) == Some(below))
        };
        if !tops.iter().any(follows) {
            tops.push((old, name));
            let change = changes.entry(name.clone()).or_default();
            (change.is_name, change.old_name) = (true, Some(old.clone()));
        }
    }
    let subscribed = |all: &[MailboxInfo]| -> BTreeSet<String> {
        all.iter().filter(|info| info.subscribed).map(|info| info.name.clone()).collect()
    };
    for name in subscribed(before).symmetric_difference(&subscribed(now)) {
        changes.entry(name.clone()).or_default().is_subscription = true;
    }
    let unreadable = |all: &[MailboxInfo]| -> BTreeSet<FolderId> {
        all.iter().filter(|info| info.is_unreadable()).filter_map(|info| info.folder).collect()
    };
    for name in unreadable(before).symmetric_difference(&unreadable(now)).filter_map(|folder| new.get(folder)) {
        changes.entry(name.clone()).or_default().is_access = true;
    }
    changes
}

#[cfg(test)]
mod tests {
    use super::*;

    fn info(folder: u64, name: &str, subscribed: bool) -> MailboxInfo {
        let folder = Some(FolderId(folder)).filter(|folder| *folder != NO_FOLDER);
        MailboxInfo { name: name.into(), folder, subscribed, no_select: false, special_use: None, rights: Rights::ALL }
    }

    fn status(folder: u64, messages: u32, uidnext: Uid, highest_modseq: ModSeq) -> MailboxStatus {
        let folder = FolderId(folder);
        MailboxStatus {
            folder,
            messages,
            uidnext,
            uidvalidity: 1,
            unseen: 0,
            deleted: 0,
            deleted_bytes: 0,
            size_bytes: 0,
            highest_modseq,
        }
    }

    #[test]
    fn names_that_change_are_found() {
        let mut watch = Watch::default();
        watch.list(&[info(1, "INBOX", true), info(3, "a", false), info(4, "a/b", false), info(2, "c", false)]);
        let now = [info(1, "INBOX", true), info(3, "z", false), info(4, "z/b", false), info(7, "z/n", false)];
        let now = [&now[..], &[info(0, "gone", true)]].concat();
        let changes = watch.list(&now);
        let name = NameChange { is_name: true, ..NameChange::default() };
        let renamed = NameChange { old_name: Some("a".into()), ..name.clone() };
        let subscription = NameChange { is_subscription: true, ..NameChange::default() };
        let expected = [("c", name.clone()), ("gone", subscription), ("z", renamed), ("z/n", name)];
        assert_eq!(changes, BTreeMap::from(expected.map(|(name, change)| (name.to_owned(), change))));
        assert!(watch.list(&now).is_empty());
    }

    #[test]
    fn counts_tell_what_happened() {
        let mut watch = Watch::default();
        watch.list(&[info(2, "b", false), info(1, "a", true)]);
        let happened = |watch: &mut Watch, status| watch.count(&status).map(|(info, events)| (info.name, events));
        assert_eq!(happened(&mut watch, status(2, 0, 1, 4)), None);
        let (messages, flags) = (true, true);
        let both = Events { messages, flags, ..Events::default() };
        assert_eq!(happened(&mut watch, status(2, 1, 2, 5)), Some(("b".into(), both)));
        let flags = Events { flags, ..Events::default() };
        assert_eq!(happened(&mut watch, status(2, 1, 2, 6)), Some(("b".into(), flags)));
        assert_eq!(happened(&mut watch, status(2, 1, 2, 6)), None);
        assert_eq!(happened(&mut watch, status(9, 1, 2, 6)), None);
    }

    #[test]
    fn own_messages_are_no_news_and_those_of_others_are() {
        let events = |own: &[Uid], status_now, modseq| {
            let mut watch = Watch { modseq: 4, ..Watch::default() };
            watch.list(&[info(2, "b", false)]);
            watch.count(&status(2, 1, 2, 4));
            let uids = own.iter().copied().collect::<UidSet>();
            watch.own_elsewhere.extend((!own.is_empty()).then_some((1, uids)));
            watch.begin_news(modseq);
            watch.count(&status_now).map(|(_, events)| (events.messages, events.flags))
        };
        assert_eq!(events(&[2], status(2, 2, 3, 5), 5), None);
        assert_eq!(events(&[], status(2, 2, 3, 5), 5), Some((true, true)));
        assert_eq!(events(&[2], status(2, 3, 4, 6), 6), Some((true, true)), "another one came too");
        assert_eq!(events(&[2], status(2, 1, 3, 6), 6), Some((true, true)), "one was expunged");
        assert_eq!(events(&[2], status(2, 2, 3, 6), 6), Some((false, true)), "others may have changed flags");
    }

    #[test]
    fn a_thousand_mailboxes_fit_in_60_kb() {
        let mut watch = Watch::default();
        let mailboxes: Vec<MailboxInfo> = (1..=1000).map(|n| info(n, &format!("Projects/2026/{n}"), true)).collect();
        watch.list(&mailboxes);
        let held = watch.known.capacity() * size_of::<Known>() + watch.names.capacity() + size_of::<Watch>();
        assert!(held <= 60_000, "{held}");
    }
}

//! NOTIFY (RFC 5465): what happens in mailboxes is told without being asked for, between commands too.

use super::list::{self, Line, attributes, tree};
use super::step::{Finish, News, Running, Step, call};
use super::{metadata, status, updates};
use crate::core::Core;
use crate::limits::imap::{METADATA_ENTRIES_MAX, NOTIFY_ENTRIES_MAX, NOTIFY_MAILBOXES_MAX, NOTIFY_OWN_NAMES_MAX};
use crate::mailbox_name::{is_below, of_other_user};
use crate::parser::list::{ListArguments, ListReturn, ListSelect, StatusItem};
use crate::parser::notify::{Events, NotifyArguments};
use crate::store::{AccountChanges, FolderId, Limit, MailboxInfo, MailboxStatus, Reply, Request, Rights};
use crate::types::{ModSeq, Uid, UidSet};
use crate::watch::Watch;
use std::collections::{BTreeMap, VecDeque};

const SUPPORTED: &str = "[BADEVENT (MessageNew MessageExpunge FlagChange MailboxName SubscriptionChange \
    MailboxMetadataChange ServerMetadataChange)]";

pub(super) fn start(core: &mut Core, arguments: NotifyArguments) -> Step {
    if arguments.has_unknown {
        return Finish::no(SUPPORTED, "Some of the events are not supported").into();
    }
    let (with_status, watch) = (arguments.status, Watch::new(arguments));
    // RFC 5465 section 3.1: it implies NOOP.
    let done = Finish::ok("NOTIFY completed").news(News::Ask);
    if watch.watches_account() {
        let request = changes_since(&watch, None);
        return call(request, move |core, reply| match reply {
            Ok(Reply::AccountChanges(changes)) => begin(core, watch, *changes, with_status, done),
            other => Finish::failed(other).into(),
        });
    }
    replace(core, watch, done)
}

fn changes_since(watch: &Watch, since: Option<ModSeq>) -> Request {
    Request::AccountChanges { since, metadata: watch.watches_metadata(), shared: watch.watches_shared() }
}

/// Watches no more than the selected mailbox.
fn replace(core: &mut Core, watch: Watch, finish: Finish) -> Step {
    core.watch = Some(Box::new(watch));
    call(Request::ForgetAccountChanges, move |_, _| finish.into())
}

fn begin(core: &mut Core, mut watch: Watch, mut changes: AccountChanges, with_status: bool, done: Finish) -> Step {
    if let Some(limit) = overflow(&watch, &mut changes) {
        return replace(core, Watch::default(), Finish::exceeded(limit).with_code("[NOTIFICATIONOVERFLOW]"));
    }
    let mailboxes = changes.mailboxes.unwrap_or_default();
    watch.list(&mailboxes);
    watch.modseq = changes.modseq;
    core.account_changed = false;
    let selected = core.selected.as_ref().map(|snapshot| snapshot.folder);
    let by_folder: BTreeMap<_, _> = mailboxes.iter().map(|info| (info.folder, info)).collect();
    let mut told = VecDeque::new();
    for status in &changes.counts {
        watch.count(status);
        let folder = Some(status.folder).filter(|folder| with_status && Some(*folder) != selected);
        let Some(info) = folder.and_then(|folder| by_folder.get(&Some(folder))) else { continue };
        let events = watch.events(info);
        // RFC 5465 section 3.1: with FlagChange it is enough that the server supports CONDSTORE.
        let has_modseq = core.features.condstore || events.flags;
        if events.messages {
            told.push_back(Event::Status(info.name.clone(), items(events, has_modseq), *status));
        }
    }
    let has_no_access = |info: &MailboxInfo| info.is_unreadable() && watch.events(info) != Events::default();
    let lines = tree(mailboxes).into_values().filter(|line| line.info.as_ref().is_some_and(has_no_access));
    told.extend(lines.map(|line| Event::List(Box::new(line))));
    core.watch = Some(Box::new(watch));
    Box::new(Telling { told, finish: done }).resume(core)
}

/// The limit that keeps the account from being watched, if any. Unwatched mailboxes of others are dropped to fit.
fn overflow(watch: &Watch, changes: &mut AccountChanges) -> Option<Limit> {
    if let Some(mailboxes) = changes.mailboxes.as_mut().filter(|mailboxes| mailboxes.len() > NOTIFY_MAILBOXES_MAX) {
        mailboxes.retain(|info| of_other_user(&info.name).is_none() || watch.events(info) != Events::default());
    }
    if changes.mailboxes.as_ref().is_some_and(|mailboxes| mailboxes.len() > NOTIFY_MAILBOXES_MAX) {
        return Some(Limit::new(NOTIFY_MAILBOXES_MAX, "mailboxes with NOTIFY"));
    }
    changes.has_too_much_metadata.then(|| Limit::new(NOTIFY_ENTRIES_MAX, "metadata entries with NOTIFY"))
}

/// RFC 5465 sections 3.1 and 5: what a STATUS response has to have.
fn items(events: Events, has_modseq: bool) -> Vec<StatusItem> {
    let mut items = Vec::new();
    if events.messages {
        items.extend([StatusItem::Messages, StatusItem::UidNext]);
    }
    items.push(StatusItem::UidValidity);
    if events.flags {
        items.push(StatusItem::Unseen);
    }
    if has_modseq {
        items.push(StatusItem::HighestModSeq);
    }
    items
}

/// Whether the account has news to be told.
pub(super) fn is_due(core: &Core) -> bool {
    core.account_changed && core.watch.as_ref().is_some_and(|watch| watch.watches_account())
}

/// Asks what changed in the account and tells it, then ends with `finish`.
pub(super) fn tell_account(core: &mut Core, finish: Finish) -> Step {
    core.account_changed = false;
    let Some(watch) = &core.watch else { return finish.into() };
    let request = changes_since(watch, Some(watch.modseq));
    call(request, move |core, reply| match reply {
        Ok(Reply::AccountChanges(changes)) => {
            let told = news(core, *changes);
            Box::new(Telling { told, finish }).resume(core)
        }
        // The next command asks again.
        _ => {
            core.account_stale = true;
            finish.into()
        }
    })
}

fn news(core: &mut Core, mut changes: AccountChanges) -> VecDeque<Event> {
    let Some(mut watch) = core.watch.take() else { return VecDeque::new() };
    let mut told = VecDeque::new();
    if let Some(limit) = overflow(&watch, &mut changes) {
        // RFC 5465 section 5.8.
        core.line(&format!("OK [NOTIFICATIONOVERFLOW] {limit}"));
        core.watch = Some(Box::default());
        return told;
    }
    if let Some(mailboxes) = changes.mailboxes {
        told.extend(names(&mut watch, mailboxes).into_iter().map(|line| Event::List(Box::new(line))));
    }
    let selected = core.selected.as_ref().map(|snapshot| snapshot.folder);
    watch.begin_news(changes.modseq);
    for status in changes.counts {
        let Some((info, happened)) = watch.count(&status).filter(|_| selected != Some(status.folder)) else { continue };
        let wanted = watch.events(&info);
        let (messages, flags) = (happened.messages && wanted.messages, happened.flags && wanted.flags);
        if messages || flags {
            let items = items(Events { messages, flags, ..Events::default() }, core.features.condstore);
            told.push_back(Event::Status(info.name, items, status));
        }
    }
    told.extend(entries(&watch, changes.metadata));
    watch.end_news(changes.modseq);
    core.watch = Some(watch);
    told
}

/// Entries of metadata that others have changed (RFC 5465 sections 5.6 and 5.7).
fn entries(watch: &Watch, changes: Vec<(Option<FolderId>, Vec<String>)>) -> Vec<Event> {
    let mut told = Vec::new();
    for (folder, mut entries) in changes {
        let name = match folder {
            None => watch.watches_server_metadata().then(String::new),
            Some(folder) => watch.named(folder).filter(|info| watch.events(info).metadata).map(|info| info.name),
        };
        let Some(name) = name else { continue };
        entries.retain(|entry| !watch.own_entries.iter().any(|(mailbox, own)| *mailbox == name && own == entry));
        if !entries.is_empty() {
            told.push(Event::Metadata(name, entries));
        }
    }
    told
}

/// Entries that this session has changed.
pub(super) fn note_own_entries(core: &mut Core, mailbox: Option<&str>, entries: impl Iterator<Item = String>) {
    if let Some(watch) = core.watch.as_mut().filter(|watch| watch.watches_metadata()) {
        let mailbox = mailbox.unwrap_or_default();
        watch.own_entries.extend(entries.map(|entry| (mailbox.to_owned(), entry)));
        let surplus = watch.own_entries.len().saturating_sub(METADATA_ENTRIES_MAX);
        watch.own_entries.drain(..surplus);
    }
}

/// The names to which something happened that the client wants to hear of, and that was not its own doing.
fn names(watch: &mut Watch, mailboxes: Vec<MailboxInfo>) -> Vec<Line> {
    let changes = watch.list(&mailboxes);
    let own = std::mem::take(&mut watch.own_names);
    let unavailable: Vec<String> =
        mailboxes.iter().filter(|info| info.is_unavailable()).map(|info| info.name.clone()).collect();
    let mut tree = tree(mailboxes);
    let mut told = Vec::new();
    for (name, change) in changes {
        let mut line = tree.remove(&name).unwrap_or_else(|| Line::new(name.clone(), None, false));
        if line.info.is_none() && unavailable.iter().any(|root| is_below(&name, root)) {
            line.info = Some(MailboxInfo::unavailable(name.clone()));
        }
        let (special_use, rights) = (None, Rights::ALL);
        let absent = MailboxInfo { name, folder: None, subscribed: false, no_select: false, special_use, rights };
        let mut info = line.info.clone().unwrap_or(absent);
        // One that is subscribed no more was.
        info.subscribed |= change.is_subscription;
        let wanted = watch.events(&info);
        let is_wanted = change.is_name && wanted.names
            || change.is_subscription && wanted.subscriptions
            || change.is_access && wanted != Events::default();
        let is_own = own.iter().any(|own| info.name == *own || is_below(&info.name, own) || is_below(own, &info.name));
        if is_wanted && !is_own {
            line.old_name = change.old_name;
            told.push(line);
        }
    }
    told
}

/// The names that a command of this session concerns.
pub(super) fn note_own_names(core: &mut Core, names: &[&str]) {
    if let Some(watch) = core.watch.as_mut().filter(|watch| watch.watches_account()) {
        watch.own_names.extend(names.iter().map(|name| (*name).to_owned()));
        let surplus = watch.own_names.len().saturating_sub(NOTIFY_OWN_NAMES_MAX);
        watch.own_names.drain(..surplus);
    }
}

/// Whether new messages of the selected mailbox are to be shown.
pub(super) fn has_new_messages(core: &Core) -> bool {
    core.watch.as_ref().is_some_and(|watch| watch.new_from.is_some())
}

/// Shows new messages of the selected mailbox, then ends with `finish`.
pub(super) fn show_new_messages(core: &mut Core, finish: Finish) -> Step {
    let Some(watch) = &mut core.watch else { return finish.into() };
    let (Some(new_from), Some(selected)) = (watch.new_from.take(), &watch.selected) else { return finish.into() };
    let items = selected.items.clone();
    let uids = UidSet::range(new_from, Uid::MAX).without(std::mem::take(&mut watch.own).iter());
    updates::show(core, &uids, items, Box::new(move |_| finish.into()))
}

/// Something to be told.
enum Event {
    List(Box<Line>),
    Status(String, Vec<StatusItem>, MailboxStatus),
    /// Names of entries; the mailbox is empty for the account.
    Metadata(String, Vec<String>),
}

struct Telling {
    told: VecDeque<Event>,
    finish: Finish,
}

impl Running for Telling {
    fn resume(mut self: Box<Self>, core: &mut Core) -> Step {
        let returning = ListReturn { subscribed: true, ..ListReturn::default() };
        let arguments = ListArguments { returning, extended: true, ..ListArguments::default() };
        while let Some(event) = self.told.pop_front() {
            match event {
                Event::List(line) => {
                    let mut attributes = attributes(&line, &arguments);
                    let may_exist = |info: &MailboxInfo| info.folder.is_some() || info.is_unavailable();
                    if !line.info.as_ref().is_some_and(may_exist) && !attributes.contains(&"\\NonExistent") {
                        attributes.insert(0, "\\NonExistent");
                    }
                    // RFC 5465 sections 3.1 and 5.9.
                    if line.info.as_ref().is_some_and(MailboxInfo::is_unreadable) {
                        attributes.insert(0, "\\NoAccess");
                    }
                    list::write(core, "LIST", &line, &attributes, ListSelect::default());
                }
                Event::Status(name, items, status) => status::write(core, &name, &items, &status),
                Event::Metadata(name, entries) => metadata::write_names(core, &name, &entries),
            }
            if core.is_full() {
                return Step::More(self);
            }
        }
        self.finish.into()
    }
}

//! ESEARCH (RFC 7377): one search in many mailboxes. Each is opened for it alone, one after the other; the selected one stays
//! selected.

use std::sync::Arc;

use super::results::Response;
use super::scan::{Scan, Scanned};
use super::search::{self, extended, greatest_modseq, told};
use super::step::{Finish, Running, Step, call};
use super::updates::{self, Update};
use crate::core::Core;
use crate::encode;
use crate::parser::command::Addressing;
use crate::parser::mailboxes::MailboxFilter;
use crate::parser::search::{Charset, SearchArguments, SearchReturn};
use crate::search::compile;
use crate::snapshot::Snapshot;
use crate::store::{MailboxInfo, Reply, Request, StoreError, Uid};

pub(super) fn start(core: &mut Core, tag: &str, sources: Vec<MailboxFilter>, arguments: SearchArguments) -> Step {
    let returning = arguments.returning.unwrap_or(SearchReturn { all: true, ..SearchReturn::default() });
    let with_selected = sources.contains(&MailboxFilter::Selected);
    if with_selected && core.selected.is_none() {
        return Finish::bad("No mailbox selected").into();
    }
    if (returning.save || returning.update) && sources != [MailboxFilter::Selected] {
        // RFC 7377 section 2.2.
        return Finish::bad("SAVE and UPDATE apply only to the selected mailbox").into();
    }
    if returning.update && core.selected.as_ref().is_some_and(|snapshot| snapshot.contexts.has(tag)) {
        return updates::tag_reused().into();
    }
    if arguments.charset.is_some() && core.features.utf8 {
        return search::charset_not_allowed().into();
    }
    if arguments.charset == Some(Charset::Unknown) {
        return search::bad_charset().into();
    }
    let selected = core.selected.as_ref().filter(|_| with_selected).map(|snapshot| snapshot.folder);
    let tag = tag.to_owned();
    call(Request::List, move |core, reply| match reply {
        Ok(Reply::Mailboxes(mut mailboxes)) => {
            let mut unavailable = mailboxes.iter().filter(|info| info.is_unavailable());
            let is_named = |info: &MailboxInfo| sources.iter().any(|source| source.reaches_unavailable(info));
            // The selected mailbox may be one of those that could not be listed.
            let lacks_selected = selected.is_some() && !mailboxes.iter().any(|info| info.folder == selected);
            if unavailable.any(|info| lacks_selected || is_named(info)) {
                return Finish::refused(StoreError::Unavailable).into();
            }
            mailboxes.retain(|info| {
                let is_meant = info.folder == selected || sources.iter().any(|source| source.has(info));
                info.folder.is_some() && !info.no_select && is_meant
            });
            mailboxes.sort_by(|one, two| two.name.cmp(&one.name));
            Box::new(Searching { tag, arguments, returning, left: mailboxes, asks_modseq: false, current: None })
                .next_mailbox(core)
        }
        other => Finish::failed(other).into(),
    })
}

struct Searching {
    tag: String,
    arguments: SearchArguments,
    returning: SearchReturn,
    /// Mailboxes to be searched, the next one last.
    left: Vec<MailboxInfo>,
    /// The response tells the greatest MODSEQ.
    asks_modseq: bool,
    current: Option<(MailboxInfo, Snapshot, Scan)>,
}

impl Searching {
    fn next_mailbox(mut self: Box<Self>, _: &mut Core) -> Step {
        let Some(info) = self.left.pop() else { return Finish::ok("ESEARCH completed").into() };
        let request = Request::Peek { name: info.name.clone() };
        call(request, move |core, reply| match reply {
            Ok(Reply::Selected(selected)) => {
                let snapshot = Snapshot::new(&selected, true);
                let key = match core.selected.as_ref().filter(|known| known.folder == snapshot.folder) {
                    // Sequence numbers are those that the client knows.
                    Some(known) => updates::without_numbers(self.arguments.key.clone(), known),
                    None => self.arguments.key.clone(),
                };
                let program = compile(&key, &snapshot);
                if program.asks_modseq {
                    // RFC 7162 section 3.1.
                    core.enable_condstore();
                }
                self.asks_modseq = program.asks_modseq;
                let scan = Scan::new(Arc::new(program), snapshot.all());
                self.current = Some((info, snapshot, scan));
                self.resume(core)
            }
            Ok(_) => Finish::internal().into(),
            // Deleted since it was listed.
            Err(StoreError::NonExistent) => self.next_mailbox(core),
            Err(error) => Finish::refused(error).into(),
        })
    }

    /// RFC 7377 section 2.1: a mailbox without matches is not mentioned.
    fn answer(mut self: Box<Self>, core: &mut Core, found: &[Uid]) -> Step {
        self.keep(core, found);
        let Some((info, snapshot, _)) = self.current.take().filter(|_| !found.is_empty()) else {
            return self.next_mailbox(core);
        };
        let mut name = Vec::new();
        encode::mailbox(&mut name, &info.name, core.utf8());
        let (tag, name) = (&self.tag, String::from_utf8_lossy(&name));
        let correlator = format!("TAG \"{tag}\" MAILBOX {name} UIDVALIDITY {}", snapshot.uidvalidity);
        let modseq = self.asks_modseq.then(|| greatest_modseq(&snapshot, &told(found, self.returning)));
        let pieces = extended(&correlator, self.returning, Addressing::Uid, found.to_vec(), modseq);
        if pieces.is_empty() {
            return self.next_mailbox(core);
        }
        Response::write_then(pieces, core, Box::new(move |core| self.next_mailbox(core)))
    }

    /// SAVE and UPDATE, which there are with the selected mailbox alone.
    fn keep(&mut self, core: &mut Core, found: &[Uid]) {
        let Some(snapshot) = &mut core.selected else { return };
        if self.returning.save {
            snapshot.saved = told(found, self.returning);
        }
        if self.returning.update {
            let SearchArguments { key, update_items, .. } = self.arguments.clone();
            let update = Update::new(key, update_items, None, snapshot);
            updates::begin(core, update, &self.tag, Addressing::Uid, found);
        }
    }
}

impl Running for Searching {
    fn resume(mut self: Box<Self>, core: &mut Core) -> Step {
        let Some((_, snapshot, scan)) = &mut self.current else { return self.next_mailbox(core) };
        match scan.go_on(snapshot) {
            Scanned::Done(found) => self.answer(core, &found),
            Scanned::Ask(request) => Step::Call(request, self),
            Scanned::Yield => Step::Yield(self),
        }
    }

    fn reply(mut self: Box<Self>, core: &mut Core, reply: Result<Reply, StoreError>) -> Step {
        match (reply, &mut self.current) {
            (Ok(Reply::Matched(uids)), Some((.., scan))) => {
                scan.matched(uids);
                self.resume(core)
            }
            (Err(StoreError::NonExistent), _) => self.next_mailbox(core),
            (Err(error), _) => Finish::refused(error).into(),
            _ => Finish::internal().into(),
        }
    }
}

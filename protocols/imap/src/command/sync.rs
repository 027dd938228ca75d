//! News of the selected mailbox: asks the store what changed and tells the client, in pieces. Runs before the tagged
//! response of commands that allow it, during IDLE, and ahead of commands that must not answer from the past
//! (`fresh.rs`).

use super::step::{Finish, News, Running, Step, call};
use super::updates;
use crate::core::Core;
use crate::encode;
use crate::snapshot::{Applied, Snapshot};
use crate::store::{Reply, Request, StoreError};

/// What follows once everything is told.
pub(super) type Then = Box<dyn FnOnce(&mut Core) -> Step + Send>;

/// Whether news is to be fetched before a command ends so.
pub(super) fn is_due(core: &Core, finish: &Finish) -> bool {
    core.selected.is_some()
        && match finish.news {
            News::Hold => false,
            News::IfAny | News::AfterStore => (core.changed || core.stale) && !core.is_frozen(),
            News::Ask => !core.is_frozen(),
            // The command has removed messages.
            News::AskWithModSeq => true,
        }
}

/// Fetches and tells news, then ends with `finish`.
pub(super) fn start(core: &mut Core, finish: Finish) -> Step {
    let Some(snapshot) = &core.selected else {
        return Finish { news: News::Hold, ..finish }.into();
    };
    let request = changes_of(snapshot, finish.news == News::AfterStore);
    (core.changed, core.stale) = (false, false);
    call(request, move |core, reply| match (reply, &mut core.selected) {
        (Ok(Reply::Changes(changes)), Some(snapshot)) => {
            let applied = snapshot.apply(*changes);
            tell(core, applied, Box::new(move |core| end(core, finish)))
        }
        (Err(error @ (StoreError::NonExistent | StoreError::AccessRevoked)), Some(_)) => {
            lost(core, error, Some(finish))
        }
        // The command itself is done; the news will come another time.
        _ => {
            core.stale = true;
            Finish { news: News::Hold, ..finish }.into()
        }
    })
}

/// The question what changed since the snapshot.
pub(super) fn changes_of(snapshot: &Snapshot, after_store: bool) -> Request {
    Request::Changes { folder: snapshot.folder, since: snapshot.highest_modseq, after_store }
}

/// The selected mailbox was deleted or may no longer be read. RFC 2180 section 3.3: clients cope best with BYE.
/// `finish` is the result of a command that has already run.
pub(super) fn lost(core: &mut Core, error: StoreError, finish: Option<Finish>) -> Step {
    core.selected = None;
    let refusal = match error {
        StoreError::NonExistent => Finish::no("[NONEXISTENT]", "Selected mailbox was deleted"),
        error => Finish::refused(error),
    };
    let reason = refusal.text.to_string();
    Step::Goodbye(finish.unwrap_or(refusal), reason)
}

/// The end of a command whose news are told.
fn end(core: &mut Core, mut finish: Finish) -> Step {
    if let Some(snapshot) = &core.selected
        && finish.news == News::AskWithModSeq
        && core.features.condstore
        && finish.code.is_empty()
    {
        finish.code = format!("[HIGHESTMODSEQ {}]", snapshot.highest_modseq).into();
    }
    finish.news = News::Hold;
    finish.into()
}

/// Tells what applying changes did, then goes on.
pub(super) fn tell(core: &mut Core, mut applied: Applied, then: Then) -> Step {
    if applied.writable && core.selected.as_ref().is_some_and(|snapshot| !snapshot.is_announced_read_only()) {
        // RFC 9051 section 7.1: the code also tells that access has changed while the mailbox is selected.
        core.line("OK [READ-WRITE] Other mail servers are reachable again: mail is writable");
    }
    if applied.keywords || applied.writable {
        core.write_flag_tables();
    }
    if !applied.expunged.is_empty() {
        updates::expunged(core, &applied);
    }
    if let Some(watch) = &mut core.watch
        && let Some(events) = &watch.selected
    {
        if !events.flags {
            applied.changed.clear();
        }
        if !events.items.is_empty() {
            watch.new_from = watch.new_from.or(applied.new_from);
        }
    }
    let mut telling = Box::new(Telling { applied, then, flags_told: 0 });
    if (core.features.qresync || core.features.uid_only) && !telling.applied.expunged.is_empty() {
        core.write("* VANISHED ");
        encode::ranges(&mut core.out, &telling.applied.vanished);
        core.write("\r\n");
        telling.applied.expunged.clear();
    }
    telling.resume(core)
}

/// The part of the news that is one line per message.
struct Telling {
    applied: Applied,
    then: Then,
    flags_told: usize,
}

impl Running for Telling {
    fn resume(mut self: Box<Self>, core: &mut Core) -> Step {
        // From the last to the first, so that no number moves before it is told.
        while let Some(sequence) = self.applied.expunged.pop() {
            core.write("* ");
            core.number(sequence.into());
            core.write(" EXPUNGE\r\n");
            if core.is_full() {
                return Step::More(self);
            }
        }
        if self.applied.new_from.take().is_some() {
            write_exists(core);
        }
        let items = core.unsolicited_items();
        let Some(snapshot) = &core.selected else { return (self.then)(core) };
        while let Some(&position) = self.applied.changed.get(self.flags_told) {
            self.flags_told += 1;
            if let Some(state) = snapshot.messages().get(position as usize) {
                encode::fetch_state(&mut core.out, position + 1, state, items, &snapshot.keywords);
            }
            if core.out.len() >= crate::limits::imap::OUTPUT_BYTES_PAUSE {
                return Step::More(self);
            }
        }
        (self.then)(core)
    }
}

/// `* n EXISTS`, and for IMAP4rev1 `* 0 RECENT`: nothing is ever recent.
pub(super) fn write_exists(core: &mut Core) {
    let Some(snapshot) = &core.selected else { return };
    let exists = snapshot.exists();
    core.write("* ");
    core.number(exists.into());
    core.write(" EXISTS\r\n");
    if !core.features.rev2 {
        core.write("* 0 RECENT\r\n");
    }
}

//! What is told beside the answers of commands: before a tagged response, during IDLE, and with NOTIFY at any time.

use super::step::{Finish, News, Step};
use super::{fresh, notify, sync, updates};
use crate::core::Core;

/// What comes before a command may end so, or before the session falls silent again; `None`: nothing more.
pub(crate) fn before(core: &mut Core, finish: &Finish) -> Option<Step> {
    if sync::is_due(core, finish) {
        return Some(sync::start(core, finish.clone()));
    }
    if updates::is_due(core) {
        return Some(updates::start(core, finish.clone()));
    }
    // RFC 5465 section 5.2: behind the ESEARCH responses.
    notify::has_new_messages(core).then(|| notify::show_new_messages(core, finish.clone()))
}

/// What there is to be told while no command runs.
pub(crate) fn unasked(core: &mut Core, is_idling: bool) -> Option<Step> {
    let finish = Finish::ok("").news(News::Hold);
    let is_new = std::mem::take(&mut core.unheard);
    if core.changed && core.selected.is_some() && !core.is_frozen() {
        let events = core.watch.as_ref().and_then(|watch| watch.selected.as_ref());
        match events.map(|events| events.delayed) {
            _ if is_idling => return Some(sync::start(core, finish)),
            Some(false) => return Some(sync::start(core, finish)),
            // RFC 5465 section 6.1.2: expunges wait for a command.
            Some(true) if is_new => return Some(fresh::tell_without_expunges(core)),
            _ => {}
        }
    }
    notify::is_due(core).then(|| notify::tell_account(core, finish))
}

//! CLIENTID (draft-yu-imap-client-id): a client names its device before it logs in. The name is for the log and decides nothing.

use super::step::{Finish, Step};
use crate::core::Core;

pub(super) fn start(core: &mut Core, id: String) -> Step {
    match (core.tls, &core.client_id) {
        (false, _) => Finish::bad("CLIENTID requires TLS").into(),
        (true, Some(_)) => Finish::bad("CLIENTID was already sent").into(),
        (true, None) => {
            core.client_id = Some(id.into());
            Finish::ok("CLIENTID completed").into()
        }
    }
}

//! Where a report goes whose reader is in a local domain.

use crate::body::beginning;
use crate::directory::Directory;
use crate::limits::queue::RETURNED_HEADER_BYTES_MAX;
use crate::recipients::{Policy, machine};
use cluster::BodyReader;
use cluster::runtime::blocking;
use model::UnixMillis;
use model::directory::view::{NoTarget, Target};
use protocols::address::Address;
use protocols::smtp::received::is_from_trusted;
use std::io;
use std::sync::Arc;

/// The targets of a report to `sender` on the message in `body`; `None` if its address is not here. Programs and devices
/// often send as a name without a mailbox, such as `www-data`: the postmaster gets their reports.
pub(super) async fn find(
    (directory, hostname, now): (&Directory, &str, UnixMillis),
    sender: &str,
    body: &Arc<BodyReader>,
) -> io::Result<Option<Vec<Target>>> {
    match directory.expand(sender).map_err(io::Error::other)? {
        Ok(expansion) => return Ok(Some(expansion.targets.clone())),
        Err(NoTarget::Unknown) => {}
        Err(_) => return Ok(None),
    }
    let (body, sender) = (Arc::clone(body), Address::parse(sender).ok());
    let header = blocking(move || beginning(&body, RETURNED_HEADER_BYTES_MAX)).await??;
    if !is_from_trusted(&header) {
        return Ok(None);
    }
    Ok(machine::report_recipient(Policy { directory, hostname, now }, sender.as_ref()).ok().map(|to| to.targets))
}

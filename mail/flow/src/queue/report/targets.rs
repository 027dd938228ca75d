//! Where a report goes whose reader is in a local domain.

use crate::limits::queue::RETURNED_HEADER_BYTES_MAX;
use crate::recipients::{Fanout, Policy, Sender, machine, without_closed_lists};
use cluster::BodyReader;
use cluster::runtime::blocking;
use mail_core::body::beginning;
use mail_core::directory::Directory;
use mail_core::trace::TraceEvent;
use model::directory::domain_of;
use model::directory::view::{NoTarget, Target};
use model::{AccountId, MessageId, UnixMillis};
use protocols_base::address::Address;
use protocols_smtp::received::is_from_trusted;
use std::io;
use std::sync::Arc;

/// The targets of a report to `sender` on the message in `body`; `None` if its address is not here. Programs and
/// devices often send as a name without a mailbox, such as `www-data`: the postmaster gets their reports. If it leads
/// only to restricted lists of other domains, or to too many targets, the account that submitted the message gets it,
/// or else the postmaster of its domain.
pub(in crate::queue) async fn find(
    (directory, hostname, now): (&Directory, &str, UnixMillis),
    (id, submitter): (MessageId, Option<AccountId>),
    sender: &str,
    body: &Arc<BodyReader>,
) -> io::Result<Option<Vec<Target>>> {
    match directory.expand(sender).map_err(io::Error::other)? {
        Ok(expansion) => {
            // The submitter has sent it before its own address was withheld.
            if let [Target::Waiting { address, .. }] = expansion.targets.as_slice()
                && let Some(own) = mailbox(directory, submitter)?.filter(|own| own.address() == address.as_str())
            {
                return Ok(Some(vec![own]));
            }
            let mut left_out = Vec::new();
            let open = without_closed_lists(directory, sender, expansion, Sender::NOBODY, &mut left_out);
            for list in left_out {
                tracing::info!(%id, %list, "{}", TraceEvent::ReportLeftOut);
            }
            if let Ok(open) = open.map_err(io::Error::other)?
                && Fanout::check_list(&open.targets, sender.len()).is_ok()
            {
                return Ok(Some(open.targets.clone()));
            }
            if let Some(own) = mailbox(directory, submitter)? {
                return Ok(Some(vec![own]));
            }
            let postmasters = Policy { directory, hostname, now }.postmasters_for_bounce(domain_of(sender));
            return postmasters.map(Some).map_err(|reply| io::Error::other(reply.to_string()));
        }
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

fn mailbox(directory: &Directory, account: Option<AccountId>) -> io::Result<Option<Target>> {
    let Some(account) = account else { return Ok(None) };
    let row = directory.account_by_id(account).map_err(io::Error::other)?;
    Ok(row.map(|row| Target::Account { account, address: row.address, folder: None }))
}

//! The machine's own names, as its programs use them: `root`, `root@localhost`, `root@HOST`.

use super::policy::unreadable;
use super::{Policy, Resolved, Sender};
use mail_core::directory::normalise_address;
use mail_core::directory::routing::{Action, Downstream, ROLES};
use model::ReadError;
use model::directory::view::{self, NoTarget};
use protocols_base::address::Address;
use protocols_smtp::{Recipient, Reply};

const LOOPBACK_NAMES: [&str; 2] = ["localhost", "localhost.localdomain"];
/// Names that every Unix system has, and that mean the postmaster until an account or alias takes them.
const SYSTEM_NAMES: [&str; 2] = ["root", "mailer-daemon"];

/// The domain for a name without one: the default domain, or the host name while there is none.
pub fn domain(policy: Policy<'_>) -> String {
    policy.directory.default_domain().ok().flatten().unwrap_or_else(|| policy.hostname.to_owned())
}

/// The address in the default domain if its own is a name of the machine, and neither local nor routed.
///
/// # Errors
/// The reply to a client while the directory cannot be read.
pub fn meant(policy: Policy<'_>, address: &Address) -> Result<Address, Reply> {
    Ok(in_default_domain(policy, address).map_err(|error| unreadable(&error))?.unwrap_or_else(|| address.clone()))
}

fn in_default_domain(policy: Policy<'_>, address: &Address) -> Result<Option<Address>, ReadError> {
    let (directory, name) = (policy.directory, address.domain());
    let names_host = |host: &str| {
        let short = host.split('.').next().unwrap_or(host);
        host.eq_ignore_ascii_case(name) || short.eq_ignore_ascii_case(name)
    };
    let is_machine = LOOPBACK_NAMES.contains(&name)
        || names_host(policy.hostname)
        || directory.hostnames()?.iter().any(|host| names_host(host));
    // The host has these for everybody.
    let is_role = name.eq_ignore_ascii_case(policy.hostname) && is_one_of(address, &ROLES);
    if !is_machine || is_role || directory.is_local_domain(name)? {
        return Ok(None);
    }
    let routing = directory.routing();
    let rule = routing.deciding_rule(None, &address.to_string());
    if rule.is_some_and(|rule| matches!(rule.action, Action::To(_) | Action::Relay(_))) {
        return Ok(None);
    }
    Ok(directory.default_domain()?.and_then(|domain| Address::from_parts(address.local_part(), &domain).ok()))
}

/// As [`Policy::check_recipient`], and `root` leads to the postmaster: for a client that `knows_machine`, and for
/// other hosts' bounces, which would be refused otherwise.
///
/// # Errors
/// The reply that refuses the recipient.
pub async fn check_recipient(
    policy: Policy<'_>,
    sender: Sender<'_>,
    recipient: &Recipient,
    knows_machine: bool,
) -> Result<Resolved, Reply> {
    let is_bounce = sender.address.is_none();
    let postmaster = match knows_machine || is_bounce {
        true => stand_in(policy, &recipient.address, knows_machine).map_err(|error| unreadable(&error))?,
        false => None,
    };
    let Some(address) = postmaster else { return policy.check_recipient(sender, recipient).await };
    let found = policy.check_recipient(sender, &Recipient { address, ..recipient.clone() }).await?;
    Ok(Resolved { recipient: recipient.clone(), ..found })
}

/// The postmaster, if the address is a system name that nothing else claims. `is_first`: in the default domain, before
/// a catch-all or the other server of a split domain.
fn stand_in(policy: Policy<'_>, address: &Address, is_first: bool) -> Result<Option<Address>, ReadError> {
    let directory = policy.directory;
    if !is_one_of(address, &SYSTEM_NAMES) || !directory.is_local_domain(address.domain())? {
        return Ok(None);
    }
    let Ok(plain) = normalise_address(&address.unquoted()) else {
        return Ok(None);
    };
    let is_claimed = match is_first && domain(policy).eq_ignore_ascii_case(address.domain()) {
        true => {
            directory.with_rows(|rows| Ok(view::named_by(rows, &plain)?.is_some()))?
                || matches!(directory.downstream(&plain)?, Some(Downstream::Listed))
        }
        false => !matches!(directory.expand(&plain)?, Err(NoTarget::Unknown)),
    };
    Ok(Address::from_parts("postmaster", address.domain()).ok().filter(|_| !is_claimed))
}

/// Who gets a report on a local program's mail: its sender, or else the postmaster. Most system users have no mailbox.
///
/// # Errors
/// A temporary reply while there is no postmaster either.
pub fn report_recipient(policy: Policy<'_>, sender: Option<&Address>) -> Result<Resolved, Reply> {
    let postmaster = Address::from_parts("postmaster", &domain(policy)).ok();
    for address in sender.cloned().into_iter().chain(postmaster) {
        let targets = policy.targets_of_report(&address)?;
        if !targets.is_empty() {
            return Ok(Resolved::new(Recipient::new(address), targets));
        }
    }
    Err(Reply::try_later("No postmaster is configured yet, try again later"))
}

fn is_one_of(address: &Address, names: &[&str]) -> bool {
    names.iter().any(|name| address.sub_address().0.eq_ignore_ascii_case(name))
}

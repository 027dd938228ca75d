//! Finds what names an address, and targets that lead nowhere.

use crate::admin::paging::fitting;
use mail_api::admin::Note;
use mail_core::directory::Directory;
use mail_core::directory::references::words_for;
use model::directory::inventory::homes::{self, Home};
use model::directory::inventory::ties::naming;
use model::directory::rename::Referrer;
use model::directory::view::{self, NoTarget};
use model::directory::{domain_aliases, domain_of, groups};
use model::{AccountId, Read, ReadError};

/// An alias, catch-all or forwarding that names an address.
pub(in crate::admin) struct Reference {
    pub referrer: Referrer,
    /// What people call it.
    pub name: Note,
}

/// Reads all aliases, domains and forwardings.
pub(in crate::admin) fn to(rows: &dyn Read, address: &str) -> Result<Vec<Reference>, ReadError> {
    let mut found = Vec::new();
    let mut as_sender = Vec::new();
    homes::scan(rows, &mut |home, entries| {
        let (list, is_named) = match home {
            Home::Senders(_) => (&mut as_sender, entries.iter().any(|entry| entry == address)),
            _ => (&mut found, !naming(rows, &entries, &[address.to_owned()])?.is_empty()),
        };
        let Some(referrer) = home.clone().referrer().filter(|_| is_named) else { return Ok(()) };

        let name = home.name(rows)?.unwrap_or_default();
        let text = if let Home::Alias(_) = home { name.clone() } else { format!("{} {name}", words_for(&home)) };
        list.push(Reference { referrer, name: Note::new(text, &[&name]) });
        Ok(())
    })?;
    found.append(&mut as_sender);
    Ok(found)
}

/// A sentence for each list, catch-all or forwarding that sends to one of these remote addresses. The forwarding of
/// `except` is left out.
pub(in crate::admin) fn to_outside(
    rows: &dyn Read,
    except: AccountId,
    addresses: &[String],
) -> Result<Vec<Note>, ReadError> {
    let mut found = Vec::new();
    homes::scan(rows, &mut |home, entries| {
        if matches!(home, Home::Senders(_) | Home::Grants(_)) || home == Home::Forward(except) {
            return Ok(());
        }
        for address in addresses.iter().filter(|it| entries.iter().any(|entry| entry.eq_ignore_ascii_case(it))) {
            let name = home.name(rows)?.unwrap_or_default();
            let text = format!("{address} is still named by {} {name}", words_for(&home));
            found.push(Note::new(text, &[address.as_str(), name.as_str()]));
        }
        Ok(())
    })?;
    Ok(found)
}

/// The targets that reach no one, or only a catch-all, each with the reason. `directory` knows the routes.
pub(in crate::admin) fn dead_ends(
    directory: &Directory,
    rows: &dyn Read,
    targets: &[String],
) -> Result<Vec<(String, &'static str)>, ReadError> {
    let (mut dead, mut memberships) = (Vec::new(), groups::Memberships::default());
    for target in targets {
        if let Some(group) = groups::of_target(target) {
            if memberships.addresses(rows, &group)?.is_empty() {
                dead.push((target.clone(), "there is no such group"));
            }
            continue;
        }
        let reason = match view::resolve(rows, target)? {
            Ok(reached) if reached.iter().all(view::Target::is_waiting) => continue,
            Err(_) if reaches_postmaster(rows, target)? => continue,
            _ if view::is_removed(rows, target)? => "its account or alias was removed",
            Ok(_) if view::named_by(rows, target)?.is_none() => {
                "there is no such account or alias, so the catch-all gets its mail"
            }
            Ok(_) | Err(NoTarget::NotLocal) => continue,
            Err(NoTarget::Loop) => "its aliases form a loop or are nested too deeply",
            Err(NoTarget::Unknown) if view::alias(rows, target)?.is_some() => "none of its targets exists",
            Err(NoTarget::Unknown) => "there is no such account or alias",
        };
        if !is_routed(directory, rows, target)? {
            dead.push((target.clone(), reason));
        }
    }
    Ok(dead)
}

/// For a target that gives nobody a claim: whether the postmaster stands in for it, or for one of its own targets.
fn reaches_postmaster(rows: &dyn Read, target: &str) -> Result<bool, ReadError> {
    Ok(model::directory::postmaster::stands_in_for(target) || view::expand(rows, target)?.is_ok())
}

/// Whether a route takes the address, also by way of a domain alias, or a member of the alias that it names.
pub(in crate::admin) fn is_routed(directory: &Directory, rows: &dyn Read, address: &str) -> Result<bool, ReadError> {
    if directory.downstream(address)?.is_some() {
        return Ok(true);
    }
    let routing = directory.routing();
    if routing.rules().is_empty() {
        return Ok(false);
    }
    if view::named_by(rows, address)?.is_some() {
        return Ok(view::expand_routed(rows, address, &*routing)? != view::expand(rows, address)?);
    }
    let (Some((local, _)), Some(main)) = (address.rsplit_once('@'), domain_aliases::target(rows, domain_of(address))?)
    else {
        return Ok(false);
    };
    Ok(directory.downstream(&format!("{local}@{main}"))?.is_some())
}

/// A sentence for each of the [`dead_ends`], as many as fit into a reply.
pub(in crate::admin) fn warnings(
    directory: &Directory,
    rows: &dyn Read,
    targets: &[String],
) -> Result<Vec<Note>, ReadError> {
    let warning = |(target, reason): &(String, &str)| Note::new(format!("{target} leads nowhere: {reason}"), &[target]);
    Ok(fitting(dead_ends(directory, rows, targets)?.iter().map(warning)))
}

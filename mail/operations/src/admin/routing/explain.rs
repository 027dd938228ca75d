//! Explains where mail to an address would go. The verdicts and targets are those of [`Policy`], as at RCPT.
//!
//! It ends with what becomes of the final targets of a recipient, and which archives get a copy.

use super::expansion::{self, Steps};
use crate::admin::Admin;
use crate::admin::errors::{blocking, unreadable};
use crate::limits::admin::EXPLAINED_STEPS_MAX;
use mail_api::admin::{AdminError, RouteExplanation, RouteStepKind as Kind};
use mail_core::directory::routing::{Action, Downstream, Hop, RequiredTls, Routing, Rule};
use mail_core::directory::{Directory, normalise_address};
use mail_core::units::count;
use mail_flow::recipients::{Policy, Resolved, Sender, machine};
use model::ReadError;
use model::directory::view::Target;
use protocols_base::address::Address;
use protocols_smtp::{Recipient, Reply};
use std::collections::BTreeMap;

const STRANGER: &str = "A client that is neither logged in nor trusted";

pub(super) async fn explain(admin: &Admin, to: &str, from: Option<&str>) -> Result<RouteExplanation, AdminError> {
    let (directory, hostname, now) = (&admin.services.directory, &admin.services.hostname, admin.services.clock.now());
    let (policy, mut steps) = (Policy { directory, hostname, now }, Steps::default());
    let from = match from.map(str::trim) {
        None | Some("" | "<>") => None,
        Some(from) => Some(parse(policy, from)?),
    };
    let typed = parse(policy, to.trim())?;
    let meant = machine::meant(policy, &typed).map_err(|reply| AdminError::unavailable(reply.to_string()))?;
    if meant != typed || !to.contains('@') {
        let text = format!("For this machine's programs and own clients, {} means {meant}.", to.trim());
        steps.add(Kind::MachineName, &meant.to_string(), text);
    }
    let of_stranger = as_stranger(policy, from.as_ref(), typed, &mut steps).await;
    let (meant, of_own_client) = as_own_client(policy, from.as_ref(), meant, &mut steps).await?;

    let (directory, hostname) = (directory.clone(), hostname.clone());
    let way = blocking(move || {
        let policy = Policy { directory: &directory, hostname: &hostname, now };
        let sender = Sender { account: None, address: from.as_ref(), is_trusted: of_own_client.is_some() };
        let has_strangers = of_stranger.is_some();
        way(policy, (sender, has_strangers), &meant, of_own_client.or(of_stranger))
    });
    for part in way.await? {
        steps.0.extend(part.0);
    }
    Ok(RouteExplanation { steps: steps.0 })
}

/// A name without a domain gets the default one.
fn parse(policy: Policy<'_>, text: &str) -> Result<Address, AdminError> {
    let whole = if text.contains('@') { text.to_owned() } else { format!("{text}@{}", machine::domain(policy)) };
    Address::parse(&whole).map_err(|error| AdminError::refused(format!("{text:?}: {error}")))
}

async fn as_stranger(policy: Policy<'_>, from: Option<&Address>, to: Address, steps: &mut Steps) -> Option<Resolved> {
    let sender = from.map(ToString::to_string).unwrap_or_default();
    if let Some(rule) = policy.directory.routing().rejecting_rule(&sender) {
        let text = format!("The sender {sender} is rejected, unless its client is logged in or trusted.");
        steps.add_by(Some(rule), Kind::SenderRejected, &sender, text);
    }
    let (stranger, recipient) = (Sender { account: None, address: from, is_trusted: false }, Recipient::new(to));
    let checked = machine::check_recipient(policy, stranger, &recipient, false).await;
    verdict(steps, [Kind::StrangerAccepted, Kind::StrangerRefused], STRANGER, &recipient.address, &checked);
    checked.ok()
}

/// Also returns the address that leads to the targets, which is the postmaster's for `root`.
async fn as_own_client(
    policy: Policy<'_>,
    from: Option<&Address>,
    to: Address,
    steps: &mut Steps,
) -> Result<(Address, Option<Resolved>), AdminError> {
    let sender = from.map(ToString::to_string).unwrap_or_default();
    // A restricted list may admit the sender's account, but not a trusted network.
    let (account, who) = match policy.directory.account(&sender).map_err(unreadable)? {
        Some((account, row)) => (Some(account), format!("A client that is logged in as {}", row.address)),
        None => (None, "A client in a trusted network".to_owned()),
    };
    let (client, recipient) = (Sender { account, address: from, is_trusted: account.is_none() }, Recipient::new(to));
    let checked = machine::check_recipient(policy, client, &recipient, true).await;
    verdict(steps, [Kind::OwnClientAccepted, Kind::OwnClientRefused], &who, &recipient.address, &checked);
    let Ok(resolved) = checked else { return Ok((recipient.address, None)) };
    if policy.directory.hides_client(&sender) {
        let text = "The Received header of its mail names neither its address nor its HELO.".to_owned();
        steps.add(Kind::HiddenClient, &sender, text);
    }
    let is_plain =
        policy.check_recipient(client, &recipient).await.is_ok_and(|plain| plain.targets == resolved.targets);
    let to = recipient.address;
    let Some(postmaster) = Address::from_parts("postmaster", to.domain()).ok().filter(|_| !is_plain) else {
        return Ok((to, Some(resolved)));
    };
    let text = format!("{to} is no account or alias, so for such a client it means {postmaster}.");
    steps.add(Kind::MachineName, &to.to_string(), text);
    Ok((postmaster, Some(resolved)))
}

fn verdict(steps: &mut Steps, [accepted, refused]: [Kind; 2], who: &str, to: &Address, of: &Result<Resolved, Reply>) {
    let (kind, text) = match of {
        Ok(Resolved { left_out, .. }) if !left_out.is_empty() => {
            let lists = left_out.join(", ");
            (accepted, format!("{who} may send to {to}, but restricted lists of other domains are left out: {lists}."))
        }
        Ok(_) => (accepted, format!("{who} may send to {to}.")),
        Err(reply) => (refused, format!("{who} gets: {reply}")),
    };
    steps.add(kind, &to.to_string(), text);
}

/// What follows the verdicts. Blocks.
fn way(
    policy: Policy<'_>,
    (sender, has_strangers): (Sender<'_>, bool),
    to: &Address,
    resolved: Option<Resolved>,
) -> Result<Vec<Steps>, ReadError> {
    let (directory, routing) = (policy.directory, policy.directory.routing());
    let mut passed = Steps::default();
    if let Ok(address) = normalise_address(&to.unquoted()) {
        directory.with_rows(|rows| expansion::describe(rows, &routing, &address, &mut passed))?;
    }
    let Some(resolved) = resolved else { return Ok(vec![passed]) };
    callout(directory, &resolved, &mut passed)?;
    let own = sender.address.filter(|_| sender.may_relay());
    let of_sender = own.map(|from| directory.sender_rule(&from.to_string())).transpose()?.flatten();
    let (recipients, unread) = (std::slice::from_ref(&resolved), |reply: Reply| ReadError(reply.to_string()));
    let wanted = policy.archives(sender, recipients).map_err(unread)?;
    let archives = archives(&wanted, &policy.archive_copies(sender, recipients).map_err(unread)?);
    Ok(vec![passed, describe(&routing, of_sender.as_ref(), has_strangers, &resolved), archives])
}

fn callout(directory: &Directory, resolved: &Resolved, steps: &mut Steps) -> Result<(), ReadError> {
    // Members of aliases are not verified.
    let is_member = steps.0.iter().any(|step| matches!(step.kind, Kind::Alias | Kind::Forwarding | Kind::CatchAll));
    let ([Target::Outside(address)], false) = (resolved.targets.as_slice(), is_member) else { return Ok(()) };
    let routing = directory.routing();
    let meanwhile = match directory.downstream(address)? {
        _ if routing.next_hop(None, address) == Hop::Discard => return Ok(()),
        Some(Downstream::SplitDomain) => "strangers are told to try again later",
        Some(Downstream::RelayDomain) => "mail is accepted",
        Some(Downstream::Listed) | None => return Ok(()),
    };
    let text = format!(
        "At RCPT the next hop would be asked whether it has {address}; that was not done now. While it does not \
         answer, {meanwhile}."
    );
    steps.add_by(routing.deciding_rule(None, address), Kind::Callout, address, text);
    Ok(())
}

/// `of_sender` is the rule for own clients. With `has_strangers` their mail is described too, where it goes another way.
pub(super) fn describe(routing: &Routing, of_sender: Option<&Rule>, has_strangers: bool, resolved: &Resolved) -> Steps {
    let mut steps = Steps::default();
    for target in resolved.targets.iter().take(EXPLAINED_STEPS_MAX) {
        match target {
            Target::Account { address, folder, .. } => {
                let place = folder.as_ref().map(|name| format!(", in the folder {name} if that exists"));
                let text = format!("Delivered to the mailbox of {address}{}.", place.unwrap_or_default());
                steps.add(Kind::Mailbox, address, text);
            }
            Target::Waiting { address, .. } => {
                let text = format!("Mail to {address} waits in the queue until its new user can have that address.");
                steps.add(Kind::Mailbox, address, text);
            }
            Target::Outside(address) => {
                outside(routing, of_sender, ("Mail", address), &mut steps);
                if has_strangers && routing.deciding_rule(of_sender, address) != routing.deciding_rule(None, address) {
                    outside(routing, None, ("A stranger's mail", address), &mut steps);
                }
            }
        }
    }
    let more = resolved.targets.len().saturating_sub(EXPLAINED_STEPS_MAX);
    if more > 0 {
        let text =
            format!("{} not shown (limit: {EXPLAINED_STEPS_MAX}).", count(more, "more target is", "more targets are"));
        steps.add(Kind::Omitted, &resolved.recipient.address.to_string(), text);
    }
    steps
}

fn outside(routing: &Routing, of_sender: Option<&Rule>, (mail, address): (&str, &str), steps: &mut Steps) {
    let rule = routing.deciding_rule(of_sender, address);
    let (kind, fate) = match routing.next_hop(of_sender, address) {
        Hop::Host(host) if rule.is_some() => (Kind::NextHop, format!("is sent to {host}")),
        Hop::Host(host) => (Kind::Relay, format!("is sent to the relay {host}, because no rule matches")),
        Hop::Mx => (Kind::Mx, "is sent to the MX hosts of its domain".to_owned()),
        Hop::Discard => (Kind::Discard, "is discarded, and its sender is not told".to_owned()),
        Hop::Reject => (Kind::Refused, "is refused".to_owned()),
    };
    steps.add_by(rule, kind, address, format!("{mail} to {address} {fate}."));
    if matches!(kind, Kind::Discard | Kind::Refused) {
        return;
    }

    if routing.follows_exchange_rules(of_sender, address) {
        for rule in routing.rules() {
            let Action::ByExchange(hop) = &rule.action else { continue };
            let hop = if *hop == Hop::Mx { "them".to_owned() } else { hop.to_string() };
            let text = format!("But if its domain has MX hosts that match {}, it is sent to {hop}.", rule.pattern);
            steps.add_by(Some(rule), Kind::Exchange, address, text);
        }
    }
    if let Some(level) = routing.required_tls(address) {
        let certificate = if level == RequiredTls::Verified { " with a verified certificate" } else { "" };
        let text = format!("It waits unless the next hop offers TLS{certificate}.");
        steps.add_by(routing.tls_rule(address), Kind::Tls, address, text);
    }
}

/// `copies` are the recipients that delivery adds for these archives.
pub(super) fn archives(archives: &BTreeMap<String, Rule>, copies: &[Resolved]) -> Steps {
    let mut steps = Steps::default();
    for (name, rule) in archives.iter().take(EXPLAINED_STEPS_MAX) {
        let is_copied = Address::parse(name).is_ok_and(|to| copies.iter().any(|copy| copy.recipient.address == to));
        let text = match is_copied {
            true => format!("A copy goes to the archive {name}, and the sender is not told."),
            false => format!("The archive {name} leads to no account, so its copy is lost."),
        };
        steps.add_by(Some(rule), Kind::Archive, name, text);
    }
    steps
}

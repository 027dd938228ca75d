//! Sorts the pending recipients of a queue message by where they lead now: mailboxes here, destinations outside, nowhere.

use super::holders::{self, Holder, since_acceptance};
use super::outside::NextHop;
use super::report::notice::envelope_recipient;
use super::result::{Obstacle, RecipientResult};
use crate::recipients::{LocalTarget, as_written, is_archive_copy, local_targets, rewriting_domain};
use mail_core::directory::routing::{Action, Pattern, Relay, Routing, Rule};
use mail_core::directory::{Directory, Resolution, normalise_address};
use model::directory::domain_of;
use model::directory::view::{self, NoTarget, Target};
use model::queue::row::{Progress, QueueRecipient, QueueRow};
use model::{ReadError, UnixMillis};
use protocols_base::address::Address;
use protocols_smtp::{Notify, Recipient};
use std::cell::LazyCell;
use std::cmp::Ordering;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::Range;
use std::sync::Arc;

/// The recipients of a message, sorted.
#[derive(Debug, Default, PartialEq)]
pub struct Sorted {
    /// Those that are decided already.
    pub results: Vec<RecipientResult>,
    /// Place in the row, and the mailboxes it leads to.
    pub local: Vec<(u32, Vec<LocalTarget>)>,
    /// By destination, in the order of the row.
    pub outside: Vec<Group>,
    /// The places of copies that have waited for a withheld address, and are resolved like new mail now.
    pub handed_over: Vec<u32>,
    /// For a place in `outside`, the other places with the same address, as after a redirect. They share its result.
    pub repeats: BTreeMap<u32, Vec<u32>>,
}

/// Recipients that go the same way.
#[derive(Debug, PartialEq)]
pub struct Group {
    /// Where they go.
    pub hop: NextHop,
    /// The domain of the rewritten envelope sender (SRS); `None` keeps the sender.
    pub srs_domain: Option<String>,
    /// Archive copies go in a transaction of their own, since a host without DSN gets them with the null sender.
    pub is_archive_copy: bool,
    /// The addresses that their copy names. Nobody else may be in its transaction.
    pub archived: Vec<String>,
    /// Places in the row.
    pub places: Vec<u32>,
    /// Pairwise with `places`.
    pub recipients: Vec<Recipient>,
}

enum Way {
    Decided(Obstacle),
    HandedOver,
    Local(Vec<LocalTarget>, Recipient),
    Outside { recipient: Recipient, hop: NextHop, srs_domain: Option<String> },
}

/// Finds the ways of one message's recipients, by one state of the routing table.
struct Ways<'a> {
    directory: &'a Directory,
    routing: Arc<Routing>,
    sender: &'a str,
    of_sender: Option<Rule>,
    /// See [`since_acceptance`].
    period: Range<UnixMillis>,
}

/// Sorts. `of_sender` is the [`Directory::sender_rule`], if that holds for this message.
pub fn sort(row: &QueueRow, of_sender: Option<Rule>, now: UnixMillis, directory: &Directory) -> Sorted {
    let (mut sorted, ways) = (Sorted::default(), Ways::new(row, of_sender, now, directory));
    for (place, kept) in (0_u32..).zip(&row.recipients).filter(|(_, kept)| kept.progress.is_pending()) {
        match ways.of(kept) {
            Way::Decided(obstacle) => sorted.results.push(obstacle.result(place)),
            Way::HandedOver => sorted.handed_over.push(place),
            Way::Local(mut targets, to) => {
                targets.iter_mut().for_each(|target| target.is_archive_copy = is_archive_copy(kept));
                sorted.local.push((place, with_envelope_recipient(targets, &kept.progress, &to, directory)))
            }
            Way::Outside { recipient, hop, srs_domain } => sorted.add(place, recipient, hop, srs_domain, kept),
        }
    }
    sorted.merge_repeats();
    // An account takes a message once, so its recipients are delivered together.
    let account = |place: u32| row.recipients.get(place as usize)?.progress.account();
    let deferred = sorted.results.iter().filter(|result| result.verdict.is_deferred());
    let deferred =
        BTreeMap::from_iter(deferred.filter_map(|result| Some((account(result.recipient)?, result.clone()))));
    sorted.local.retain(|(place, _)| {
        let result = account(*place).and_then(|account| deferred.get(&account));
        sorted.results.extend(result.map(|result| RecipientResult { recipient: *place, ..result.clone() }));
        result.is_none()
    });
    sorted
}

/// The destination whose turn a message needs first: one that `has_turn` if there is one, so that a busy destination does not hold up
/// the others of the message. `None` when it needs none. `destination_of` names a hop's destination.
pub fn first_destination(
    row: &QueueRow,
    now: UnixMillis,
    directory: &Directory,
    destination_of: impl Fn(NextHop) -> String,
    has_turn: impl Fn(&str) -> bool,
) -> Option<String> {
    let (mut first, mut busy) = (None, HashSet::new());
    // Only the body shows that a stranger has forged the sender. The attempt then takes another turn.
    let ways = Ways::new(row, directory.sender_rule(&row.sender).ok().flatten(), now, directory);
    // Only a rule for an address sends two recipients of one domain to different destinations.
    let goes_by_domain =
        LazyCell::new(|| !ways.routing.rules().iter().any(|rule| matches!(rule.pattern, Pattern::Address(_))));
    for kept in row.recipients.iter().filter(|kept| kept.progress.is_pending()) {
        let domain = kept.address.rsplit_once('@').map_or("", |(_, domain)| domain);
        if busy.contains(domain) && *goes_by_domain {
            continue;
        }
        let Way::Outside { hop, .. } = ways.of(kept) else { continue };
        let destination = destination_of(hop);
        if has_turn(&destination) {
            return Some(destination);
        }
        busy.insert(domain);
        first.get_or_insert(destination);
    }
    first
}

impl Sorted {
    /// Leaves each outside address in one group, once, as acceptance does for a new row.
    fn merge_repeats(&mut self) {
        let mut firsts = HashMap::<Address, (usize, usize)>::new();
        let mut order = Vec::from_iter(0..self.outside.len());
        // An archive copy may go with the null sender, so it must not stand for a recipient.
        order.sort_by_key(|number| self.outside[*number].is_archive_copy);
        for number in order {
            let group = &mut self.outside[number];
            let (places, recipients) = (std::mem::take(&mut group.places), std::mem::take(&mut group.recipients));
            for (place, recipient) in places.into_iter().zip(recipients) {
                let next = (number, self.outside[number].places.len());
                let (first, index) = *firsts.entry(recipient.address.clone()).or_insert(next);
                let group = &mut self.outside[first];
                if (first, index) == next {
                    group.places.push(place);
                    group.recipients.push(recipient);
                } else {
                    self.repeats.entry(group.places[index]).or_default().push(place);
                    group.recipients[index].notify = either(group.recipients[index].notify, recipient.notify);
                }
            }
        }
        self.outside.retain(|group| !group.places.is_empty());
    }

    fn add(
        &mut self,
        place: u32,
        recipient: Recipient,
        hop: NextHop,
        srs_domain: Option<String>,
        kept: &QueueRecipient,
    ) {
        let (is_copy, archived) = (is_archive_copy(kept), kept.progress.archived());
        let fits = |group: &&mut Group| {
            group.srs_domain == srs_domain
                && group.is_archive_copy == is_copy
                && group.archived == archived
                && group.hop.is_shared_with(&hop)
        };
        match self.outside.iter_mut().find(fits) {
            Some(group) => {
                group.places.push(place);
                group.recipients.push(recipient);
            }
            None => {
                let (places, recipients, archived) = (vec![place], vec![recipient], archived.to_vec());
                self.outside.push(Group { hop, srs_domain, is_archive_copy: is_copy, archived, places, recipients });
            }
        }
    }
}

impl<'a> Ways<'a> {
    fn new(row: &'a QueueRow, of_sender: Option<Rule>, now: UnixMillis, directory: &'a Directory) -> Self {
        Ways {
            directory,
            routing: directory.routing(),
            sender: &row.sender,
            of_sender,
            period: since_acceptance(row, now),
        }
    }

    fn of(&self, kept: &QueueRecipient) -> Way {
        let Some(recipient) = envelope_recipient(kept) else {
            return Way::Decided(Obstacle::refused(1, 3, "invalid address"));
        };
        self.resolve(recipient, &kept.progress, is_archive_copy(kept))
            .unwrap_or_else(|_| Way::Decided(Obstacle::later(3, 0, "the directory is temporarily unavailable")))
    }

    fn resolve(&self, recipient: Recipient, progress: &Progress, is_copy: bool) -> Result<Way, ReadError> {
        let address = &recipient.address;
        // The directory keeps local parts without quotes.
        let name = address.unquoted();
        let is_bound = progress.account().is_some();
        let has_waited = matches!(progress, Progress::PendingHandover(_));
        if !is_bound && self.directory.downstream(&name)?.is_some() {
            return if has_waited { Ok(Way::HandedOver) } else { self.outside(recipient, progress, true, is_copy) };
        }
        let resolution = match holders::of_recipient(address, progress, &self.period, self.directory)? {
            Holder::Same(Resolution::Targets(targets)) if has_waited => {
                let waits = targets.iter().all(Target::is_waiting);
                return Ok(if waits { Way::Decided(Obstacle::withheld()) } else { Way::HandedOver });
            }
            Holder::Same(Resolution::Targets(_))
                if !is_bound && is_copy && self.directory.account(&name)?.is_none() =>
            {
                let plain = normalise_address(&name).unwrap_or_default();
                let found = self.directory.with_rows(|rows| self.routing.archive_targets(rows, &plain))?;
                found.map_or_else(Resolution::Nowhere, |targets| Resolution::Targets(targets.into()))
            }
            Holder::Same(resolution) => resolution,
            Holder::Moved(account, moved) => {
                let folder = view::split_subaddress(&name).1.map(str::to_owned);
                Resolution::Targets([Target::Account { account, address: moved, folder }].into())
            }
            Holder::Removed => Resolution::Nowhere(NoTarget::Unknown),
            Holder::Missing => {
                let text = "the recipient's account is missing from the directory";
                return Ok(Way::Decided(Obstacle::later(2, 0, text)));
            }
        };
        Ok(match resolution {
            Resolution::Targets(targets) if targets.iter().any(Target::is_waiting) => {
                Way::Decided(Obstacle::withheld())
            }
            Resolution::Targets(targets) => {
                let local = local_targets(as_written(address, &targets).iter().map(|target| (address, target)));
                match local {
                    Some(targets) if is_bound || !self.has_downstream_member(&name)? => Way::Local(targets, recipient),
                    // Addresses are expanded when a message is accepted; this one became an alias to the outside
                    // since, or reception has ended a loop.
                    _ => Way::Decided(Obstacle::refused(1, 6, "the mailbox has moved, or its forwarding is a loop")),
                }
            }
            Resolution::Nowhere(NoTarget::NotLocal) => self.outside(recipient, progress, false, is_copy)?,
            Resolution::Nowhere(NoTarget::Unknown) if !is_bound && self.has_new_domain(&name)? => {
                Way::Decided(Obstacle::later(1, 1, "the domain has been added here, and has no such user yet"))
            }
            Resolution::Nowhere(NoTarget::Unknown) => Way::Decided(Obstacle::refused(1, 1, "no such user here")),
            Resolution::Nowhere(NoTarget::Loop) => Way::Decided(Obstacle::refused(4, 6, "alias loop detected")),
        })
    }

    /// Whether the domain was another server's when the message was accepted. Its accounts may be still to come.
    fn has_new_domain(&self, name: &str) -> Result<bool, ReadError> {
        let plain = normalise_address(name).unwrap_or_default();
        let row = self.directory.with_rows(|rows| view::domain(rows, domain_of(&plain)))?;
        Ok(row.is_some_and(|row| row.created_at > self.period.start))
    }

    /// [`Directory::resolve`] leaves out such members of an alias, which would lose their copies without a bounce.
    fn has_downstream_member(&self, name: &str) -> Result<bool, ReadError> {
        if self.routing.rules().is_empty() || self.directory.account(&view::split_subaddress(name).0)?.is_some() {
            return Ok(false);
        }
        let Ok(expansion) = self.directory.expand(name)? else { return Ok(false) };
        for target in &expansion.targets {
            if let Target::Outside(member) = target
                && self.directory.downstream(member)?.is_some()
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn outside(
        &self,
        recipient: Recipient,
        progress: &Progress,
        is_downstream: bool,
        is_copy: bool,
    ) -> Result<Way, ReadError> {
        let to = recipient.address.to_string();
        let action = self.routing.deciding_rule(self.of_sender.as_ref(), &to).map(|rule| &rule.action);
        if is_downstream && !matches!(action, Some(Action::To(_) | Action::Relay(_))) {
            // The rule is newer than `routing`.
            return Ok(Way::Decided(Obstacle::soon(3, 0, "the routing table has just changed")));
        }
        let (via, original) = (progress.via(), recipient.original.as_ref().map(|first| first.address.as_str()));
        let is_forwarded = via.into_iter().chain(original).any(|first| !first.eq_ignore_ascii_case(&to));
        // SPF would fail at an archive too. A downstream host trusts this cluster, and a sender's own relay expects
        // that sender.
        let is_passed_on = is_forwarded || (is_copy && !matches!(action, Some(Action::From(_))));
        let keeps_sender = is_downstream || !is_passed_on || !self.has_foreign_sender()?;
        // RCPT comes first: by ORCPT a sender could choose the domain of another tenant.
        let srs_domain = if keeps_sender { None } else { rewriting_domain(self.directory, via.or(original))? };

        let mut hop = match NextHop::new(&self.routing, self.of_sender.as_ref(), &recipient.address, is_downstream) {
            Ok(hop) => hop,
            Err(obstacle) => return Ok(Way::Decided(obstacle)),
        };
        let may_be_service = hop.follows_exchange_rules || hop.relay.as_ref().is_some_and(Relay::is_service);
        if is_forwarded && may_be_service && !is_downstream {
            hop.forwarder = rewriting_domain(self.directory, via.or(original))?;
        }
        Ok(Way::Outside { recipient, hop, srs_domain })
    }

    fn has_foreign_sender(&self) -> Result<bool, ReadError> {
        let Some((_, domain)) = self.sender.rsplit_once('@') else { return Ok(false) };
        Ok(!self.directory.is_local_domain(domain)?)
    }
}

/// Asks for the reports that either asks for. `None` is the default of RFC 3461 section 4.1.
fn either(one: Option<Notify>, other: Option<Notify>) -> Option<Notify> {
    if one == other {
        return one;
    }
    let [a, b] = [one, other].map(|notify| notify.unwrap_or(Notify { success: false, failure: true, delay: true }));
    Some(Notify { success: a.success || b.success, failure: a.failure || b.failure, delay: a.delay || b.delay })
}

/// A row names the mailbox; the address of RCPT is in its progress, or else its original recipient.
fn with_envelope_recipient(
    mut targets: Vec<LocalTarget>,
    progress: &Progress,
    to: &Recipient,
    directory: &Directory,
) -> Vec<LocalTarget> {
    let named = progress.via().or(to.original.as_ref().map(|original| original.address.as_str()));
    let Some(original) = named.and_then(|address| Address::parse(address).ok()) else { return targets };
    if progress.account().is_some() {
        targets.iter_mut().for_each(|target| target.recipient = original.clone());
        return targets;
    }
    // Before format 19 it may be any address that the client gave in ORCPT, so it counts only if it leads to the mailbox.
    let Ok(Resolution::Targets(reached)) = directory.resolve(&original.unquoted()) else {
        return targets;
    };
    for target in &mut targets {
        let order = |one: &Target| match one {
            Target::Account { account, .. } => account.cmp(&target.account),
            Target::Outside(_) | Target::Waiting { .. } => Ordering::Greater,
        };
        if reached.binary_search_by(order).is_ok() {
            target.recipient = original.clone();
        }
    }
    targets
}

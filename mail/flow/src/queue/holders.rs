//! Follows the accounts that had a queued message's addresses when it was accepted. The next holder of an address gets
//! neither their mail nor its bounces.

use super::report::notice::envelope_recipient;
use crate::recipients::Policy;
use cluster::limits::CLOCK_STOP_PLAUSIBLE_MS;
use mail_core::directory::stored_names::{candidates, exists};
use mail_core::directory::{Directory, Resolution, normalise_address, normalise_domain, unquoted};
use mail_logins::sources::sync::is_withheld;
use model::directory::import::{continues, successor, was_contested, was_removed};
use model::directory::view::{self, NoTarget, Target};
use model::directory::{domain_aliases, holders, rename};
use model::queue::row::{Progress, QueueRow};
use model::{AccountId, Read, ReadError, UnixMillis};
use protocols_base::address::Address;
use std::ops::Range;

/// What has become of the account behind an address.
pub(super) enum Holder {
    /// The address leads where it did, or was not that of an account.
    Same(Resolution),
    /// It has this address now.
    Moved(AccountId, String),
    Removed,
    /// It is of a lost history, and has not been salvaged.
    Missing,
}

/// A loss that is dated after `now` was stamped by a wrong clock.
pub(super) fn since_acceptance(row: &QueueRow, now: UnixMillis) -> Range<UnixMillis> {
    row.accepted_at..now.saturating_add(1)
}

/// `period` is [`since_acceptance`].
pub(super) fn of_recipient(
    address: &Address,
    progress: &Progress,
    period: &Range<UnixMillis>,
    directory: &Directory,
) -> Result<Holder, ReadError> {
    // The directory keeps local parts without quotes.
    let address = address.unquoted();
    if matches!(progress, Progress::PendingHandover(_)) {
        return of_handover(&address, directory);
    }
    let Some(account) = progress.account() else { return of_address(&address, period, directory) };
    let resolution = directory.resolve(&address)?;
    if is_mailbox_of(&resolution, account) {
        return Ok(Holder::Same(resolution));
    }
    directory.with_rows(|rows| {
        let (plain, _) = view::split_subaddress(&address);
        let account = match successor(rows, account, &address)?.or(successor(rows, account, &plain)?) {
            Some(successor) => successor,
            None if was_contested(rows, account)? => return Ok(Holder::Missing),
            None => account,
        };
        Ok(match holders::living(rows, account)? {
            Some((account, row)) => Holder::Moved(account, row.address),
            None if was_removed(rows, account)? => Holder::Removed,
            None => Holder::Missing,
        })
    })
}

/// What has become of the account that has submitted a message.
enum Submitter {
    /// With the address that it has now.
    Living(AccountId, String),
    Removed,
}

/// An account that has had an address.
enum Claim {
    /// The submitter of the message.
    Own(AccountId),
    /// Another one, by the time at which it lost the address.
    Former(AccountId),
}

/// The address at which the sender is now; `None` if its account was removed.
///
/// It is the submitter's own address if that account may no longer use the sender's, or if the sender's may have changed
/// hands: only the clocks could tell in which holder's name it has sent, and they may all have been ahead.
pub(super) fn sender(
    row: &QueueRow,
    submitter: Option<AccountId>,
    policy: Policy<'_>,
) -> Result<Option<String>, ReadError> {
    let Policy { directory, now, .. } = policy;
    let address = unquoted(&row.sender).unwrap_or_else(|_| row.sender.clone());
    let read = |rows: &dyn Read| {
        let known = submitter.map_or(Ok(None), |submitter| follow_submitter(rows, submitter))?;
        let earliest = row.accepted_at.min(now).saturating_add_signed(-CLOCK_STOP_PLAUSIBLE_MS);
        let period = if known.is_some() { earliest..UnixMillis::MAX } else { since_acceptance(row, now) };
        Ok((holder(rows, &address, submitter, &period)?, known))
    };
    let holder = match directory.with_rows(read)? {
        (Some(Claim::Own(account)), _) | (Some(Claim::Former(account)), None) => account,
        (Some(Claim::Former(_)), Some(Submitter::Living(_, own))) => return Ok(Some(own)),
        (None, Some(Submitter::Living(account, own))) => {
            let unread = |reply: protocols_smtp::Reply| ReadError(reply.to_string());
            let may_use = policy.may_send_as(account, &row.sender).map_err(unread)?
                || policy.may_relay_mask(account, &row.sender).map_err(unread)?;
            return Ok(Some(if may_use { address } else { own }));
        }
        (_, Some(Submitter::Removed)) => return Ok(None),
        (None, None) => return Ok(Some(address)),
    };
    let living = directory.with_rows(|rows| holders::living(rows, holder))?;
    living.map(|(_, row)| with_detail(row.address, &address, directory)).transpose()
}

/// `None` for an account of a lost history, whose id may be another account's.
fn follow_submitter(rows: &dyn Read, submitter: AccountId) -> Result<Option<Submitter>, ReadError> {
    if was_contested(rows, submitter)? {
        return Ok(None);
    }
    Ok(match holders::living(rows, submitter)? {
        Some((account, row)) => Some(Submitter::Living(account, row.address)),
        None => was_removed(rows, submitter)?.then_some(Submitter::Removed),
    })
}

/// Gives the pending recipients the addresses that their accounts have now, for operators.
///
/// # Errors
/// When the directory cannot be read.
pub fn readdress(row: &mut QueueRow, now: UnixMillis, directory: &Directory) -> Result<(), ReadError> {
    let period = since_acceptance(row, now);
    for recipient in row.recipients.iter_mut().filter(|recipient| recipient.progress.is_pending()) {
        let Some(to) = envelope_recipient(recipient) else { continue };
        let address = match of_recipient(&to.address, &recipient.progress, &period, directory)? {
            Holder::Moved(_, address) => address,
            Holder::Same(_) => {
                let (plain, _) = view::split_subaddress(&recipient.address);
                let Some(address) = directory.with_rows(|rows| renamed(rows, &plain, &recipient.progress))? else {
                    continue;
                };
                address
            }
            Holder::Removed | Holder::Missing => continue,
        };
        recipient.address = with_detail(address, &recipient.address, directory)?;
    }
    Ok(())
}

/// The new address of the recipient's account, while its former one is an alias.
fn renamed(rows: &dyn Read, former: &str, progress: &Progress) -> Result<Option<String>, ReadError> {
    let Some(account) = progress.account() else { return Ok(None) };
    if rename::former_owner(rows, former)? != Some(account) {
        return Ok(None);
    }
    Ok(view::account(rows, account)?.map(|row| row.address))
}

/// The mail is for the address's next holder: neither for the account that has lost it since, nor for a catch-all.
fn of_handover(address: &str, directory: &Directory) -> Result<Holder, ReadError> {
    let (resolution, name) = (directory.resolve(address)?, normalise_address(address).unwrap_or_default());
    let is_given_up = directory.with_rows(|rows| Ok(view::is_removed(rows, &name)? && !is_withheld(rows, &name)?))?;
    Ok(if is_given_up { Holder::Removed } else { Holder::Same(resolution) })
}

/// For a recipient that is bound to no account, as those that were queued before format 19.
fn of_address(address: &str, period: &Range<UnixMillis>, directory: &Directory) -> Result<Holder, ReadError> {
    let resolution = directory.resolve(address)?;
    if resolution == Resolution::Nowhere(NoTarget::NotLocal) {
        return Ok(Holder::Same(resolution));
    }
    directory.with_rows(|rows| {
        let account = match (holder(rows, address, None, period)?, &resolution) {
            (Some(Claim::Former(account)), _) => Some(account),
            // It was accepted for the account whose own address has been withheld since.
            (_, Resolution::Targets(targets)) if targets.iter().all(Target::is_waiting) => {
                view::account_id(rows, &view::split_subaddress(address).0)?
            }
            _ => None,
        };
        let Some(account) = account else { return Ok(Holder::Same(resolution)) };
        Ok(holders::living(rows, account)?
            .map_or(Holder::Removed, |(account, row)| Holder::Moved(account, row.address)))
    })
}

/// Tries the names in the order in which an address is resolved, up to the first that is in use.
fn holder(
    rows: &dyn Read,
    address: &str,
    submitter: Option<AccountId>,
    period: &Range<UnixMillis>,
) -> Result<Option<Claim>, ReadError> {
    let (local, domain) = address.rsplit_once('@').unwrap_or((address, ""));
    let target = normalise_domain(domain).map_or(Ok(None), |domain| domain_aliases::target(rows, &domain))?;
    for address in [Some(address.to_owned()), target.map(|target| format!("{local}@{target}"))].into_iter().flatten() {
        for name in [candidates(&address), candidates(&view::split_subaddress(&address).0)].concat() {
            let own = submitter.map_or(Ok(None), |submitter| if_own(rows, submitter, &name))?;
            let first =
                own.map(Claim::Own).or(holders::former(rows, &name, period)?.first().copied().map(Claim::Former));
            if first.is_some() || exists(rows, &name)? {
                return Ok(first);
            }
        }
    }
    Ok(None)
}

/// The submitter, if the address is or was its own. That needs no time of a loss, which a wrong clock may have
/// stamped, and which a salvaged duplicate of an account does not have.
fn if_own(rows: &dyn Read, submitter: AccountId, address: &str) -> Result<Option<AccountId>, ReadError> {
    let is_own = view::account_id(rows, address)? == Some(submitter)
        || holders::former(rows, address, &(0..UnixMillis::MAX))?.contains(&submitter)
        || continues(rows, submitter, address)?;
    if is_own { Ok(Some(submitter)) } else { successor(rows, submitter, address) }
}

fn is_mailbox_of(resolution: &Resolution, wanted: AccountId) -> bool {
    matches!(resolution, Resolution::Targets(targets)
        if matches!(**targets, [Target::Account { account, .. }] if account == wanted))
}

/// `address` with the sub-address of `former`, unless that names another account or alias.
fn with_detail(address: String, former: &str, directory: &Directory) -> Result<String, ReadError> {
    let Some(detailed) = view::with_subaddress(&address, view::split_subaddress(former).1) else { return Ok(address) };
    Ok(if directory.with_rows(|rows| rename::refers_to(rows, &detailed, &address))? { detailed } else { address })
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_core::directory::DirectorySource;
    use model::directory::DirectoryCommand::{self, *};
    use model::directory::import::NewAccount;
    use model::directory::recovery::FORMAT_COUNTER;
    use model::directory::row::{Credentials, key};
    use model::memory::MemoryTxn;
    use model::queue::row::{Content, DsnEnvelope, Notify, QueueRecipient};
    use model::{BodyHash, GroupId, Outcome, Reply, Txn};

    const ACCEPTED_AT: UnixMillis = 10;
    const NOW: UnixMillis = 100;

    struct Rows(MemoryTxn);

    impl DirectorySource for Rows {
        fn rows(&self) -> Result<Box<dyn Read + '_>, ReadError> {
            Ok(Box::new(self.0.clone()))
        }
    }

    /// The commands come a millisecond apart, after the message was accepted.
    fn after(commands: &[DirectoryCommand]) -> Directory {
        let mut rows = MemoryTxn::new();
        rows.put(&key::counter(FORMAT_COUNTER), &u64::from(model::FORMAT).to_be_bytes());
        let domains = ["x.org", "y.org"].map(|name| AddDomain { name: name.into() });
        let alias = SetDomainAlias { domain: "y.org".into(), target: Some("x.org".into()) };
        for (now, command) in (ACCEPTED_AT..).zip(domains.iter().chain([&alias]).chain(commands)) {
            let reply = model::directory::apply(&mut rows, now, command, &mut Outcome::default()).unwrap();
            assert!(!matches!(reply, Reply::Refused(_)), "{command:?}");
        }
        Directory::new(Rows(rows))
    }

    fn add(user: &str) -> DirectoryCommand {
        let credentials = Credentials::foreign(String::new());
        AddAccount { address: format!("{user}@x.org"), shard: GroupId(1), credentials, admin: false }
    }

    fn remove(user: &str) -> DirectoryCommand {
        RemoveAccount { address: format!("{user}@x.org") }
    }

    fn move_to_lee(user: &str) -> DirectoryCommand {
        RenameAccount { old: format!("{user}@x.org"), new: "lee@x.org".into() }
    }

    /// From and to `address`, as a release before format 19 has queued it.
    fn row(address: &str) -> QueueRow {
        let recipient = QueueRecipient {
            address: address.into(),
            original: None,
            notify: Notify::default(),
            progress: Progress::Pending,
            last_text: String::new(),
        };
        QueueRow {
            sender: address.into(),
            dsn: DsnEnvelope::default(),
            content: Content::default(),
            accepted_at: ACCEPTED_AT,
            expires_at: NOW,
            next_attempt_at: NOW,
            attempts: 0,
            delay_told: false,
            hash: BodyHash([0; 32]),
            size: 1,
            lease: None,
            recipients: vec![recipient],
        }
    }

    fn policy(directory: &Directory, now: UnixMillis) -> Policy<'_> {
        Policy { directory, hostname: "mail.x.org", now }
    }

    fn grant(account: u64, address: &str) -> DirectoryCommand {
        SendAs { account: AccountId(account), add: vec![address.into()], remove: Vec::new() }
    }

    fn bounce_to(directory: &Directory, from: &str) -> Option<String> {
        sender(&row(from), None, policy(directory, NOW)).unwrap()
    }

    #[test]
    fn a_report_is_from_the_domain_of_rcpt_and_never_of_orcpt() {
        let directory = after(&[AddDomain { name: "z.org".into() }]);
        let mut row = row("bob@example.net");
        row.recipients[0].original = Some("rfc822;ann@x.org".into());
        row.recipients[0].progress = Progress::PendingThrough("list@z.org".into());
        assert_eq!(crate::queue::report::notice::author_domain(&directory, "host.test", &row).unwrap(), "z.org");
    }

    #[test]
    fn an_outside_address_that_a_redirect_repeats_is_named_once() {
        let mut queued = row("joe@far.test");
        let addresses = ["u1@far.test", "u2@far.test", "u1@far.test"];
        queued.recipients = addresses.into_iter().flat_map(|address| row(address).recipients).collect();
        // Forwarded, so that it would have a transaction with a rewritten sender.
        queued.recipients[2].original = Some("rfc822;list@x.org".into());
        let sorted = crate::queue::sorting::sort(&queued, None, NOW, &after(&[]));
        let [group] = &sorted.outside[..] else { panic!("{sorted:?}") };
        assert_eq!((group.places.clone(), group.recipients.len()), (vec![0, 1], 2));
        assert_eq!(Vec::from_iter(sorted.repeats), [(0, vec![2])]);
    }

    #[test]
    fn a_copy_for_a_withheld_address_waits_for_its_next_holder() {
        use crate::queue::sorting::sort;
        use model::directory::registry::{AUTH_SOURCE, AUTH_WITHHELD};
        let set = |name, value: &str| SetSetting { name, value: Some(value.to_owned().into()) };
        let mut commands = vec![
            add("ann"),
            set(AUTH_SOURCE.of("hr"), r#"{"domains": ["x.org"]}"#),
            set(AUTH_WITHHELD.of("ann@x.org"), "hr 1"),
        ];
        let sorted = |commands: &[DirectoryCommand], progress: Progress| {
            let mut row = row("ann@x.org");
            row.recipients[0].progress = progress;
            let sorted = sort(&row, None, NOW, &after(commands));
            let waits = sorted.results.iter().any(|result| result.verdict.is_deferred());
            (waits, sorted.local.first().map(|(_, targets)| targets[0].account), sorted.handed_over.len())
        };
        for earlier in [Progress::Pending, Progress::PendingFor(AccountId(1))] {
            assert_eq!(sorted(&commands, earlier), (false, Some(AccountId(1)), 0));
        }
        for next in [move_to_lee("ann"), RemoveAlias { address: "ann@x.org".into() }, add("ann")] {
            assert_eq!(sorted(&commands, Progress::PendingHandover(None)), (true, None, 0), "before {next:?}");
            commands.push(next);
        }
        assert_eq!(sorted(&commands, Progress::PendingHandover(None)), (false, None, 1));
    }

    #[test]
    fn a_recipient_queued_before_format_19_is_not_the_next_holder() {
        let unalias = RemoveAlias { address: "ann@x.org".into() };
        let directory =
            after(&[add("ann"), add("bob"), move_to_lee("ann"), unalias, remove("bob"), add("ann"), add("bob")]);
        let holder = |address: &str, period: Range<UnixMillis>| {
            of_recipient(&Address::parse(address).unwrap(), &Progress::Pending, &period, &directory).unwrap()
        };
        assert!(matches!(holder("Ann+Work@y.org", ACCEPTED_AT..NOW), Holder::Moved(AccountId(1), _)));
        assert!(matches!(holder("bob@x.org", ACCEPTED_AT..NOW), Holder::Removed));
        assert!(matches!(holder("bob@x.org", NOW - 1..NOW), Holder::Same(_)));
    }

    #[test]
    fn the_submitter_gets_its_bounce_whenever_the_loss_of_its_address_is_dated() {
        let unalias = RemoveAlias { address: "ann@x.org".into() };
        let directory =
            after(&[add("ann"), move_to_lee("ann"), unalias, add("ann"), add("bob"), grant(3, "ann@x.org")]);
        let bounce_to = |submitter, accepted_at, now| {
            let row = QueueRow { accepted_at, ..row("ann@x.org") };
            sender(&row, Some(AccountId(submitter)), policy(&directory, now)).unwrap().unwrap()
        };
        assert_eq!(bounce_to(1, 1, 2), "lee@x.org", "the loss is dated in the future");
        assert_eq!(bounce_to(1, NOW - 1, NOW), "lee@x.org", "the message is dated after the loss");
        assert_eq!(bounce_to(2, 1, NOW), "ann@x.org", "the next holder's message is dated before the loss");
        let much_later = NOW.saturating_add_signed(CLOCK_STOP_PLAUSIBLE_MS);
        for (accepted_at, now) in [(1, 2), (1, NOW), (NOW - 1, NOW), (much_later, NOW)] {
            assert_eq!(bounce_to(3, accepted_at, now), "bob@x.org", "sent for either holder");
        }
        assert_eq!(bounce_to(3, much_later, much_later), "ann@x.org", "sent for the next holder");
    }

    #[test]
    fn a_bounce_stays_here_when_the_senders_former_domain_is_removed() {
        let directory = after(&[
            AddDomain { name: "old.org".into() },
            add("ann"),
            RenameAccount { old: "ann@x.org".into(), new: "ann@old.org".into() },
            RenameAccount { old: "ann@old.org".into(), new: "lee@x.org".into() },
            RemoveAlias { address: "ann@old.org".into() },
            RemoveDomain { name: "old.org".into() },
        ]);
        assert_eq!(bounce_to(&directory, "ann@old.org").as_deref(), Some("lee@x.org"));
    }

    #[test]
    fn the_bounce_of_mail_in_anothers_name_needs_a_living_submitter() {
        let directory = after(&[
            add("ann"),
            add("bob"),
            add("boss"),
            remove("ann"),
            remove("boss"),
            add("info"),
            grant(2, "info@x.org"),
        ]);
        let bounce_to =
            |from, submitter| sender(&row(from), Some(AccountId(submitter)), policy(&directory, NOW)).unwrap();
        assert_eq!(bounce_to("info@x.org", 1), None);
        assert_eq!(bounce_to("info@x.org", 2).as_deref(), Some("info@x.org"));
        assert_eq!(bounce_to("boss@x.org", 2).as_deref(), Some("bob@x.org"));
    }

    #[test]
    fn the_bounce_of_mail_from_an_alias_goes_there_only_while_it_leads_to_the_submitter() {
        let alias = SetAlias { address: "sales@x.org".into(), targets: vec!["bob@x.org".into()] };
        let directory = after(&[add("ann"), add("bob"), alias]);
        let bounce_to =
            |from, submitter| sender(&row(from), Some(AccountId(submitter)), policy(&directory, NOW)).unwrap();
        assert_eq!(bounce_to("sales@x.org", 2).as_deref(), Some("sales@x.org"));
        assert_eq!(bounce_to("sales@x.org", 1).as_deref(), Some("ann@x.org"));
        assert_eq!(bounce_to("gone@x.org", 1).as_deref(), Some("ann@x.org"));
    }

    #[test]
    fn a_salvaged_duplicate_and_the_holder_of_its_address_get_their_own_bounces() {
        let account = NewAccount {
            address: "salvaged-2@x.org".into(),
            name: String::new(),
            shard: GroupId(1),
            credentials: Credentials::foreign(String::new()),
            admin: false,
            aliases: Vec::new(),
        };
        let salvage = SalvageAccount { id: AccountId(2), address: "ann@x.org".into(), account, enabled: false };
        let directory = after(&[add("ann"), salvage]);
        let bounce_to =
            |submitter| sender(&row("ann@x.org"), Some(AccountId(submitter)), policy(&directory, NOW)).unwrap();
        assert_eq!([1, 2].map(bounce_to).map(Option::unwrap), ["ann@x.org", "salvaged-2@x.org"]);
    }

    #[test]
    fn an_alias_is_not_taken_for_the_account_that_it_shadows() {
        let shadows = ["ann+list@x.org", "ann@y.org"];
        let [plus, domain] = shadows.map(|alias| SetAlias { address: alias.into(), targets: vec!["bob@x.org".into()] });
        let directory = after(&[add("ann"), add("bob"), plus, domain, remove("ann")]);
        for from in shadows.into_iter().chain(["", "ann@example.net"]) {
            assert_eq!(bounce_to(&directory, from).as_deref(), Some(from));
        }
        assert_eq!(bounce_to(&directory, "ann+shop@x.org"), None);
    }

    #[test]
    fn a_sub_address_is_kept_unless_it_is_another_account() {
        let directory = after(&[add("ann"), add("lee+shop"), move_to_lee("ann")]);
        assert_eq!(bounce_to(&directory, "ann+work@x.org").as_deref(), Some("lee+work@x.org"));
        assert_eq!(bounce_to(&directory, "ann+shop@x.org").as_deref(), Some("lee@x.org"));
    }

    #[test]
    fn a_local_part_that_needs_quotes_is_followed_however_it_is_stored() {
        for stored in ["odd two", r#""odd two""#] {
            let directory = after(&[add(stored), move_to_lee(stored)]);
            assert_eq!(bounce_to(&directory, r#""odd two"@x.org"#).as_deref(), Some("lee@x.org"));
            let mut queued = row("odd two@x.org");
            readdress(&mut queued, NOW, &directory).unwrap();
            assert_eq!(queued.recipients[0].address, "lee@x.org");
        }
    }
}

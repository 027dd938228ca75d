//! The queue rows of an accepted message: a local part and an outside part, each with the bytes made for it. Pure.

use crate::delivery::{Message, Withheld};
use crate::recipients::{Fanout, FanoutLimit, Resolved};
use mail_core::hold_reason::HoldReason;
use mail_core::retry::Retry;
use model::directory::view::{Target, with_subaddress};
use model::limits::{RECIPIENTS_MAX, REPLY_TEXT_BYTES_MAX};
use model::queue::row::{Content, DsnEnvelope, Notify, Progress, QueueRecipient, QueueRow, Record};
use model::queue::{HELD, NewQueued};
use model::{AccountId, BodyRef, MessageId, UnixMillis};
use protocols_smtp::{Body, Reply, Return};
use std::collections::{BTreeMap, BTreeSet};

/// The first row has the id of the message, the others have siblings' ids. Withheld targets get held rows of their own.
pub fn rows(message: &Message, withheld: Option<&Withheld>, retry: &Retry) -> Vec<NewQueued> {
    let is_withheld = |target: &Target| withheld.is_some_and(|withheld| withheld.targets.contains(target));
    let outside = |held: bool| outside_recipients(&message.recipients, |target| is_withheld(target) == held);
    let quarantine = message.quarantine.as_deref().map(HoldReason::Quarantine);
    let parts = [
        (&message.outside_body, outside(false), quarantine),
        (&message.local_body, local_recipients(&message.recipients), quarantine),
        (&message.outside_body, outside(true), withheld.map(|withheld| HoldReason::WithheldSpam(&withheld.summary))),
    ];
    let parts = parts.into_iter().filter_map(|(body, recipients, hold)| Some((body.as_ref()?, recipients, hold)));
    parts
        .flat_map(|(body, recipients, hold)| split(recipients).into_iter().map(move |to| (body, to, hold)))
        .zip(0..)
        .map(|((body, to, hold), number)| part(message, sibling(message.id, number), body, to, hold, retry))
        .collect()
}

/// Has mailboxes record the prepared rows of an entry under `record`.
pub fn record_as(rows: &mut [NewQueued], record: Record) {
    let is_local = |to: &QueueRecipient| to.progress.account().is_some() || to.progress.is_waiting();
    for new in rows.iter_mut().filter(|new| new.row.recipients.iter().any(is_local)) {
        new.row.record_as(record);
    }
}

/// Parts that each fit into a row; empty without recipients. Cuts between groups where possible.
fn split(mut recipients: Vec<QueueRecipient>) -> Vec<Vec<QueueRecipient>> {
    if recipients.len() > RECIPIENTS_MAX {
        recipients.sort_by(|one, other| group(one).cmp(&group(other)));
    }
    let mut parts: Vec<Vec<QueueRecipient>> = Vec::new();
    let groups = recipients.chunk_by(|one, other| recipients.len() <= RECIPIENTS_MAX || group(one) == group(other));
    for piece in groups.flat_map(|same| same.chunks(RECIPIENTS_MAX)) {
        match parts.last_mut().filter(|part| part.len() + piece.len() <= RECIPIENTS_MAX) {
            Some(part) => part.extend_from_slice(piece),
            None => parts.push(piece.to_vec()),
        }
    }
    parts
}

/// An outside domain should get the message once, and copies in an account are merged only within a row. Each row with
/// a waiting copy names all other recipients, so those copies stay together. Accounts come first.
fn group(recipient: &QueueRecipient) -> (bool, bool, &str, Option<AccountId>) {
    let account = recipient.progress.account();
    (recipient.progress.is_waiting(), account.is_none(), domain(recipient), account)
}

fn domain(recipient: &QueueRecipient) -> &str {
    recipient.address.rsplit_once('@').map_or("", |(_, domain)| domain)
}

fn part(
    message: &Message,
    id: MessageId,
    body: &BodyRef,
    mut recipients: Vec<QueueRecipient>,
    hold: Option<HoldReason<'_>>,
    retry: &Retry,
) -> NewQueued {
    let mail = &message.mail;
    if matches!(hold, Some(HoldReason::WithheldSpam(_))) {
        name_aliases(&mut recipients, &message.recipients);
    }
    // Said of one recipient: thousands of copies would not fit into an entry.
    if let (Some(reason), Some(first)) = (hold, recipients.first_mut()) {
        first.last_text = bounded(Reply::plain(250, reason.last_text())).text().to_owned();
    }
    let returned_at = mail.deliver_by.and_then(|by| by.returned_at());
    let row = QueueRow {
        sender: mail.sender_text(),
        dsn: DsnEnvelope {
            return_full: mail.ret.map(|wanted| wanted == Return::Full),
            envelope_id: mail.envelope_id.clone(),
        },
        content: Content {
            eight_bit: mail.body != Body::SevenBit,
            binary: mail.body == Body::Binary,
            smtp_utf8: mail.smtputf8,
        },
        accepted_at: message.accepted_at,
        expires_at: returned_at.unwrap_or(UnixMillis::MAX).min(message.accepted_at.saturating_add(retry.lifetime_ms)),
        next_attempt_at: if hold.is_some() { HELD } else { message.accepted_at },
        attempts: 0,
        delay_told: false,
        hash: body.hash,
        size: body.size,
        lease: None,
        recipients,
    };
    NewQueued { message: id, body: body.clone(), row }
}

/// Records whose postmasters are told of a withheld row, and whose members a release may send it to.
fn name_aliases(members: &mut [QueueRecipient], recipients: &[Resolved]) {
    let addresses = BTreeSet::from_iter(members.iter().map(|member| member.address.as_str()));
    let own = members.first().map(|first| first.address.as_str());
    let to_first = recipients.iter().find(|to| to.targets.iter().any(|target| Some(target.address()) == own));
    let to_any = recipients.iter().filter(|to| to.targets.iter().any(|target| addresses.contains(target.address())));
    let (mut named, mut aliases) = (BTreeSet::new(), Vec::new());
    for to in to_first.into_iter().chain(to_any) {
        if named.insert(to.recipient.address.to_string()) {
            aliases.push(to.recipient.address.to_string());
        }
    }
    if let Some(first) = members.first_mut() {
        first.progress = Progress::PendingWithheld(aliases);
    }
}

/// The id of a part of the same message: it differs in its last bits only, so that people see that they belong together.
pub fn sibling(id: MessageId, number: u8) -> MessageId {
    let mut bytes = id.0;
    bytes[15] ^= number;
    MessageId { 0: bytes }
}

/// One for each envelope recipient and each of its mailboxes (I21).
fn local_recipients(recipients: &[Resolved]) -> Vec<QueueRecipient> {
    let pairs = recipients.iter().flat_map(|to| to.targets.iter().map(move |target| (to, target)));
    pairs.filter_map(|(asked, target)| Some(queue_recipient(asked, local(target)?, pending(target)))).collect()
}

/// One for each address. Its sender gets the reports that it has asked for with any recipient that leads there.
fn outside_recipients(recipients: &[Resolved], is_wanted: impl Fn(&Target) -> bool) -> Vec<QueueRecipient> {
    let (mut all, mut places) = (Vec::<QueueRecipient>::new(), BTreeMap::new());
    for to in recipients {
        for address in to.targets.iter().filter(|target| is_wanted(target)).filter_map(outside) {
            let place = *places.entry(address.clone()).or_insert(all.len());
            let new = queue_recipient(to, address, Progress::Pending);
            match all.get_mut(place) {
                // If the sender wants no report, the postmaster must still hear that the copy is lost.
                Some(kept) if to.is_archive_copy() && kept.notify == new.notify && kept.original.is_none() => {
                    *kept = new
                }
                Some(QueueRecipient { notify, .. }) => {
                    notify.success |= new.notify.success;
                    notify.failure |= new.notify.failure;
                    notify.delay |= new.notify.delay;
                }
                None => all.push(new),
            }
            // Also if the sender has named the archive, which must not hide the other recipients from it.
            if let Some(kept) = all.get_mut(place).filter(|_| !to.archived.is_empty()) {
                let named = BTreeSet::from_iter(kept.progress.archived().iter().chain(&to.archived).cloned());
                kept.progress = Progress::PendingArchive(named.into_iter().collect());
            }
        }
    }
    all
}

/// Pairs of an outside address and an alias of it that the rows do not name, because an earlier recipient led there.
pub fn overlaps(recipients: &[Resolved]) -> impl Iterator<Item = (String, String)> {
    let all = recipients.iter().flat_map(|to| {
        to.targets.iter().filter_map(outside).map(|address| (address, to.recipient.address.to_string()))
    });
    let mut seen = BTreeSet::new();
    all.filter(move |(address, alias)| !seen.insert(address.clone()) && address != alias)
}

fn queue_recipient(to: &Resolved, address: String, progress: Progress) -> QueueRecipient {
    let asked = &to.recipient;
    let given = asked.original.as_ref().map(|original| format!("{};{}", original.address_type, original.address));
    // RFC 3461 section 5.2.7.1: what a name was expanded from is told to the sender, not what it led to.
    let asked_for = asked.address.to_string();
    let progress = match (progress, &asked.original) {
        (Progress::PendingFor(account), Some(original)) if original.address != asked_for => {
            Progress::PendingVia(account, asked_for.clone())
        }
        (Progress::Pending, Some(original)) if original.address != asked_for && !to.is_from_script => {
            Progress::PendingThrough(asked_for.clone())
        }
        (progress, _) => progress,
    };
    let original = given.or_else(|| {
        let kind = if asked.address.is_ascii() { "rfc822" } else { "utf-8" };
        (asked_for != address).then(|| format!("{kind};{asked_for}"))
    });
    let notify = asked.notify.map_or_else(Notify::default, |notify| Notify {
        success: notify.success,
        failure: notify.failure,
        delay: notify.delay,
    });
    QueueRecipient { address, original, notify, progress, last_text: String::new() }
}

/// Addresses a message of the cluster's own to where its one recipient leads. The queue itself follows neither
/// forwarding nor aliases that lead outside. Without targets it stays as it is, and the queue logs its failure.
///
/// # Errors
/// When the targets are too many for any message.
pub fn address_to(mut new: NewQueued, targets: &[Target]) -> Result<Vec<NewQueued>, FanoutLimit> {
    let Some(asked) = new.row.recipients.pop_if(|_| !targets.is_empty()) else { return Ok(vec![new]) };
    Fanout::check_list(targets, asked.address.len())?;
    let member = |target: &Target| {
        let address = local(target).or_else(|| outside(target))?;
        let original =
            (address != asked.address && asked.address.is_ascii()).then(|| format!("rfc822;{}", asked.address));
        Some(QueueRecipient { address, original, progress: pending(target), ..asked.clone() })
    };
    let numbered = |(recipients, number): (Vec<QueueRecipient>, u8)| NewQueued {
        message: sibling(new.message, number),
        body: new.body.clone(),
        row: QueueRow { recipients, ..new.row.clone() },
    };
    Ok(split(targets.iter().filter_map(member).collect()).into_iter().zip(0..).map(numbered).collect())
}

fn pending(target: &Target) -> Progress {
    match target {
        Target::Account { account, .. } => Progress::PendingFor(*account),
        Target::Outside(_) => Progress::Pending,
        Target::Waiting { .. } => Progress::PendingHandover(None),
    }
}

fn local(target: &Target) -> Option<String> {
    match target {
        Target::Account { address, folder: Some(folder), .. } => {
            let (user, domain) = address.rsplit_once('@')?;
            Some(format!("{user}+{folder}@{domain}"))
        }
        Target::Account { address, .. } => Some(address.clone()),
        Target::Waiting { address, folder } => {
            Some(with_subaddress(address, folder.as_deref()).unwrap_or_else(|| address.clone()))
        }
        Target::Outside(_) => None,
    }
}

fn outside(target: &Target) -> Option<String> {
    match target {
        Target::Outside(address) => Some(address.clone()),
        Target::Account { .. } | Target::Waiting { .. } => None,
    }
}

/// A reply of a host as logs and rows keep it: without control characters, which could be commands to a terminal, and cut: a
/// thousand long ones must still fit into one report. Its lines stay lines.
pub fn bounded(reply: Reply) -> Reply {
    let is_safe = |character: char| character == '\n' || !character.is_control();
    if reply.text().len() <= REPLY_TEXT_BYTES_MAX && reply.text().chars().all(is_safe) {
        return reply;
    }
    let mut text: String =
        reply.text().chars().map(|character| if is_safe(character) { character } else { '?' }).collect();
    text.truncate(text.floor_char_boundary(REPLY_TEXT_BYTES_MAX));
    match reply.enhanced() {
        Some(enhanced) => Reply::new(reply.code(), enhanced, text),
        None => Reply::plain(reply.code(), text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::BodyHash;
    use protocols_base::address::Address;
    use protocols_smtp::{EnhancedCode, Mail, OriginalRecipient, Recipient};

    fn resolved(address: &str, targets: Vec<Target>) -> Resolved {
        Resolved::new(Recipient::new(Address::parse(address).unwrap()), targets)
    }

    fn ann(folder: Option<&str>) -> Target {
        let folder = folder.map(str::to_owned);
        Target::Account { account: AccountId(1), address: "ann@example.org".into(), folder }
    }

    fn body(byte: u8) -> Option<BodyRef> {
        Some(BodyRef { hash: BodyHash([byte; 32]), size: 1, inline: None })
    }

    fn message(recipients: Vec<Resolved>) -> Message {
        let id = MessageId::new(5, [4; 10]);
        let mail = Mail { sender: Some(Address::parse("zoe@example.org").unwrap()), ..Mail::default() };
        Message { id, accepted_at: 5, mail, recipients, local_body: body(1), outside_body: body(2), quarantine: None }
    }

    #[test]
    fn both_parts_have_their_own_id_and_bytes() {
        let list = vec![ann(None), Target::Outside("bob@example.net".into())];
        let message =
            message(vec![resolved("list@example.org", list), resolved("ann+x@example.org", vec![ann(Some("x"))])]);
        let rows = rows(&message, None, &Retry::default());
        assert_eq!(rows.len(), 2);
        assert_eq!((rows[0].message, rows[0].row.hash), (message.id, BodyHash([2; 32])));
        assert_eq!((rows[1].message, rows[1].row.hash), (sibling(message.id, 1), BodyHash([1; 32])));
        let addresses: Vec<_> = rows[1].row.recipients.iter().map(|to| to.address.as_str()).collect();
        assert_eq!(addresses, ["ann@example.org", "ann+x@example.org"]);
        assert_eq!(rows[0].row.recipients[0].original.as_deref(), Some("rfc822;list@example.org"));
        assert_eq!(rows[0].row.sender, "zoe@example.org");
        assert_eq!(rows[1].row.recipients[1].progress, Progress::PendingFor(AccountId(1)));
    }

    #[test]
    fn own_mail_is_queued_for_every_target_or_refused() {
        let asked = message(vec![resolved("ann@example.org", vec![ann(None)])]);
        let new = rows(&asked, None, &Retry::default()).remove(0);
        let list = |count: usize| {
            let outside = (1..count).map(|number| Target::Outside(format!("r{number}@a.example")));
            Vec::from_iter(outside.chain([ann(None)]))
        };
        let parts = address_to(new.clone(), &list(2_500)).unwrap();
        assert_eq!(parts.iter().map(|part| part.row.recipients.len()).sum::<usize>(), 2_500);
        assert_eq!(BTreeSet::from_iter(parts.iter().map(|part| part.message)).len(), parts.len());
        assert!(model::queue::fits(&parts));
        assert_eq!((parts[0].message, parts[0].row.recipients[0].address.as_str()), (new.message, "ann@example.org"));
        assert_eq!(address_to(new, &list(20_001)), Err(FanoutLimit::List));
    }

    #[test]
    fn more_recipients_than_a_row_holds_are_cut_between_domains() {
        let to = |number: usize| format!("r{number}@d{}.example", number % 7);
        let recipients: Vec<String> = (0..2_500).map(to).collect();
        let targets = recipients.iter().map(|to| Target::Outside(to.clone())).collect();
        let message = message(vec![resolved("all@example.org", targets)]);
        let rows = rows(&message, None, &Retry::default());
        let domains =
            |new: &NewQueued| new.row.recipients.iter().map(|to| domain(to).to_owned()).collect::<BTreeSet<_>>();
        assert_eq!(rows.iter().map(|new| domains(new).len()).collect::<Vec<_>>(), [2, 2, 2, 1]);
        assert_eq!(rows.iter().map(|new| new.row.recipients.len()).sum::<usize>(), 2_500);
        assert_eq!(rows.iter().map(|new| new.message).collect::<BTreeSet<_>>().len(), 4);
        let one = |count| split(vec![rows[0].row.recipients[0].clone(); count]).len();
        assert_eq!([one(0), one(1), one(1_000), one(1_001), one(2_500)], [0, 1, 1, 2, 3]);
    }

    #[test]
    fn an_account_is_in_one_row_only() {
        let member =
            |id| Target::Account { account: AccountId(id), address: format!("u{id}@example.org"), folder: None };
        let list = resolved("all@example.org", (1..=1_500).map(member).collect());
        let message = message(vec![list, resolved("ann+x@example.org", vec![ann(Some("x"))])]);
        let rows = rows(&message, None, &Retry::default());
        assert_eq!(rows.iter().map(|new| new.row.recipients.len()).collect::<Vec<_>>(), [1_000, 501]);
        assert_eq!(rows[0].row.recipients[1].address, "ann+x@example.org");
    }

    #[test]
    fn every_row_of_the_largest_entry_has_its_record() {
        let record = Record { root: MessageId::new(9, [8; 10]), id: MessageId::new(9, [9; 10]) };
        let list = |ids: std::ops::Range<u64>| {
            let address = |id| format!("m{id:05}@example.org");
            let member = |id| Target::Account { account: AccountId(id), address: address(id), folder: None };
            resolved("a@b.example", ids.map(member).collect())
        };
        let mut rows = rows(&message(vec![list(0..20_000), list(20_000..35_000)]), None, &Retry::default());
        let bytes = model::codec::encode(&rows).len();
        record_as(&mut rows, record);
        assert!(rows.iter().all(|new| new.row.recorded_as() == Some(record)));
        assert!(model::codec::encode(&rows).len() <= bytes + 40 * rows.len());
    }

    #[test]
    fn a_quarantined_message_waits_and_says_why() {
        let mut message = message(vec![resolved("ann@example.org", vec![ann(None)])]);
        message.quarantine = Some("Eicar".to_owned());
        let row = rows(&message, None, &Retry::default()).remove(0).row;
        assert_eq!((row.next_attempt_at, row.recipients[0].last_text.as_str()), (HELD, "quarantined: Eicar"));
    }

    #[test]
    fn only_the_withheld_part_of_a_quarantined_message_expires() {
        let forward = Target::Outside("bob@example.net".into());
        let mut message = message(vec![resolved("list@example.org", vec![ann(None), forward.clone()])]);
        message.quarantine = Some("spam is not forwarded, says a milter".to_owned());
        let withheld = Withheld { targets: BTreeSet::from([forward]), summary: "junk score 9".to_owned() };
        let rows = rows(&message, Some(&withheld), &Retry::default());
        let reasons = Vec::from_iter(rows.iter().filter_map(|new| HoldReason::of(&new.row)));
        assert!(matches!(reasons[..], [HoldReason::Quarantine(_), HoldReason::WithheldSpam("junk score 9")]));
    }

    #[test]
    fn withheld_spam_is_listed_by_the_domains_of_all_its_aliases_and_never_by_orcpt() {
        use mail_junk::spam::digest::ledger::aliases;
        let member = Target::Outside("bob@example.net".into());
        let mut lists = ["list@a.example", "list@b.example"].map(|alias| resolved(alias, vec![member.clone()]));
        let original = OriginalRecipient { address_type: "rfc822".into(), address: "x@other.example".into() };
        lists[0].recipient.original = Some(original);
        let withheld = Withheld { targets: BTreeSet::from([member]), summary: "junk score 9".to_owned() };
        let mut row = rows(&message(lists.to_vec()), Some(&withheld), &Retry::default()).remove(0).row;
        assert_eq!(Vec::from_iter(aliases(&row).into_keys()), ["a.example", "b.example"]);
        assert_eq!(row.recipients[0].original.as_deref(), Some("rfc822;x@other.example"));
        // As a release before format 19 has queued it.
        row.recipients.iter_mut().for_each(|recipient| recipient.progress = Progress::Pending);
        assert_eq!(Vec::from_iter(aliases(&row).into_keys()), [""]);
    }

    #[test]
    fn a_row_keeps_each_envelope_recipient_of_an_account() {
        let mut list = resolved("list@example.org", vec![ann(None)]);
        let original = OriginalRecipient { address_type: "rfc822".into(), address: "old@example.net".into() };
        list.recipient.original = Some(original);
        let rows = rows(&message(vec![resolved("ann@example.org", vec![ann(None)]), list]), None, &Retry::default());
        let progress = Vec::from_iter(rows[0].row.recipients.iter().map(|to| to.progress.clone()));
        let via = Progress::PendingVia(AccountId(1), "list@example.org".into());
        assert_eq!(progress, [Progress::PendingFor(AccountId(1)), via]);
        assert_eq!(rows[0].row.recipients[1].original.as_deref(), Some("rfc822;old@example.net"));
    }

    #[test]
    fn an_outside_recipient_keeps_the_address_of_rcpt_beside_a_clients_orcpt() {
        let mut list = resolved("list@example.org", vec![Target::Outside("bob@example.net".into())]);
        let original = OriginalRecipient { address_type: "rfc822".into(), address: "ann@other.example".into() };
        list.recipient.original = Some(original);
        for (is_from_script, via) in [(false, Some("list@example.org")), (true, None)] {
            let queued = outside_recipients(&[Resolved { is_from_script, ..list.clone() }], |_| true);
            assert_eq!(queued[0].progress.via(), via);
        }
    }

    #[test]
    fn only_a_rule_makes_an_archive_copy() {
        let vault = || vec![Target::Outside("vault@example.net".into())];
        let copy = Resolved::archive_copy(Address::parse("vault@example.net").unwrap(), vault());
        let (named, mut silent) = (resolved("vault@example.net", vault()), resolved("vault@example.net", vault()));
        silent.recipient.notify = copy.recipient.notify;
        let marks = |recipients: &[Resolved]| {
            Vec::from_iter(outside_recipients(recipients, |_| true).iter().map(crate::recipients::is_archive_copy))
        };
        assert_eq!(marks(std::slice::from_ref(&silent)), [false]);
        assert_eq!(marks(&[silent, copy.clone()]), [true]);
        assert_eq!(marks(&[named, copy]), [false]);
    }

    #[test]
    fn a_long_reply_is_cut_between_characters_and_keeps_its_codes() {
        let long = Reply::new(550, EnhancedCode::new(5, 7, 1), "é".repeat(REPLY_TEXT_BYTES_MAX));
        let cut = bounded(long);
        assert_eq!((cut.code(), cut.enhanced()), (550, Some(EnhancedCode::new(5, 7, 1))));
        assert_eq!(cut.text().len(), REPLY_TEXT_BYTES_MAX);
        assert_eq!(bounded(Reply::plain(250, "short")), Reply::plain(250, "short"));
        let escape = bounded(Reply::plain(450, "x \u{1b}[31m\u{7}\u{9b}y\nz"));
        assert_eq!(escape, Reply::plain(450, "x ?[31m??y\nz"));
    }
}

//! Forwards a message that is rescued from the Junk of an account that passes its mail on.

use super::copy_claim::{CopyName, Standing, pending_copies, standings};
use super::own_copy::{Holding, Original};
use super::rescue::{Rescue, way_back};
use crate::delivery::Message;
use crate::delivery::commit::{Content, head, stage, try_blocking, unavailable, unread};
use crate::delivery::effects::lineage::first_fields;
use crate::delivery::onward::{Edit, Onward, Scripts};
use crate::delivery::plan::{Top, caused_by};
use crate::limits::TRACE_FIELDS_BYTES_MAX;
use crate::limits::spam::digest::RESCUES_A_DAY_MAX;
use crate::recipients::Resolved;
use futures::FutureExt as _;
use mail_api::junk_link::Whereabouts;
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_mailbox::reading::source::MessageSource;
use model::directory::masks;
use model::directory::view::Target;
use model::mailbox::email::EmailId;
use model::mailbox::lookup;
use model::mailbox::row::{MessageRow, seconds};
use model::{AccountId, BodyRef, MessageId, UnixMillis};
use protocols_base::address::Address;
use protocols_base::mime::fields;
use protocols_sieve::Edited;
use protocols_smtp::received::by_script;
use protocols_smtp::{Body, Mail, Reply};
use serde::Serialize;
use spam::{Cause, Reason, Verdict};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

/// A copy has one id for this long: shards forget an id by its time, and Junk can be older than that.
const ID_PERIOD_MS: u64 = 24 * 3600 * 1000;

/// What an account's rescues have done for a target today.
enum Today {
    /// Its copy is in the queue.
    Pending,
    /// None is in the queue, and the next one gets this id.
    Next(MessageId),
    /// It has had [`RESCUES_A_DAY_MAX`] copies.
    Exhausted,
}

/// Local targets, each with its unread copy in Junk.
type Misfiled = Vec<(Account, MessageRow)>;

/// The recipients of each copy, and its text if a script has changed that.
type Copies = BTreeMap<CopyName, (Vec<Resolved>, Option<Edit>)>;

fn id_for_today(now: UnixMillis, account: AccountId, what: impl Serialize) -> MessageId {
    caused_by(MessageId::new(now - now % ID_PERIOD_MS, [0; 10]), account, what)
}

impl Rescue<'_> {
    pub(super) async fn forward_rescued(
        &self,
        owner: &Account,
        row: MessageRow,
        sends: bool,
    ) -> Result<Whereabouts, Reply> {
        let (mut open, mut seen, mut moves) = (Misfiled::new(), BTreeSet::from([owner.id]), Vec::new());
        let mut found = self.forward_from(owner, row, sends, &mut open).boxed().await?;
        if !sends && !open.is_empty() {
            return Ok(Whereabouts::Unforwarded);
        }
        // A target's copy is rescued in turn, since that account may pass its mail on too.
        while let Some((holder, row)) = open.pop() {
            if seen.insert(holder.id) {
                let email = EmailId::of(&row.hash);
                if self.forward_from(&holder, row, true, &mut open).boxed().await? == Whereabouts::Unforwarded {
                    found = Whereabouts::Unforwarded;
                }
                moves.push((holder, email));
            }
        }
        // The farthest first: after a failure, the copies that are still in Junk lead to it again.
        for (holder, email) in moves.into_iter().rev() {
            self.move_to_inbox(&holder, email).boxed().await?;
        }
        Ok(found)
    }

    /// The target's filter learns nothing from it. Fails if the copy has expired meanwhile: the next rescue sends one.
    async fn move_to_inbox(&self, holder: &Account, email: EmailId) -> Result<(), Reply> {
        let shards = &self.delivery.shards;
        let account = holder.id;
        let way = shards.read(holder.shard, move |rows| way_back(rows, account, email)).await?;
        for command in way.map(|(_, commands)| commands).unwrap_or_default() {
            shards.change_in(holder.shard, command).await?;
        }
        let has_moved = shards.read(holder.shard, move |rows| {
            Ok(lookup::email(rows, account, email)?.is_some() && way_back(rows, account, email)?.is_none())
        });
        if !has_moved.await? {
            return Err(unavailable());
        }
        tracing::info!(account = holder.address, %email, "a target's copy moved from Junk to the inbox");
        Ok(())
    }

    /// Serves the targets of one account, except those that it adds to `misfiled`.
    async fn forward_from(
        &self,
        owner: &Account,
        row: MessageRow,
        sends: bool,
        misfiled: &mut Misfiled,
    ) -> Result<Whereabouts, Reply> {
        let shards = &self.delivery.shards;
        let forwarding = self.delivery.forwarding();
        let body = BodyRef { hash: row.hash, size: row.size, inline: None };
        let (Some(filters), now) = (forwarding.filters, shards.clock.now()) else {
            return Ok(Whereabouts::Inbox);
        };
        let id = id_for_today(now, owner.id, ("rescued", body.hash.0));
        let (bodies, stored) = (shards.cluster.bodies(), body.clone());
        let read = try_blocking(move || as_wanted(&MessageSource::of(&bodies, &stored)));
        let (mail, verdict, scripts) = read.await?;
        // Users can upload anything to Junk. Below this field it is neither signed nor sealed.
        let received = by_script(filters.policy(now).hostname, &id.to_hex(), seconds(now));
        let content = |lineage: &str, body: BodyRef, edited: Option<Arc<Edited>>| Content::Redirected {
            body,
            lineage: format!("{lineage}{received}"),
            edited,
            received: String::new(),
            verdict: verdict.clone(),
        };
        let Some(onward) = forwarding.onward(owner, (id, &mail), &content("", body.clone(), None), scripts).await?
        else {
            return Ok(Whereabouts::Inbox);
        };
        let lineage = lineage_of(id, &owner.address, &onward);
        let whole = content(&lineage, body, None);
        let bodies = shards.cluster.bodies();
        let original = try_blocking(move || Original::read(&bodies, &row)).await?;
        let directory = filters.policy(now).directory;
        let (rows, account) = (directory.clone(), owner.id);
        let has_masks = !try_blocking(move || rows.with_rows(|rows| masks::of(rows, account))).await?.is_empty();
        // It may have come through one of them, and a bounce would say where that leads. The account keeps its copy.
        let mail = if has_masks { Mail { sender: None, ..mail } } else { mail };
        let onward = self.without_own_copies(directory, original, onward, misfiled).await?;
        let written = *original.content.as_bytes();
        let (copies, has_waiting) = by_copy(&written, onward);
        // In this order, since an arrival is recorded before its copy leaves the queue.
        let mut todays = Vec::new();
        for name in copies.keys() {
            todays.push(self.today(now, owner.id, name).await?);
        }
        let standings = standings(shards, Vec::from_iter(copies.keys().cloned())).await?;
        let mut is_complete = !has_waiting;
        for ((name, (recipients, edited)), today) in copies.into_iter().zip(todays) {
            let standing = standings.get(&name).copied().unwrap_or(Standing::Open);
            if standing == Standing::Arrived {
                continue;
            }
            match today {
                Today::Pending => {}
                // Also if another copy has the claim: that one may still fail.
                Today::Next(id) if sends => {
                    let (mail, text) = match edited {
                        Some((body, new)) => {
                            (Mail { body: Body::EightBit, ..mail.clone() }, content(&lineage, body, Some(new)))
                        }
                        None => (mail.clone(), whole.clone()),
                    };
                    let message = stage(shards, id, mail, recipients, text).await?;
                    self.queue_copy(&message, written).await?;
                    tracing::info!(%id, account = owner.address, "rescued message forwarded");
                }
                Today::Next(_) | Today::Exhausted => is_complete &= standing != Standing::Open,
            }
        }
        Ok(if is_complete { Whereabouts::Forwarded } else { Whereabouts::Unforwarded })
    }

    async fn today(&self, now: UnixMillis, account: AccountId, name: &CopyName) -> Result<Today, Reply> {
        let shards = &self.delivery.shards;
        for number in 0..RESCUES_A_DAY_MAX {
            let id = id_for_today(now, account, (name, number));
            if !shards.is_queued(id).await? {
                return Ok(Today::Next(id));
            }
            if pending_copies(shards, shards.shard_of_operation(id), id).await?.contains(name) {
                return Ok(Today::Pending);
            }
        }
        Ok(Today::Exhausted)
    }

    async fn queue_copy(&self, message: &Message, content: [u8; 32]) -> Result<(), Reply> {
        let mut rows = self.delivery.queue.rows(message, None);
        rows.iter_mut().for_each(|new| new.row.send_once(content));
        self.delivery.queue.queue_once(message.id, &[message], rows).await.map_err(|unconfirmed| unconfirmed.reply)
    }

    /// Leaves out the accounts that have the message, as those do that got it when it arrived.
    async fn without_own_copies(
        &self,
        directory: &Directory,
        original: Original,
        mut onward: Vec<Onward>,
        misfiled: &mut Misfiled,
    ) -> Result<Vec<Onward>, Reply> {
        let shards = &self.delivery.shards;
        for Onward { to, .. } in &mut onward {
            for target in std::mem::take(&mut to.targets) {
                if let Target::Account { account, .. } = target
                    && let Some(holder) = directory.account_by_id(account).map_err(unread)?
                {
                    let (rows, bodies) = (shards.rows(holder.shard).await?, shards.cluster.bodies());
                    let filter = self.filter.clone();
                    let holding = try_blocking(move || original.holding((&rows, &bodies), &filter, account));
                    match holding.await? {
                        Holding::Nothing => {}
                        Holding::Misfiled(row) => {
                            misfiled.push((Account { id: account, shard: holder.shard, address: holder.address }, row));
                            continue;
                        }
                        Holding::Copy => continue,
                    }
                }
                to.targets.push(target);
            }
        }
        onward.retain(|way| !way.to.targets.is_empty());
        Ok(onward)
    }
}

/// All copies of a rescue name one origin, so that each target redirects them once, and its owner not again.
fn lineage_of(rescue: MessageId, owner: &str, onward: &[Onward]) -> String {
    first_fields(rescue, onward.iter().any(|way| way.to.is_from_script).then_some(owner))
}

/// The copies, and whether a target was left out because it waits for its new user. The first way to a target decides
/// the text of its copy.
fn by_copy(content: &[u8; 32], onward: Vec<Onward>) -> (Copies, bool) {
    let (mut copies, mut has_waiting) = (Copies::new(), false);
    for Onward { to: Resolved { recipient, targets, is_from_script, .. }, edited } in onward {
        for target in targets {
            let name = match &target {
                Target::Account { account, address, .. } => CopyName::new(content, Some(*account), address),
                Target::Outside(address) => CopyName::new(content, None, address),
                Target::Waiting { .. } => {
                    has_waiting = true;
                    continue;
                }
            };
            let to = Resolved { is_from_script, ..Resolved::new(recipient.clone(), vec![target]) };
            copies.entry(name).or_insert_with(|| (Vec::new(), edited.clone())).0.push(to);
        }
    }
    (copies, has_waiting)
}

/// The envelope of a stored message, the verdict that keeps it out of the next Junk folder, and its way. Blocks.
fn as_wanted(source: &MessageSource<'_>) -> io::Result<(Mail, Option<Verdict>, Scripts)> {
    let head = head(source, TRACE_FIELDS_BYTES_MAX)?;
    let path = fields(&head).next().filter(|field| field.is("Return-Path"));
    let path = path.map(|field| String::from_utf8_lossy(field.value).into_owned()).unwrap_or_default();
    let sender = path.trim().strip_prefix('<').and_then(|path| Address::parse(path.strip_suffix('>')?).ok());
    let mut is_ascii = true;
    source.pieces(0..source.size(), &mut |piece| {
        is_ascii &= piece.is_ascii();
        Ok(())
    })?;
    let body = if is_ascii { Body::SevenBit } else { Body::EightBit };
    let smtputf8 = sender.as_ref().is_some_and(|sender| !sender.is_ascii());
    let own = Top::of(&head).and_then(|top| top.verdict);
    // Other mail was passed on when it arrived, if the account keeps a copy.
    let scripts = if own.as_ref().is_some_and(|(own, _)| own.is_spam) { Scripts::AlsoCopying } else { Scripts::Any };
    let verdict = own.map(|(own, _)| Verdict::of(vec![Reason::decisive(Cause::ForwardedWanted)], own.threshold));
    Ok((Mail { sender, body, smtputf8, ..Mail::default() }, verdict, scripts))
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::BodyHash;
    use protocols_smtp::Recipient;

    fn way(address: &str, header: Option<&str>) -> Onward {
        let recipient = Recipient::new(Address::parse(address).unwrap());
        let body = BodyRef { hash: BodyHash([0; 32]), size: 0, inline: None };
        let edited = header.map(|header| (body, Arc::new(Edited { header: header.into(), body: Vec::new() })));
        Onward { to: Resolved::new(recipient, vec![Target::Outside(address.to_owned())]), edited }
    }

    #[test]
    fn the_copies_of_a_rescue_name_it_as_their_origin_and_the_account_that_redirects_them() {
        let (rescue, mut ways) = (MessageId::new(5, [1; 10]), [way("a@example.net", None), way("b@example.net", None)]);
        let origin = format!("X-Sieve-Redirect-Origin: {}\r\n", rescue.to_hex());
        assert_eq!(lineage_of(rescue, "ann@example.org", &ways), origin);
        ways[1].to.is_from_script = true;
        let redirected = format!("X-Sieve-Redirected-From: ann@example.org\r\n{origin}");
        assert_eq!(lineage_of(rescue, "ann@example.org", &ways), redirected);
    }

    #[test]
    fn a_target_gets_only_the_edits_of_its_own_redirect() {
        let ways = [("a@example.net", None), ("b@example.net", Some("X-B: 1")), ("c@example.net", Some("X-C: 1"))];
        let onward = ways.into_iter().chain([("a@example.net", Some("X-A: 1"))]).map(|(to, header)| way(to, header));
        let (copies, _) = by_copy(&[0; 32], onward.collect());
        assert_eq!(copies.len(), ways.len());
        for (address, header) in ways {
            let (_, edited) = &copies[&CopyName::new(&[0; 32], None, address)];
            assert_eq!(edited.as_ref().map(|(_, edited)| edited.header.as_slice()), header.map(str::as_bytes));
        }
    }
}

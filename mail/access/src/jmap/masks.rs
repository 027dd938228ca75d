//! Carries out the changes of MaskedEmail/set. Each is one compare-and-swap in the directory, so a mask exists whole
//! or not at all, and concurrent clients cannot exceed the limit.

use crate::limits::{ADMIN_PROPOSE_TIMEOUT, MASK_TRIES_MAX};
use cluster::runtime::blocking;
use mail_core::directory::Directory;
use mail_core::ids;
use mail_core::masks::Limit;
use mail_core::replication::propose::propose_until;
use mail_logins::auth::passwords::credential;
use mail_mailbox::Mailboxes;
use model::directory::masks::{self, Mask, Note, State};
use model::directory::{DirectoryCommand, domain_of, forward, view};
use model::limits::MASKS_PER_ACCOUNT_MAX;
use model::{AccountId, Command, GroupId, Read, ReadError, Reply, UnixMillis};
use protocols_jmap::masked_email::{Change, Listing, Outcome, Refusal};

/// Whose masks, and by which client.
#[derive(Clone)]
struct Request {
    directory: Directory,
    account: AccountId,
    credential: Option<String>,
    limit: Limit,
    now: UnixMillis,
}

/// The mask as it will be, and the command that stores it.
type Planned = Result<(Mask, Note, DirectoryCommand), Refusal>;

/// Makes the changes in order, and lists the account's masks.
pub(super) async fn change_masks(
    mailboxes: &Mailboxes,
    directory: &Directory,
    (account, credential): (AccountId, Option<String>),
    changes: Vec<Change>,
) -> Outcome {
    let (limit, now) = (mailboxes.mask_limit.get(), mailboxes.proposer.clock.now());
    let request = Request { directory: directory.clone(), account, credential, limit, now };
    let mut results = Vec::new();
    for change in changes {
        // Each further one would wait as long.
        let is_down = results.last() == Some(&Err(Refusal::Unavailable));
        results.push(if is_down { Err(Refusal::Unavailable) } else { change_mask(mailboxes, &request, change).await });
    }
    Outcome { results, listing: read_masks(mailboxes, &request, |request, rows| request.listing(rows)).await }
}

async fn change_mask(mailboxes: &Mailboxes, request: &Request, change: Change) -> Result<(Mask, Note), Refusal> {
    for _ in 0..MASK_TRIES_MAX {
        let (change, random) = (change.clone(), masks::random_part(ids::random()));
        let planned = read_masks(mailboxes, request, move |request, rows| request.plan(rows, &change, &random)).await;
        let (mask, note, command) = planned.ok_or(Refusal::Unavailable)??;
        let (operation, command) = (mailboxes.proposer.operation(), Command::Directory(command));
        match propose_until(&mailboxes.proposer.cluster, GroupId::DIRECTORY, operation, command, ADMIN_PROPOSE_TIMEOUT)
            .await
        {
            Ok(Reply::Done) => return Ok((mask, note)),
            Ok(Reply::Refused(model::Refusal::Stale)) => {}
            _ => break,
        }
    }
    Err(Refusal::Unavailable)
}

/// Reads rows that have every acknowledged change.
async fn read_masks<T: Send + 'static>(
    mailboxes: &Mailboxes,
    request: &Request,
    read: impl FnOnce(&Request, &dyn Read) -> Result<T, ReadError> + Send + 'static,
) -> Option<T> {
    request.directory.catch_up_for_change(&mailboxes.proposer.cluster).await.ok()?;
    let request = request.clone();
    let found = blocking(move || request.directory.with_rows(|rows| read(&request, rows))).await.ok()?;
    found.inspect_err(|error| tracing::error!(%error, "failed to read masked addresses")).ok()
}

impl Request {
    fn address(&self, rows: &dyn Read) -> Result<String, ReadError> {
        Ok(view::account(rows, self.account)?.ok_or_else(|| ReadError("the account was removed".into()))?.address)
    }

    fn listing(&self, rows: &dyn Read) -> Result<Listing, ReadError> {
        let (address, mut all) = (self.address(rows)?, masks::of(rows, self.account)?);
        for (mask, _) in &mut all {
            if !mask.is_served(rows, &address)? {
                mask.state = State::Deleted;
            }
        }
        let limit = self.limit.of(domain_of(&address));
        Ok(Listing { masks: all, revision: masks::revision(rows, self.account)?, limit })
    }

    fn plan(&self, rows: &dyn Read, change: &Change, random: &str) -> Result<Planned, ReadError> {
        let (own, Listing { masks: all, limit, .. }) = (self.address(rows)?, self.listing(rows)?);
        let find = |address: &String| all.iter().find(|(mask, _)| mask.address == *address).cloned();
        let found = match change {
            Change::Create(prefix, _) => self.fresh(rows, &own, (prefix, random), all.len())?,
            Change::Update(address, _) => find(address).ok_or(Refusal::NotFound),
            Change::Expire(address) => find(address).filter(|it| it.0.state == State::Pending).ok_or(Refusal::NotFound),
        };
        let (mut mask, mut note) = match found {
            Ok(found) => found,
            Err(refusal) => return Ok(Err(refusal)),
        };
        let was_counted = mask.state != State::Deleted && !matches!(change, Change::Create(..));
        match change {
            Change::Create(_, patch) | Change::Update(_, patch) => patch.apply(&mut mask, &mut note),
            Change::Expire(_) => mask.state = State::Deleted,
        }
        if mask.state != State::Deleted && !was_counted {
            if !mask.is_served(rows, &own)? {
                return Ok(Err(Refusal::NotServed));
            }
            if all.iter().filter(|(other, _)| other.state != State::Deleted).count() >= limit {
                return Ok(Err(Refusal::Limit(limit)));
            }
        }
        let command = masks::store(rows, self.account, &mask, &note)?;
        Ok(Ok((mask, note, command)))
    }

    /// A new mask in the domain of the account's address, which has made `count` before.
    fn fresh(
        &self,
        rows: &dyn Read,
        own: &str,
        (prefix, random): (&str, &str),
        count: usize,
    ) -> Result<Result<(Mask, Note), Refusal>, ReadError> {
        let dot = if prefix.is_empty() { "" } else { "." };
        let (address, routing) = (format!("{prefix}{dot}{random}@{}", domain_of(own)), self.directory.routing());
        if forward::of(rows, self.account)?.is_some_and(|forward| !forward.keeps_copy)
            || view::is_diverted(rows, &*routing, own, true)?
            || view::is_diverted(rows, &*routing, &address, true)?
        {
            return Ok(Err(Refusal::Diverted));
        }
        if count >= MASKS_PER_ACCOUNT_MAX {
            return Ok(Err(Refusal::Exhausted));
        }
        // The odds are one in trillions, and the client tries again.
        if view::named_by(rows, &address)?.is_some() {
            return Ok(Err(Refusal::Unavailable));
        }
        let client = credential::client(rows, self.account, self.credential.as_deref().unwrap_or_default())?;
        let note = Note { created_by: client.replace(char::is_control, " "), ..Note::default() };
        Ok(Ok((Mask { address, creator: self.account, state: State::Pending, created_at: self.now }, note)))
    }
}

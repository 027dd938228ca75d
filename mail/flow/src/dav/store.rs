//! The rows and bodies of accounts, as the planners read them on a blocking thread.

use super::{directory_of, refusal};
use crate::recipients::Policy;
use bytes::Bytes;
use cluster::runtime::blocking;
use cluster::{Cluster, ReadView};
use mail_core::accounts::Account;
use mail_core::delegation::Target;
use mail_core::ids;
use mail_core::quota::{read_directory, usage_of};
use mail_mailbox::Mailboxes;
use mail_mailbox::reading::source::MessageSource;
use model::directory::quota::Quota;
use model::{AccountId, BodyRef, Read, UnixMillis};
use protocols_dav::directory::Book;
use protocols_dav::limits::dav::DIRECTORY_CARDS_MAX;
use protocols_dav::{Error, Mirror, Store};
use protocols_jmap::contacts::mirror::{self, Mirrored};
use protocols_jmap::vcard;
use std::cell::OnceCell;

/// One state of a shard.
pub struct Shard {
    view: ReadView,
    cluster: Cluster,
    now: UnixMillis,
}

/// One account in a [`Shard`].
pub struct AccountStore<'a> {
    shard: &'a Shard,
    owner: &'a Account,
    /// Only where plans may send mail.
    pub policy: Option<Policy<'a>>,
    directory: OnceCell<Option<Book>>,
}

/// Runs `look` behind a read barrier, on a blocking thread, in a turn of the target's account.
pub async fn read_shard<T: Send + 'static>(
    mailboxes: &Mailboxes,
    target: Target,
    look: impl FnOnce(&Shard) -> Result<T, Error> + Send + 'static,
) -> Result<T, Error> {
    let view = mailboxes.view(target.shard).await.map_err(refusal)?;
    let turn = mailboxes.turns.take(target.account).await;
    let shard = Shard { view, cluster: mailboxes.proposer.cluster.clone(), now: mailboxes.proposer.clock.now() };
    let looked = blocking(move || {
        let _turn = turn;
        look(&shard)
    });
    looked.await.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to read a calendar or an address book");
        Err(Error::Status(500, "Internal error.".to_owned()))
    })
}

/// Reads one account behind a read barrier, on a blocking thread.
///
/// # Errors
/// That of `read`, and `Unavailable`.
pub async fn look<T: Send + 'static>(
    mailboxes: &Mailboxes,
    owner: &Account,
    read: impl FnOnce(&dyn Store) -> Result<T, Error> + Send + 'static,
) -> Result<T, Error> {
    let account = owner.clone();
    read_shard(mailboxes, owner.into(), move |shard| read(&shard.store(&account))).await
}

impl Shard {
    pub fn store<'a>(&'a self, owner: &'a Account) -> AccountStore<'a> {
        AccountStore { shard: self, owner, policy: None, directory: OnceCell::new() }
    }
}

impl Store for AccountStore<'_> {
    fn account(&self) -> AccountId {
        self.owner.id
    }

    fn rows(&self) -> &dyn Read {
        &self.shard.view
    }

    fn content(&self, body: &BodyRef) -> Result<Bytes, Error> {
        if let Some(inline) = &body.inline {
            return Ok(inline.clone());
        }
        let (bodies, mut bytes) = (self.shard.cluster.bodies(), Vec::new());
        let read = MessageSource::of(&bodies, body).pieces(0..body.size, &mut |piece| {
            bytes.extend_from_slice(piece);
            Ok(())
        });
        read.map(|()| Bytes::from(bytes)).map_err(|error| {
            let (account, hash) = (&self.owner.address, body.hash.to_hex());
            tracing::warn!(account, hash, %error, "failed to read a resource");
            Error::Unavailable
        })
    }

    fn random(&self) -> [u8; 16] {
        ids::random()
    }

    fn room(&self) -> Result<Option<u64>, Error> {
        let quota = Quota::of(&read_directory(&self.shard.cluster)?, self.owner.id, &self.owner.address)?;
        let Some(limit) = quota.bytes else { return Ok(None) };
        Ok(Some(limit.saturating_sub(usage_of(self.rows(), self.owner.id)?.bytes)))
    }

    fn mirror(&self, book: &str, existing: Option<&[u8]>, vcard: &[u8]) -> Result<Mirror, Error> {
        let Mirrored { id, changes, conditions, details, title } =
            mirror::of_vcard(self.rows(), self.owner.id, book, existing, vcard, self.shard.now)?;
        Ok(Mirror { id, changes, conditions, details, title })
    }

    fn convert(&self, card: &[u8], is_version_4: bool) -> Option<Vec<u8>> {
        vcard::version::convert(card, is_version_4)
    }

    fn directory(&self) -> Result<Option<&Book>, Error> {
        if let Some(book) = self.directory.get() {
            return Ok(book.as_ref());
        }
        let (rows, owner) = (read_directory(&self.shard.cluster)?, (self.owner.id, self.owner.address.as_str()));
        let colleagues = directory_of(&rows, owner, &|_| true, DIRECTORY_CARDS_MAX + 1)?;
        let book = colleagues.filter(|all| all.len() <= DIRECTORY_CARDS_MAX).map(|all| Book::of(&all));
        Ok(self.directory.get_or_init(|| book).as_ref())
    }

    fn may_send_as(&self, address: &str) -> Result<bool, Error> {
        let Some(policy) = self.policy else { return Ok(false) };
        policy.may_send_as(self.owner.id, address).map_err(|_| Error::Unavailable)
    }
}

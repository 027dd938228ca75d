//! Envelope senders of mail that an alias leads on to another server (`protocols::smtp::srs`). The queue keeps the
//! first sender, who gets its reports; the address is rewritten when the message leaves. All nodes use the same key.

use crate::auth::passwords::keyed;
use crate::directory::Directory;
use model::directory::registry;
use model::{ReadError, UnixMillis, hex};
use protocols::address::Address;
use protocols::smtp::Recipient;
use protocols::smtp::srs::{Forged, Rewriter, is_rewritten};

/// What stands for a foreign sender in forwarded mail: an address of the domain whose alias forwards it.
///
/// # Errors
/// When the directory cannot be read.
pub fn outgoing_sender(
    directory: &Directory,
    sender: &Address,
    recipients: &[Recipient],
    now: UnixMillis,
) -> Result<Address, ReadError> {
    let Some(rewriter) = rewriter(directory, now)? else { return Ok(sender.clone()) };
    let aliases = recipients.iter().filter_map(|to| to.original.as_ref()?.address.rsplit_once('@'));
    let mut domain = None;
    for (_, of_alias) in aliases {
        if domain.is_none() && directory.is_local_domain(of_alias)? {
            domain = Some(of_alias.to_owned());
        }
    }
    // An archive copy has no alias, and a client may name any address as the original one (RFC 3461 section 4.2).
    let domain = domain.map_or_else(|| directory.default_domain(), |domain| Ok(Some(domain)))?;
    Ok(domain.and_then(|domain| rewriter.forward(sender, &domain)).unwrap_or_else(|| sender.clone()))
}

/// The first sender behind a rewritten address; `None` for other addresses.
///
/// # Errors
/// When the directory cannot be read.
pub fn first_sender(
    directory: &Directory,
    address: &Address,
    now: UnixMillis,
) -> Result<Option<Result<Address, Forged>>, ReadError> {
    if !is_rewritten(address.local_part()) || !directory.is_local_domain(address.domain())? {
        return Ok(None);
    }
    Ok(rewriter(directory, now)?.and_then(|rewriter| rewriter.reverse(address.local_part())))
}

fn rewriter(directory: &Directory, now: UnixMillis) -> Result<Option<Rewriter>, ReadError> {
    Ok(secret(directory)?.map(|secret| Rewriter::new(keyed(&secret, &[b"sender rewriting"]), now / 1000)))
}

pub(super) fn secret(directory: &Directory) -> Result<Option<[u8; 32]>, ReadError> {
    Ok(directory.setting(&registry::FAKE_SALT_KEY)?.as_deref().and_then(hex::decode))
}

//! Envelope senders of mail that an alias leads on to another server (`protocols_smtp::srs`). The queue keeps the
//! first sender, who gets its reports; the address is rewritten when the message leaves. All nodes use the same key.

use mail_core::directory::Directory;
use mail_logins::auth::passwords::keyed;
use model::directory::registry;
use model::{ReadError, UnixMillis, hex};
use protocols_base::address::Address;
use protocols_smtp::srs::{Forged, Rewriter, is_rewritten};

/// The domain of the alias or account that forwards a message; the default domain if none does, as for an archive copy.
///
/// # Errors
/// When the directory cannot be read.
pub fn rewriting_domain(directory: &Directory, forwarder: Option<&str>) -> Result<Option<String>, ReadError> {
    if let Some((_, domain)) = forwarder.and_then(|address| address.rsplit_once('@'))
        && directory.is_local_domain(domain)?
    {
        return Ok(Some(domain.to_ascii_lowercase()));
    }
    directory.default_domain()
}

/// What stands for a foreign sender in forwarded mail: an address of the [`rewriting_domain`].
///
/// # Errors
/// When the directory cannot be read.
pub fn outgoing_sender(
    directory: &Directory,
    sender: &Address,
    domain: &str,
    now: UnixMillis,
) -> Result<Address, ReadError> {
    let rewritten = rewriter(directory, now)?.and_then(|rewriter| rewriter.forward(sender, domain));
    Ok(rewritten.unwrap_or_else(|| sender.clone()))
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

//! Masked addresses, as every protocol meets them: recognising one, the administrator's limit, and keeping the real
//! address out of what a mask sends. The rows are those of [`model::directory::masks`].

mod header;
mod limit;

pub use header::conceal;
pub use limit::Limit;

use crate::directory::{Directory, fold, normalise_address};
use model::directory::masks::{self, Mask, State};
use model::{Read, ReadError};
use protocols_base::address::Address;

/// An address whose user must stay unknown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Masked {
    /// It names this mask, perhaps with a sub-address or in a domain alias.
    Known(Mask),
    /// It names nothing, but may name a mask that this node has yet to learn of.
    Possible,
}

impl Masked {
    /// Whether its mail goes to Trash. That includes mail which was accepted before the mask was deleted.
    pub fn is_off(&self) -> bool {
        matches!(self, Masked::Known(Mask { state: State::Disabled | State::Deleted, .. }))
    }
}

/// Whether [`find`] can find anything. Reads nothing.
pub fn has_shape(address: &Address) -> bool {
    text_has_shape(address.local_part())
}

/// As [`has_shape`], in every spelling that reaches a mask: quoted, or in full-width characters.
pub fn text_has_shape(written: &str) -> bool {
    masks::has_shape(&fold(written).replace(['"', '\\'], ""))
}

/// By this node's copy of the directory.
///
/// # Errors
/// When the directory cannot be read.
pub fn find(directory: &Directory, address: &Address) -> Result<Option<Masked>, ReadError> {
    if !has_shape(address) {
        return Ok(None);
    }
    directory.with_rows(|rows| find_in(rows, &address.unquoted()))
}

fn find_in(rows: &dyn Read, written: &str) -> Result<Option<Masked>, ReadError> {
    let Ok(address) = normalise_address(written) else { return Ok(None) };
    Ok(match masks::named_by(rows, &address)? {
        Some(mask) => Some(Masked::Known(mask)),
        None => masks::may_be_mask(rows, &address)?.then_some(Masked::Possible),
    })
}

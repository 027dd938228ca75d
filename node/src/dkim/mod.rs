//! Makes the DKIM keys of local domains and changes them. `mail::dkim` keeps them and signs.

mod generate;
mod maker;
mod record;
mod rotation;
mod rsa;

pub use generate::keys;
pub use maker::KeyMaker;
pub use record::{Record, public_key};
pub use rotation::Rotation;

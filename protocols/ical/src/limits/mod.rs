//! The bounds of this crate (I9).

pub mod ical;

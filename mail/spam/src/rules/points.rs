//! What the rules and an account's history count, in tenths. None reaches the default threshold of 50 alone.

/// Private addresses of colleagues match too.
pub const IMPERSONATION: i32 = 25;
/// A user's name on a list post or a notification. Not 0, because any sender can pose as a list.
pub const RELAYED_NAME: i32 = 5;
/// Together with [`IMPERSONATION`] it reaches the threshold.
pub const LOOKALIKE_DOMAIN: i32 = 30;
/// Some click trackers are not recognised. Together with [`IMPERSONATION`] it reaches the threshold.
pub const DECEPTIVE_LINK: i32 = 25;
/// Developers do mail programs to each other.
pub const EXECUTABLE: i32 = 30;
/// A program that is named like a document.
pub const DISGUISED_EXECUTABLE: i32 = 45;
/// For a list that is configured without points.
pub const URIBL: i32 = 35;
/// A shop sends both advertising and receipts, so the content still has a say.
pub const MARKED_SPAM: i32 = 40;
/// For each of `marked-ham`, `correspondent`, `contact` and `reply`. Not decisive, because accounts get stolen.
pub const KNOWN_SENDER: i32 = -60;

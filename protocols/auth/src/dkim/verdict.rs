//! What is known of one signature, in the words of Authentication-Results.

use serde::{Deserialize, Serialize};

/// The result of a method (RFC 8601 section 2.7.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Word {
    /// The signature is good.
    Pass,
    /// It is not: the message was changed, or somebody else signed it.
    Fail,
    /// It is good and not accepted for a reason of ours.
    Policy,
    /// It cannot be read.
    Neutral,
    /// It could not be checked now.
    TempError,
    /// It can never be checked.
    PermError,
}

impl Word {
    /// As it is written.
    pub fn name(self) -> &'static str {
        match self {
            Word::Pass => "pass",
            Word::Fail => "fail",
            Word::Policy => "policy",
            Word::Neutral => "neutral",
            Word::TempError => "temperror",
            Word::PermError => "permerror",
        }
    }
}

/// A result with its reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// The result.
    pub word: Word,
    /// Why, for people; empty for a good signature. Letters, digits, spaces and `=` only.
    pub reason: &'static str,
}

impl Verdict {
    /// A good signature.
    pub const PASS: Verdict = Verdict::new(Word::Pass, "");

    /// A result with its reason.
    pub const fn new(word: Word, reason: &'static str) -> Verdict {
        Verdict { word, reason }
    }
}

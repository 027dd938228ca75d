//! Whether a message comes from where it says: SPF (RFC 7208), DKIM (RFC 6376) and DMARC (RFC 9989), and the field that reports it
//! (RFC 8601).
//!
//! Everything is computed from the answers of the DNS that are known. What is missing is named; the caller asks the DNS and computes
//! again. So this module has no IO and no state between questions, and the caller bounds the time.

mod arc;
mod dmarc;
mod judge;
mod lookup;
mod results;
mod spf;
mod strip;

pub use arc::{Arc, finds_chain_good};
pub use dmarc::{Dmarc, Feedback, Policy, Published, organization_of, permits_reports};
pub use judge::{Authentication, Client, Results, SignatureResult, check_client};
pub use lookup::{Answer, Answers, Question};
pub use results::{field, head, padded};
pub use spf::{Spf, check_host};
pub use strip::Stripper;

use serde::{Deserialize, Serialize};

/// What came of SPF or DMARC (RFC 8601 sections 2.7.2 and 2.7.6).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Outcome {
    /// The domain answers for it.
    Pass,
    /// It does not.
    Fail,
    /// It does not, and is not sure.
    SoftFail,
    /// It says nothing about it.
    Neutral,
    /// It publishes nothing.
    None,
    /// The DNS gave no answer now.
    TempError,
    /// What it publishes is wrong.
    PermError,
}

impl Outcome {
    /// As it is written.
    pub fn name(self) -> &'static str {
        match self {
            Outcome::Pass => "pass",
            Outcome::Fail => "fail",
            Outcome::SoftFail => "softfail",
            Outcome::Neutral => "neutral",
            Outcome::None => "none",
            Outcome::TempError => "temperror",
            Outcome::PermError => "permerror",
        }
    }
}

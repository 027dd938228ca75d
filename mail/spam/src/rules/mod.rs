//! Rules that need no training. Those about local names only compare here; the caller looks the names up.

mod executable;
mod hosts;
pub mod imitation;
pub mod limits;
mod links;
pub mod points;
#[cfg(test)]
mod tests;

pub use hosts::{link_domains, with_parents};

use crate::Excerpt;
use crate::reason::{Cause, Reason};

/// The Generic Test for Unsolicited Bulk Email.
const GTUBE: &str = "XJS*C4JDBQADN1.NSBN3*2IDNEN*GTUBE-STANDARD-ANTI-UBE-TEST-EMAIL*C.34X";

/// The reasons that are the same for all recipients, each at most once.
pub fn of_message(excerpt: &Excerpt) -> Vec<Reason> {
    let has_executable = excerpt.attachments.iter().any(executable::is_executable);
    let reasons = [
        (excerpt.text.contains(GTUBE) || excerpt.subject.contains(GTUBE)).then(|| Reason::decisive(Cause::Gtube)),
        links::has_deceptive_link(excerpt).then(|| Reason::new(Cause::DeceptiveLink, points::DECEPTIVE_LINK)),
        has_executable.then(|| Reason::new(Cause::Executable, points::EXECUTABLE)),
    ];
    reasons.into_iter().flatten().collect()
}

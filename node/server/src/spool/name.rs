//! The name of a complete file, in which the node records how far it has got with the message.
//!
//! A rename is atomic, needs no free space, and stays with the mail when the data directory is replaced. The owner
//! could rename the file too, but that reaches only its own message, which it could as well send twice.

use data_encoding::HEXLOWER;
use model::UnixMillis;

const DOUBTFUL_PREFIX: &str = "doubtful-";
const REFUSED_PREFIX: &str = "refused-";

/// What survives a restart of the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The ctime that the node found, by the system clock, which may have been wrong.
    pub spooled_at: UnixMillis,
    /// For how long content filters have deferred it while the node ran.
    pub deferred_ms: u64,
    /// The time in the id of a proposal that may have taken effect.
    pub proposed_at: Option<UnixMillis>,
}

/// The name of a file that the node is to pick up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Name {
    pub id: [u8; 16],
    /// `None` as `sendmail` leaves it.
    pub progress: Option<Progress>,
}

impl Name {
    pub fn parse(text: &str) -> Option<Name> {
        let mut parts = text.split('.');
        let id: [u8; 16] = HEXLOWER.decode(parts.next()?.as_bytes()).ok()?.try_into().ok()?;
        let numbers = parts.map(|part| part.parse().ok()).collect::<Option<Vec<u64>>>()?;
        let progress = match *numbers.as_slice() {
            [] => None,
            [spooled_at, deferred_ms] => Some(Progress { spooled_at, deferred_ms, proposed_at: None }),
            [spooled_at, deferred_ms, at] => Some(Progress { spooled_at, deferred_ms, proposed_at: Some(at) }),
            _ => return None,
        };
        Some(Name { id, progress })
    }

    /// The name inside that of a file which waits for the administrator.
    pub fn parse_doubtful(text: &str) -> Option<Name> {
        Name::parse(text.strip_prefix(DOUBTFUL_PREFIX)?)
    }

    /// As `sendmail` has named the file.
    pub fn original(&self) -> String {
        HEXLOWER.encode(&self.id)
    }

    pub fn with(&self, Progress { spooled_at, deferred_ms, proposed_at }: Progress) -> String {
        let proposed = proposed_at.map(|at| format!(".{at}")).unwrap_or_default();
        format!("{}.{spooled_at}.{deferred_ms}{proposed}", self.original())
    }

    pub fn doubtful(&self) -> String {
        format!("{DOUBTFUL_PREFIX}{}", self.original())
    }

    /// Numbers are written anew: leading zeros could make the name too long for a file.
    pub fn refused(&self, random: &str) -> String {
        let name = self.progress.map_or_else(|| self.original(), |progress| self.with(progress));
        format!("{REFUSED_PREFIX}{random}-{name}")
    }
}

/// Whether the file waits for the administrator.
pub(super) fn is_held(text: &str) -> bool {
    Name::parse_doubtful(text).is_some() || is_refused(text)
}

/// Whether [`Name::refused`] could have made the name. The administrator is shown it, and users choose names.
pub(super) fn is_refused(text: &str) -> bool {
    let parts = text.strip_prefix(REFUSED_PREFIX).and_then(|rest| rest.split_once('-'));
    parts.is_some_and(|(random, name)| {
        random.bytes().all(|byte| byte.is_ascii_hexdigit()) && Name::parse(name).is_some()
    })
}

//! Turns refusals and failures of the cluster into errors of admin commands.

use cluster::ProposeError;
use mail_api::admin::AdminError;
use model::limits::LOCAL_PART_BYTES_MAX;
use model::{ReadError, Refusal, Reply};

pub(super) const NO_ACCOUNT: &str = "no such account, see: mailnode account list";
pub(super) const NO_DOMAIN: &str = "no such domain, see: mailnode domain list";
pub(super) const NO_LEADER: &str = "too few nodes are reachable, or no leader is elected yet; see: mailnode status";
pub(super) const NOT_LOCAL: &str = "its domain is not local; add it with: mailnode domain add";

pub(super) fn too_many_targets(what: &str, limit: usize) -> String {
    format!(
        "{what} can have at most {limit} targets, each with a local part of \
         at most {LOCAL_PART_BYTES_MAX} octets"
    )
}

/// A refusal is an error.
pub(super) fn accepted(reply: Reply) -> Result<Reply, AdminError> {
    match reply {
        Reply::Refused(refusal) => Err(refused(refusal, refusal_words(refusal).to_owned())),
        reply => Ok(reply),
    }
}

/// As [`accepted`], for a command about `name`. `wording` explains the refusals that the command expects.
pub(super) fn explained(reply: Reply, name: &str, wording: &[(Refusal, &str)]) -> Result<Reply, AdminError> {
    match wording.iter().find(|(refusal, _)| reply == Reply::Refused(*refusal)) {
        // What is missing there is not the subject of the command.
        Some((_, words)) if words.ends_with(NOT_LOCAL) => Err(AdminError::Refused(format!("{name}: {words}"))),
        Some((refusal, words)) => Err(refused(*refusal, format!("{name}: {words}"))),
        None => accepted(reply).map_err(about(name)),
    }
}

/// A refusal with the name it is about.
pub(super) fn about(name: &str) -> impl Fn(AdminError) -> AdminError {
    move |error| match error {
        AdminError::Refused(reason) => AdminError::Refused(format!("{name}: {reason}")),
        AdminError::NotFound(reason) => AdminError::NotFound(format!("{name}: {reason}")),
        AdminError::Exists(reason) => AdminError::Exists(format!("{name}: {reason}")),
        other => other,
    }
}

fn refused(refusal: Refusal, reason: String) -> AdminError {
    match refusal {
        Refusal::NotFound | Refusal::NoAccount => AdminError::NotFound(reason),
        Refusal::Exists => AdminError::Exists(reason),
        _ => AdminError::Refused(reason),
    }
}

/// The rows cannot be read.
pub fn unreadable(error: ReadError) -> AdminError {
    AdminError::Unavailable(error.to_string())
}

/// A shard has failed in the middle of a command that can be repeated.
pub(super) fn interrupted(error: protocols::StoreError) -> AdminError {
    AdminError::Unavailable(format!("not completed ({error}); repeat the command"))
}

pub(super) fn unavailable(error: &ProposeError) -> AdminError {
    AdminError::Unavailable(match error {
        ProposeError::Unknown => "the outcome is unknown: check the result and repeat the command if needed".to_owned(),
        ProposeError::Unavailable | ProposeError::NotLeader { .. } => NO_LEADER.to_owned(),
        other => other.to_string(),
    })
}

/// A refusal in words.
pub(super) fn refusal_words(refusal: Refusal) -> &'static str {
    match refusal {
        Refusal::Exists => "already exists",
        Refusal::NotFound => "not found",
        Refusal::NoAccount => "no such account",
        Refusal::Invalid => "not valid",
        Refusal::Cannot => "still has accounts or aliases",
        Refusal::Limit => "limit exceeded",
        Refusal::NoFolder => "no such folder",
        Refusal::NameTooLong => "the name is too long",
        Refusal::UidsExhausted | Refusal::WrongGroup | Refusal::Gone => "operation not possible",
        Refusal::Expired => "the token has expired",
        Refusal::Used => "the token was used by another node",
        Refusal::Outdated => "the node's release is too old for the cluster",
        Refusal::Stale => "modified concurrently; try again",
    }
}

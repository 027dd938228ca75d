//! Turns refusals and failures of the cluster into errors of admin commands.

use cluster::ProposeError;
use mail_api::admin::{AdminError, ErrorCode};
use mail_core::directory::Directory;
use model::directory::masks;
use model::limits::LOCAL_PART_BYTES_MAX;
use model::{ReadError, Refusal, Reply};
use protocols_dav::{Error, Name};

pub(super) fn no_account() -> AdminError {
    AdminError::not_found("no such account").code(ErrorCode::NoAccount).see("mailnode account list")
}

pub(super) fn no_domain() -> AdminError {
    AdminError::not_found("no such domain").code(ErrorCode::NoDomain).see("mailnode domain list")
}

pub(super) fn no_leader() -> AdminError {
    let cause = "too few nodes are reachable, or no leader is elected yet";
    AdminError::unavailable(cause).code(ErrorCode::NoQuorum).remedy("see: mailnode status")
}

pub(super) fn not_local() -> AdminError {
    AdminError::refused("its domain is not local")
        .code(ErrorCode::DomainNotLocal)
        .remedy("add it with: mailnode domain add")
}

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
pub(super) fn explained(reply: Reply, name: &str, wording: &[(Refusal, AdminError)]) -> Result<Reply, AdminError> {
    match wording.iter().find(|(refusal, _)| reply == Reply::Refused(*refusal)) {
        Some((_, error)) => Err(error.clone().about(name)),
        None => accepted(reply).map_err(about(name)),
    }
}

/// A refusal with the name it is about.
pub(super) fn about(name: &str) -> impl Fn(AdminError) -> AdminError {
    move |error| if error.is_refusal() { error.about(name) } else { error }
}

fn refused(refusal: Refusal, reason: String) -> AdminError {
    match refusal {
        Refusal::NotFound | Refusal::NoAccount => AdminError::not_found(reason),
        Refusal::Exists => AdminError::exists(reason),
        _ => AdminError::refused(reason),
    }
}

/// The error for a new address, if a mask has it.
pub(super) fn taken_by_mask(directory: &Directory, address: &str) -> Result<Option<AdminError>, AdminError> {
    let mask = directory.with_rows(|rows| masks::named_by(rows, address)).map_err(unreadable)?;
    Ok(mask.map(|_| AdminError::exists("already exists as a masked address").see("mailnode route explain")))
}

/// A failure that may pass, so that the command can be repeated.
pub fn transient(error: impl ToString) -> AdminError {
    AdminError::unavailable(error.to_string())
}

/// The rows cannot be read.
pub fn unreadable(error: ReadError) -> AdminError {
    transient(error)
}

/// Reads rows on a thread that may block.
pub(super) async fn blocking<T: Send + 'static>(
    read: impl FnOnce() -> Result<T, ReadError> + Send + 'static,
) -> Result<T, AdminError> {
    let read = cluster::runtime::blocking(read).await;
    read.map_err(transient)?.map_err(unreadable)
}

/// A shard has failed in the middle of a command that can be repeated.
pub(super) fn interrupted(error: protocols_base::store::StoreError) -> AdminError {
    AdminError::unavailable(format!("not completed ({error})")).remedy("repeat the command")
}

/// A failure of work on calendars or address books.
pub fn from_dav(error: Error) -> AdminError {
    match error.status() {
        _ if error == Error::Unavailable => interrupted(protocols_base::store::StoreError::Unavailable),
        404 => AdminError::not_found(error.to_string()),
        500 | 503 => AdminError::unavailable(error.to_string()),
        _ if matches!(&error, Error::Precondition { name, .. } if *name == Name::dav("quota-not-exceeded")) => {
            AdminError::refused("quota exceeded").remedy("raise it first: mailnode quota set")
        }
        _ => AdminError::refused(error.to_string()),
    }
}

pub(super) fn unavailable(error: &ProposeError) -> AdminError {
    match error {
        ProposeError::Unknown => {
            AdminError::unavailable("the outcome is unknown: check the result and repeat the command if needed")
                .code(ErrorCode::OutcomeUnknown)
        }
        ProposeError::Unavailable | ProposeError::NotLeader { .. } => no_leader(),
        other => AdminError::unavailable(other.to_string()),
    }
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
        Refusal::Capped => "the domain's cap has no room for this; see: mailnode domain cap DOMAIN",
        Refusal::NoFolder => "no such folder",
        Refusal::NameTooLong => "the name is too long",
        Refusal::UidsExhausted | Refusal::WrongGroup | Refusal::Gone => "operation not possible",
        Refusal::Expired => "the token has expired",
        Refusal::Used => "the token was used by another node",
        Refusal::Outdated => "the node's release is too old for the cluster",
        Refusal::FullNodes => "a shard can have one witness, and only beside two full nodes",
        Refusal::OtherRole => "the node has another role; see: mailnode node list",
        Refusal::Stale => "modified concurrently; try again",
    }
}

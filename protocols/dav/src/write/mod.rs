//! The methods that change something. Each one turns a request and the rows into a plan, and commits nothing itself.

mod delete;
pub(super) mod deleted;
pub(super) mod make;
pub(super) mod patch;
pub(super) mod put;
pub mod refile;
mod share;
mod target;
#[cfg(test)]
mod tests;
mod transfer;
pub mod upcoming;

pub use patch::set_properties;

use super::context::Context;
use super::error::Error;
use super::path::{Path, Segment};
use super::plan::Plan;
use super::request::{Method, Request};
use super::response::{Head, Response};
use super::schedule;
use super::store::Store;

/// The caller commits the plan unless it is empty. After `More`, or if the plan is stale, it calls again on new rows.
#[derive(Debug)]
pub enum Step {
    /// The response is sent once the plan is committed.
    Done(Plan, Response),
    More(Plan),
}

impl Step {
    fn done(plan: Plan, head: Head) -> Step {
        Step::Done(plan, Response::empty(head))
    }
}

/// Plans the next step of a request.
pub fn write(store: &dyn Store, context: &Context, request: &Request) -> Result<Step, Error> {
    target::check_user(context, &request.path)?;
    match (request.method, &request.path) {
        (Method::Put, Path::Resource(..)) => put::put(store, context, request),
        (Method::Delete, Path::Resource(..)) => delete::resource(store, context, request),
        (Method::Delete, Path::Collection(..)) => delete::collection(store, context, request),
        (Method::Move | Method::Copy, Path::Resource(..)) => transfer::transfer(store, context, request),
        (Method::Delete | Method::Move | Method::Copy, _) => Err(Error::forbidden()),
        (Method::Mkcol | Method::Mkcalendar, _) => make::make(store, context, request),
        (Method::Proppatch, _) => patch::proppatch(store, context, request),
        (Method::Post, Path::Collection(_, _, Segment::Outbox)) => {
            Ok(Step::Done(Plan::default(), schedule::post(store, context, &request.body)?))
        }
        (Method::Post, Path::Collection(..)) => share::post(store, context, request),
        _ => Err(Error::method_not_allowed()),
    }
}

//! Imports into calendars and address books, from files and from another CalDAV or CardDAV server. The node decides
//! what is there already, so imports can be repeated and can run side by side.

pub mod books;
mod files;
mod multistatus;
mod readpst;
mod server;
#[cfg(test)]
mod tests;

pub use files::CalendarFiles;
pub use server::import_server;

use super::report::Report;
use super::source::Stop;
use mail_api::admin::{CollectionKind, ResourceOutcome, TransferReply, TransferRequest};
use node_server::admin::{ClientError, TransferClient};
use protocols_dav::Element;
use protocols_dav::import::{Batch, Wanted};

/// A calendar or address book of the account.
pub struct Target {
    kind: CollectionKind,
    /// Also its id in JMAP.
    pub id: String,
}

impl Target {
    /// Finds the collection, or creates it.
    ///
    /// # Errors
    /// What the node refuses, or that it does not answer.
    pub fn open(
        node: &mut TransferClient,
        kind: CollectionKind,
        wanted: &Wanted,
        report: &mut Report,
    ) -> Result<Target, ClientError> {
        let xml = |property: &Element| String::from_utf8_lossy(&property.document()).into_owned();
        let (name, segment) = (wanted.name.clone(), wanted.segment.clone());
        let properties = wanted.properties.iter().map(xml).collect();
        let reply = node.call(&TransferRequest::Collection { kind, name, segment, properties })?;
        let TransferReply::Collection { id, name, is_new, refused } = reply else {
            return Err(ClientError::unexpected());
        };
        if is_new {
            report.note(format!("{kind} {name:?}"), "created");
        }
        for property in refused {
            report.problem(format!("{kind} {name:?}"), format!("its {property} is invalid or too large"));
        }
        Ok(Target { kind, id })
    }

    /// Stores a batch, and reports each of its items.
    fn store(&self, node: &mut TransferClient, batch: Batch, report: &mut Report) -> Result<(), Stop> {
        let Batch { items, labels, skipped, .. } = batch;
        skipped.into_iter().for_each(|(label, reason)| report.problem(label, reason));
        if items.is_empty() {
            return Ok(());
        }
        let reply = node.store(self.kind, &self.id, &items)?;
        let TransferReply::Stored { outcomes, stopped } = reply else { return Err(ClientError::unexpected().into()) };
        for (label, outcome) in labels.into_iter().zip(outcomes) {
            match outcome {
                ResourceOutcome::Created => report.copied += 1,
                ResourceOutcome::Unchanged => report.already_there += 1,
                ResourceOutcome::LeftOut(reason) => report.leave_out(label, reason),
                ResourceOutcome::Refused(reason) => report.problem(label, reason),
            }
        }
        stopped.map_or(Ok(()), |error| Err(ClientError::Node(error).into()))
    }
}

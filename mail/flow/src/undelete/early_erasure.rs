//! The record that a low disk has erased deleted mail before its retention ended: a row for listings and findings,
//! written in one entry with its audit record (I17).

use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use cluster::runtime::blocking;
use mail_core::accounts::Proposer;
use mail_core::replication::format::supports;
use mail_core::replication::propose::propose_until;
use mail_core::runner::Outcome;
use mail_core::time::rfc3339;
use model::audit::{Record, Row};
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, registry, view};
use model::{Command, Feature, GroupId, Read, ReadError, Reply, UnixMillis};
use serde::{Deserialize, Serialize};

/// The latest early erasure. Stored as JSON.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct EarlyErasure {
    /// What was deleted before this time is erased.
    pub before: UnixMillis,
    /// When that began.
    pub at: UnixMillis,
    /// The name of the node whose disk was low.
    pub node: String,
}

impl EarlyErasure {
    /// `None` if there has been none.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn latest(rows: &dyn Read) -> Result<Option<EarlyErasure>, ReadError> {
        Ok(view::setting(rows, &registry::UNDELETE_ERASED)?.as_deref().and_then(EarlyErasure::parse))
    }

    fn parse(row: &str) -> Option<EarlyErasure> {
        serde_json::from_str(row).ok()
    }

    /// What was lost, and why.
    pub fn text(&self) -> String {
        let (before, node) = (rfc3339(self.before), &self.node);
        format!("mail deleted before {before} was erased early, because the disk of {node} was low")
    }

    /// Can be repeated: it does nothing if the row already covers this erasure.
    pub(crate) async fn record(&self, proposer: &Proposer) -> Outcome {
        let cluster = &proposer.cluster;
        if !supports(cluster, Feature::Audit).await? {
            return Ok(());
        }
        let rows = cluster.read(GroupId::DIRECTORY).await?;
        let stored = blocking(move || view::setting(&rows, &registry::UNDELETE_ERASED)).await??;
        if stored.as_deref().and_then(EarlyErasure::parse).is_some_and(|known| known.before >= self.before) {
            return Ok(());
        }
        let swaps = vec![Swap::new(registry::UNDELETE_ERASED, stored, Some(serde_json::to_string(self)?))];
        let record = Record {
            id: proposer.operation(),
            actor: "mailnode".to_owned(),
            interface: "job".to_owned(),
            peer: None,
            node: self.node.clone(),
            action: format!("undelete: {}", self.text()),
            domain: None,
            opened: None,
            idempotency_key: None,
            is_unfinished: false,
        };
        let change = Command::Directory(DirectoryCommand::SwapSettings { swaps });
        let command = Command::audited(Row { record, subjects: None }, Some(change));
        match propose_until(cluster, GroupId::DIRECTORY, proposer.operation(), command, ADMIN_PROPOSE_TIMEOUT).await? {
            Reply::Refused(refusal) => Err(format!("the record of an early erasure was rejected: {refusal:?}").into()),
            _ => Ok(()),
        }
    }
}

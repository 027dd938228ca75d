//! Asks other nodes for their part of a reply, and answers them. Questions and answers are JSON.

use super::queue_search;
use crate::admin::Admin;
use crate::limits::console::ANSWER_TIMEOUT;
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};
use mail_api::admin::{AdminError, HistorySpan, QueueSearch};
use mail_core::peer_messages::Query;
use model::directory::row::NodeRow;
use model::directory::view;
use model::{GroupId, NodeId};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Question {
    Job(String),
    SyncJob(String),
    History(HistorySpan),
    /// Without a search, only the counts.
    Queue {
        shards: Vec<GroupId>,
        search: Option<QueueSearch>,
    },
}

/// The other full nodes. A witness has no history, queue or jobs to show.
pub struct Peers<'a> {
    pub admin: &'a Admin,
    pub nodes: BTreeMap<NodeId, NodeRow>,
}

impl<'a> Peers<'a> {
    pub async fn all(admin: &'a Admin) -> Result<Peers<'a>, AdminError> {
        let mut nodes = admin.read_directory(view::full_nodes).await?;
        nodes.remove(&admin.services.cluster.node());
        nodes.retain(|_, row| row.is_member());
        Ok(Peers { admin, nodes })
    }

    /// `None` when the node does not answer in time.
    pub async fn ask<T: DeserializeOwned>(&self, node: NodeId, question: &Question) -> Option<T> {
        self.nodes.get(&node)?;
        let mut message = vec![Query::Console.tag()];
        serde_json::to_writer(&mut message, question).ok()?;
        let answer = self.admin.services.cluster.ask(node, message.into(), ANSWER_TIMEOUT).await;
        let parsed = answer
            .map_err(|error| error.to_string())
            .and_then(|answer| serde_json::from_slice(&answer).map_err(|error| error.to_string()));
        parsed.inspect_err(|error| tracing::debug!(node = node.0, error, "a peer did not answer the console")).ok()
    }

    /// The answers by the nodes' names.
    pub async fn ask_all<T: DeserializeOwned>(&self, question: Question) -> BTreeMap<String, Option<T>> {
        let answers = join_all(self.nodes.keys().map(|node| self.ask(*node, &question))).await;
        self.nodes.values().map(|row| row.facts.name.clone()).zip(answers).collect()
    }
}

impl Admin {
    /// Answers a [`Query::Console`] of another node.
    ///
    /// # Errors
    /// Why there is no answer, in words.
    pub fn answer_peer<'a>(&'a self, message: &'a [u8]) -> BoxFuture<'a, Result<Bytes, String>> {
        Box::pin(async move {
            let question = serde_json::from_slice(message.get(1..).unwrap_or_default());
            let answer = match question.map_err(|error| error.to_string())? {
                Question::Job(id) => serde_json::to_vec(&self.console.jobs.get(&id)),
                Question::SyncJob(id) => serde_json::to_vec(&self.sync_jobs.get(&id)),
                Question::History(span) => serde_json::to_vec(self.console.history.lock().ring(span)),
                Question::Queue { shards, search } => {
                    let part = queue_search::local(self, shards, search.as_ref()).await;
                    serde_json::to_vec(&part.map_err(|error| error.to_string())?)
                }
            };
            answer.map(Bytes::from).map_err(|error| error.to_string())
        })
    }
}

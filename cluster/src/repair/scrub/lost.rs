//! Establishes that no node has a sound copy of a body, before its messages are removed (I19).
//!
//! A node's record of a lost body does not prove that: the repair also records one while a peer is down. So every
//! member searches its own disk again, and a member that does not answer fails the search.

use super::rpc::{Request, call};
use crate::limits::{LOST_BODIES_PER_SEARCH_MAX, LOST_SEARCH_TIMEOUT, QUESTION_TIMEOUT};
use crate::node::context::NodeContext;
use crate::node::handle::Cluster;
use crate::runtime::blocking;
use crate::transport::CallError;
use futures::future::{BoxFuture, join_all, try_join_all};
use model::{AccountId, BodyHash, FolderId, GroupId, MessageId, Touch, Uid, codec};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use storage::{BodyName, Store};

/// A row that names a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum BodyHolder {
    /// A message in a folder.
    Message(AccountId, FolderId, Uid),
    /// See [`model::held_body`].
    Held(MessageId),
}

/// What the members have of some bodies.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct BodySearch {
    /// Those with a sound copy, and the name of a node that has it.
    pub sound: BTreeMap<BodyHash, String>,
    /// Of each body, the first [`storage::limits::SHOWN_NAMES_PER_BODY_MAX`] rows on each node.
    pub holders: BTreeSet<(GroupId, BodyHolder, BodyHash)>,
}

/// Why it is unknown whether a sound copy exists.
#[derive(Debug, thiserror::Error)]
pub enum SearchError {
    /// The list of members cannot be read.
    #[error("the members of the cluster are unknown just now")]
    NoMembers,
    /// A member is unreachable, or its disk has failed.
    #[error("{node} may have a sound copy, and has not answered ({reason})")]
    NoAnswer {
        /// Its name.
        node: String,
        /// The error of the request.
        reason: CallError,
    },
}

impl Cluster {
    /// The first bodies after `after` that any member has recorded as lost, as many as one search takes.
    pub fn recorded_as_lost(&self, after: Option<BodyHash>) -> BoxFuture<'_, Result<BTreeSet<BodyHash>, SearchError>> {
        Box::pin(async move {
            let answers: Vec<Vec<BodyHash>> = ask_all(self.context(), Request::LostBodies { after }).await?;
            let all = BTreeSet::from_iter(answers.into_iter().flatten());
            Ok(all.into_iter().take(LOST_BODIES_PER_SEARCH_MAX).collect())
        })
    }

    /// Has every member search for `bodies`, and drop its record of those that no row names any more. With
    /// `keep_remains`, each copies what is left of a damaged file to `set-aside/damaged/`.
    pub fn search_bodies(
        &self,
        bodies: BTreeSet<BodyHash>,
        keep_remains: bool,
    ) -> BoxFuture<'_, Result<BodySearch, SearchError>> {
        Box::pin(async move {
            let mut all = BodySearch::default();
            for answer in ask_all::<BodySearch>(self.context(), Request::Search { bodies, keep_remains }).await? {
                all.sound.extend(answer.sound);
                all.holders.extend(answer.holders);
            }
            Ok(all)
        })
    }
}

/// The answer of every member, this node included.
async fn ask_all<T: DeserializeOwned>(context: &NodeContext, request: Request) -> Result<Vec<T>, SearchError> {
    let rows = context.directory.rows().await.filter(|rows| rows.members().next().is_some());
    let rows = rows.ok_or(SearchError::NoMembers)?;

    let timeout = if matches!(request, Request::Search { .. }) { LOST_SEARCH_TIMEOUT } else { QUESTION_TIMEOUT };
    let request = &request;
    let ask = |node| async move {
        if node != context.node {
            return call(context, node, request, timeout).await;
        }
        let answer = super::handle(context, node, &codec::encode(request)).await;
        let answer = answer.map_err(|error| CallError::Refused(error.to_string()))?;
        codec::decode(&answer).map_err(|error| CallError::Unknown(error.to_string()))
    };
    let answers = rows.members().map(|(node, row)| async move {
        ask(node).await.map_err(|reason| SearchError::NoAnswer { node: row.facts.name.clone(), reason })
    });
    try_join_all(answers).await
}

/// This node's part of [`Cluster::search_bodies`].
pub(super) async fn search(
    context: &NodeContext,
    bodies: BTreeSet<BodyHash>,
    keep_remains: bool,
) -> io::Result<BodySearch> {
    // A replica that fails its barrier can only name rows that are gone, which the caller notices.
    join_all(context.replicas.groups().iter().map(|group| context.read(group.context().group))).await;
    let mut named = context.body_repair.look_up(&bodies).await?;

    let (store, node) = (context.store.clone(), context.facts.name.clone());
    let search = move || {
        let mut found = BodySearch::default();
        for hash in bodies {
            let names = named.remove(&hash).unwrap_or_default();
            if has_sound_copy(&store, hash, &names)? {
                found.sound.insert(hash, node.clone());
            } else if keep_remains && !names.is_empty() {
                store.bodies().keep_remains(&hash)?;
            }
            found.holders.extend(names.iter().filter_map(|(group, touch)| Some((*group, holder(touch)?, hash))));
        }
        Ok(found)
    };
    blocking(search).await?
}

/// Blocks.
fn has_sound_copy(store: &Store, hash: BodyHash, names: &[BodyName]) -> io::Result<bool> {
    store.bodies().forget_verification(&hash);
    match store.bodies().open_here(&hash) {
        Ok(_) => Ok(true),
        Err(error) if storage::bodies::is_unusable(&error) => store.salvage(hash, names),
        Err(error) => Err(error),
    }
}

fn holder(touch: &Touch) -> Option<BodyHolder> {
    match *touch {
        Touch::Message(account, folder, uid) => Some(BodyHolder::Message(account, folder, uid)),
        Touch::Queue(id) => Some(BodyHolder::Held(id)),
        Touch::Account(_) | Touch::Folder(..) | Touch::Flags(..) => None,
    }
}

//! Searches and counts the queue: the shards that this node has in its own indexes, the others on nodes that have them.

use super::peers::{Peers, Question};
use super::{page, queued};
use crate::admin::errors::blocking;
use crate::admin::queue::id;
use crate::admin::{Admin, fitting};
use crate::limits::console::ANSWER_TIMEOUT;
use crate::listing::Pattern;
use crate::listing::queue::{self, QueueIndex, WAITING_FOR_RELAY};
use cluster::Cluster;
use cluster::runtime::timeout;
use futures::future::join_all;
use mail_api::admin::{AdminError, QueueCounts, QueueEntry, QueuePage, QueueSearch, QueueState};
use mail_core::directory::Directory;
use mail_core::replication::reading::read_until;
use mail_core::retry::Expiry;
use mail_flow::queue::holders::readdress;
use model::directory::view::groups;
use model::queue::view;
use model::{GroupId, MessageId, NodeId, ReadError, UnixMillis};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Included, Unbounded};
use std::ops::RangeInclusive;
use storage::ReadView;

/// The result for some shards.
#[derive(Default, Serialize, Deserialize)]
pub struct Part {
    pub shards: BTreeSet<GroupId>,
    items: Vec<QueueEntry>,
    /// There may be further matches after this id.
    next: Option<String>,
    /// Messages by their class in the index.
    classes: [u64; 8],
}

/// A search, and the oldest matches so far with their shards and classes: one more than the limit at most.
struct Matches {
    by_text: Pattern,
    by_state: Pattern,
    /// The ids that begin with the search text.
    ids: Option<RangeInclusive<MessageId>>,
    after: Option<MessageId>,
    limit: usize,
    found: BTreeMap<MessageId, (GroupId, u8)>,
}

pub async fn search(admin: &Admin, search: QueueSearch) -> Result<QueuePage, AdminError> {
    let mut all = gather(&Peers::all(admin).await?, Some(&search)).await?;
    let missing = admin.services.cluster.shards().filter(|shard| !all.shards.contains(shard));
    let (missing_shards, counts) = (missing.map(|shard| shard.0).collect(), all.counts());
    all.items.retain(|entry| all.next.as_ref().is_none_or(|next| entry.item.id <= *next));
    all.items.sort_by(|left, right| left.item.id.cmp(&right.item.id));
    let (found, items) = (all.items.len(), fitting(all.items.into_iter().take(page::limit(search.limit)?)));
    let next = if items.len() < found { items.last().map(|entry| entry.item.id.clone()) } else { all.next };
    Ok(QueuePage { items, next, counts, missing_shards })
}

/// Takes each shard from one replica, and tries another when that fails.
pub async fn gather(peers: &Peers<'_>, search: Option<&QueueSearch>) -> Result<Part, AdminError> {
    let (admin, cluster) = (peers.admin, &peers.admin.services.cluster);
    let mut all = local(admin, cluster.shards().collect(), search).await?;
    let placement = admin.read_directory(groups).await?;
    let connected = BTreeSet::from_iter(cluster.peers().iter().filter(|peer| peer.connected).map(|peer| peer.node));
    let mut candidates = BTreeSet::from_iter(peers.nodes.keys().copied());
    let mut tried = BTreeSet::new();
    loop {
        let mut plan: BTreeMap<NodeId, Vec<GroupId>> = BTreeMap::new();
        for (shard, row) in placement.iter().filter(|(group, _)| !group.is_directory() && !all.shards.contains(group)) {
            let holders = row.nodes().filter(|node| candidates.contains(node) && !tried.contains(&(*shard, *node)));
            if let Some(node) = holders.max_by_key(|node| connected.contains(node)) {
                tried.insert((*shard, node));
                plan.entry(node).or_default().push(*shard);
            }
        }
        if plan.is_empty() {
            return Ok(all);
        }
        let asked = plan.into_iter().map(|(node, shards)| async move {
            (node, peers.ask(node, &Question::Queue { shards, search: search.cloned() }).await)
        });
        for (node, answer) in join_all(asked).await {
            match answer {
                Some(part) => all.add(part),
                None => candidates.retain(|other| *other != node),
            }
        }
    }
}

/// The result for those of `shards` that this node can read. Mere counts do not wait for read barriers.
pub async fn local(admin: &Admin, mut shards: Vec<GroupId>, search: Option<&QueueSearch>) -> Result<Part, AdminError> {
    let mut matches = search.map(Matches::new).transpose()?;
    let (state, cluster, values) =
        (admin.console.clone(), admin.services.cluster.clone(), admin.services.settings.current());
    let here = BTreeSet::from_iter(cluster.groups());
    shards.retain(|shard| here.contains(shard));
    if search.is_some() {
        shards = catch_up(&cluster, shards).await;
    }
    let now = admin.services.clock.now();
    let directory = admin.services.directory.clone();
    blocking(move || {
        let (mut part, mut views) = (Part::default(), BTreeMap::new());
        for (&shard, follower) in state.queues.iter().filter(|(shard, _)| shards.contains(shard)) {
            let read = follower.read(&cluster, shard, now, |index, rows| {
                matches.iter_mut().for_each(|matches| matches.add(shard, index));
                part.classes.iter_mut().zip(0..).for_each(|(count, class)| *count += index.count(class));
                Ok((shard, rows))
            });
            views.extend(read.inspect_err(|error| tracing::debug!(%shard, %error, "failed to list a queue")));
        }
        part.shards = views.keys().copied().collect();
        if let Some(matches) = matches {
            (part.items, part.next) = matches.read(&views, &directory, &values.expiry, now)?;
        }
        Ok(part)
    })
    .await
}

/// Waits until the local replicas have every acknowledged change. Returns all but those that are too far behind;
/// without a quorum a replica is taken as it is.
pub async fn catch_up(cluster: &Cluster, shards: Vec<GroupId>) -> Vec<GroupId> {
    let barriers = shards.into_iter().map(|shard| async move {
        let read = timeout(ANSWER_TIMEOUT, read_until(cluster, shard, ANSWER_TIMEOUT)).await;
        (!matches!(read, Ok(Ok(rows)) if rows.is_elsewhere())).then_some(shard)
    });
    join_all(barriers).await.into_iter().flatten().collect()
}

impl Part {
    pub fn counts(&self) -> QueueCounts {
        QueueCounts {
            waiting: self.classes[QueueState::Waiting as usize] + self.waiting_for_relay(),
            scheduled: self.classes[QueueState::Scheduled as usize],
            held: self.classes[QueueState::Held as usize],
            quarantined: self.classes[QueueState::Quarantined as usize],
        }
    }

    pub fn waiting_for_relay(&self) -> u64 {
        self.classes[usize::from(WAITING_FOR_RELAY)]
    }

    pub fn total(&self) -> u64 {
        self.classes.iter().sum()
    }

    fn add(&mut self, other: Part) {
        self.shards.extend(other.shards);
        self.items.extend(other.items);
        self.next = self.next.take().into_iter().chain(other.next).min();
        self.classes.iter_mut().zip(other.classes).for_each(|(count, more)| *count += more);
    }
}

impl Matches {
    fn new(search: &QueueSearch) -> Result<Matches, AdminError> {
        let text = page::text(search.q.as_deref())?;
        let mut classes = Vec::from_iter(search.state.map(|state| state as u8));
        classes.extend((search.state == Some(QueueState::Waiting)).then_some(WAITING_FOR_RELAY));
        Ok(Matches {
            by_text: Pattern::new(text, &classes),
            by_state: Pattern::new("", &classes),
            ids: queue::ids_beginning(text),
            after: search.cursor.as_deref().filter(|cursor| !cursor.is_empty()).map(id).transpose()?,
            limit: page::limit(search.limit)?,
            found: BTreeMap::new(),
        })
    }

    fn add(&mut self, shard: GroupId, index: &QueueIndex) {
        // Once the page is full, only older messages can enter it.
        let newest = self.found.keys().next_back().copied().filter(|_| self.found.len() > self.limit);
        let start = self.after.map_or(Unbounded, Excluded);
        let by_id = self.ids.as_ref().map(|ids| {
            let start = if self.after < Some(*ids.start()) { Included(*ids.start()) } else { start };
            ((start, Included(*ids.end())), &self.by_state)
        });
        for (range, pattern) in by_id.into_iter().chain([((start, newest.map_or(Unbounded, Excluded)), &self.by_text)])
        {
            let found = index.search(range, pattern).take(self.limit + 1);
            self.found.extend(found.map(|(message, class)| (*message, (shard, class))));
        }
        while self.found.len() > self.limit + 1 {
            self.found.pop_last();
        }
    }

    fn read(
        &self,
        views: &BTreeMap<GroupId, ReadView>,
        directory: &Directory,
        expiry: &Expiry,
        now: UnixMillis,
    ) -> Result<(Vec<QueueEntry>, Option<String>), ReadError> {
        let (items, next) = page::fill(&Vec::from_iter(&self.found), self.limit, |&(message, (shard, class))| {
            let Some(mut row) = view::message(&views[shard], *message)? else { return Ok(None) };
            // Time alone changes no index: a message is counted and listed as scheduled until it is claimed.
            let state = queue::state(&row, if *class == QueueState::Scheduled as u8 { 0 } else { now });
            let has_id = self.ids.as_ref().is_some_and(|ids| ids.contains(message));
            let pattern = if has_id { &self.by_state } else { &self.by_text };
            let is_found = pattern.matches(&queue::text(&row), state as u8);
            readdress(&mut row, now, directory)?;
            Ok(is_found.then(|| queued::entry(*message, row, state, expiry)))
        })?;
        Ok((items, next.map(|(message, _)| message.to_hex())))
    }
}

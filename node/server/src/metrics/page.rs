//! The page of `/metrics`: counters, and gauges that are in memory or in small files of the kernel. Reads no rows but the
//! few of the nodes. docs/reference/metrics.md explains every name.

use super::exposition::Exposition;
use super::{damage, health, jobs, process, spam};
use crate::context::Services;
use crate::net::{Permits, Pool};
use crate::search::documents::Outcome;
use crate::tls;
use cluster::GroupFigures;
use mail_core::health::is_disk_hung;
use mail_core::metrics::{Counter, Refusal};
use mail_core::optional::Step;
use model::NodeId;
use model::directory::view;
use std::collections::BTreeMap;
use std::time::{Instant, SystemTime, UNIX_EPOCH};
use tokio::runtime::Handle;

/// Where the numbers come from.
pub struct Page {
    services: Services,
    permits: Permits,
    runtime: Handle,
    /// When the process started, in seconds since 1970.
    started: f64,
}

impl Page {
    /// `started` is when the process did. To be called within the runtime.
    pub fn new(services: Services, permits: Permits, started: Instant) -> Page {
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let started = since.saturating_sub(started.elapsed()).as_secs_f64();
        Page { services, permits, runtime: Handle::current(), started }
    }

    /// The text, in version 0.0.4 of the format. Blocks on small files: not for async workers.
    pub fn write(&self, ready: bool) -> String {
        let mut out = Exposition::default();
        out.gauges("mailnode_build_info", "Always 1; the release is given as a label.")
            .sample(&[("version", env!("CARGO_PKG_VERSION"))], 1);
        out.gauge("mailnode_ready", "1 if the node is accepting mail, as reported by /readyz.", u8::from(ready));
        self.mail(&mut out);
        self.queue(&mut out);
        self.sessions(&mut out);
        self.dav(&mut out);
        self.logins(&mut out);
        self.groups(&mut out);
        self.proposals(&mut out);
        self.log(&mut out);
        health::write(&mut out, &self.services);
        jobs::write(&mut out, &self.services.runner.jobs());
        damage::write(&mut out, &self.services.cluster);
        spam::write(&mut out, &self.services.metrics.spam);
        let expired = self.services.metrics.messages_expired_from_folders.get();
        out.counter("mailnode_folder_expired_total", "Messages removed from other folders than Junk by age.", expired);
        self.disk(&mut out);
        // These ask the database, and must not hold up the metric of the hung disk.
        if !is_disk_hung(&self.services.cluster) {
            self.rows(&mut out);
            self.certificates(&mut out);
            self.backup(&mut out);
        }
        let tasks = self.runtime.metrics().num_alive_tasks();
        out.gauge("mailnode_tasks", "Asynchronous tasks that have not ended.", tasks);
        process::write(&mut out, self.started);
        out.finish()
    }

    fn backup(&self, out: &mut Exposition) {
        let backup = self.services.backup.status().ok().flatten();
        out.gauge("mailnode_backup_enabled", "1 if a backup target is set.", u8::from(backup.is_some()));
        let is_failing = backup.as_ref().is_some_and(|backup| backup.problem.is_some());
        let help = "1 if the backup fails, is behind, is paused or lacks damaged messages.";
        out.gauge("mailnode_backup_failing", help, u8::from(is_failing));
        let mut age = out.gauges("mailnode_backup_age_seconds", "Age of the last good backup; absent without one.");
        backup.and_then(|backup| backup.age_seconds).into_iter().for_each(|seconds| age.sample(&[], seconds));
    }

    fn mail(&self, out: &mut Exposition) {
        let metrics = &self.services.metrics;
        let help = "Messages fully received over SMTP, submission and LMTP, by reply.";
        let mut messages = out.counters("mailnode_messages_total", help);
        messages.sample(&[("result", "accepted")], metrics.messages_accepted.get());
        messages.sample(&[("result", "refused")], metrics.messages_refused.get());
        let help = "Hosts, recipients and messages rejected by policy.";
        let mut refusals = out.counters("mailnode_refusals_total", help);
        for policy in Refusal::ALL {
            let count = metrics.refused_by(policy).map_or(0, Counter::get);
            refusals.sample(&[("policy", policy.name())], count);
        }
        let help = "Optional processing steps that failed; the message was delivered or displayed without them.";
        let mut failures = out.counters("mailnode_optional_step_failures_total", help);
        Step::ALL.into_iter().for_each(|step| failures.sample(&[("step", step.name())], step.failures()));
        let help = "Attached files whose text was extracted for search, by result.";
        let mut documents = out.counters("mailnode_search_documents_total", help);
        Outcome::ALL.into_iter().for_each(|result| documents.sample(&[("result", result.name())], result.count()));
        let help = "Time from the end of message data to the reply.";
        out.histogram("mailnode_accept_duration_seconds", help, &metrics.accept.view());
        let help = "Delivery attempts per recipient, by result: delivered locally, relayed, deferred or bounced.";
        let mut deliveries = out.counters("mailnode_deliveries_total", help);
        deliveries.sample(&[("result", "local")], metrics.deliveries_local.get());
        deliveries.sample(&[("result", "relayed")], metrics.deliveries_outside.get());
        deliveries.sample(&[("result", "deferred")], metrics.deliveries_deferred.get());
        deliveries.sample(&[("result", "bounced")], metrics.bounces.get());
        let help = "Push notifications by push service response: accepted, to be retried, or subscription unknown.";
        let mut pushes = out.counters("mailnode_push_messages_total", help);
        pushes.sample(&[("result", "accepted")], metrics.pushes_accepted.get());
        pushes.sample(&[("result", "deferred")], metrics.pushes_deferred.get());
        pushes.sample(&[("result", "gone")], metrics.pushes_gone.get());
    }

    fn queue(&self, out: &mut Exposition) {
        let queue = &self.services.metrics.queue;
        let help = "Queued messages in shards led by this node, by state: due, in delivery or deferred.";
        let mut messages = out.gauges("mailnode_queue_messages", help);
        messages.sample(&[("state", "due")], queue.due.get());
        messages.sample(&[("state", "active")], queue.active.get());
        messages.sample(&[("state", "deferred")], queue.deferred.get());
        let oldest = Some(queue.oldest.get()).filter(|oldest| *oldest > 0);
        let age = oldest.map_or(0, |oldest| self.services.clock.now().saturating_sub(oldest) / 1_000);
        out.gauge(
            "mailnode_queue_oldest_age_seconds",
            "Age of the oldest queued message in shards led by this node; 0 if there is none.",
            age,
        );
    }

    fn sessions(&self, out: &mut Exposition) {
        let metrics = &self.services.metrics;
        let pools = Pool::ALL.map(|pool| (pool.name(), self.permits.of_pool(pool)));
        let mut open = out.gauges("mailnode_sessions", "Open sessions, by service.");
        pools.iter().for_each(|(service, (all, _))| open.sample(&[("service", service)], all));
        let mut strangers = out.gauges("mailnode_sessions_before_login", "Open sessions that have not authenticated.");
        pools.iter().for_each(|(service, (_, strangers_now))| strangers.sample(&[("service", service)], strangers_now));
        out.counter("mailnode_sessions_ended_total", "Closed sessions.", metrics.sessions.get());
        let help = "Sessions terminated by a panic.";
        out.counter("mailnode_sessions_panicked_total", help, metrics.sessions_panicked.get());
        let help = "Messages received in closed sessions, over all protocols.";
        out.counter("mailnode_session_messages_total", help, metrics.session_messages.get());
        let mut bytes =
            out.counters("mailnode_session_bytes_total", "Bytes received from and sent to clients in closed sessions.");
        bytes.sample(&[("direction", "in")], metrics.session_bytes_in.get());
        bytes.sample(&[("direction", "out")], metrics.session_bytes_out.get());
    }

    fn dav(&self, out: &mut Exposition) {
        let metrics = &self.services.metrics;
        let help = "CalDAV and CardDAV requests, by method and class of status.";
        let mut requests = out.counters("mailnode_dav_requests_total", help);
        for ((method, status), count) in metrics.dav_requests.get() {
            requests.sample(&[("method", method), ("status", status)], count);
        }
        let help = "Time from the header of a CalDAV or CardDAV request to that of its response.";
        out.histogram("mailnode_dav_request_duration_seconds", help, &metrics.dav_duration.view());
        let help = "Invitations, cancellations and replies for each account, by what they did to its calendar.";
        let mut scheduling = out.counters("mailnode_scheduling_messages_total", help);
        for (result, count) in metrics.scheduling_messages.get() {
            scheduling.sample(&[("result", result)], count);
        }
    }

    fn logins(&self, out: &mut Exposition) {
        let metrics = &self.services.metrics;
        let help = "Logins by result: accepted, failed, or throttled after too many failures.";
        let mut logins = out.counters("mailnode_logins_total", help);
        logins.sample(&[("result", "accepted")], metrics.logins.get());
        logins.sample(&[("result", "failed")], metrics.logins_failed.get());
        logins.sample(&[("result", "refused")], metrics.logins_refused.get());
        let help = "Logins by source and result: accepted, rejected, disabled, unavailable, cached or grace.";
        let mut by_source = out.counters("mailnode_source_logins_total", help);
        for ((source, result), count) in metrics.source_logins.get() {
            by_source.sample(&[("source", source.as_str()), ("result", result)], count);
        }
        let help = "Synchronisations by source and result: changed, unchanged, stopped or failed.";
        let mut syncs = out.counters("mailnode_source_syncs_total", help);
        for ((source, result), count) in metrics.source_syncs.get() {
            syncs.sample(&[("source", source.as_str()), ("result", result)], count);
        }
        let waiting = self.services.passwords.logins().turns().waiting();
        out.gauge("mailnode_password_checks_waiting", "Password checks waiting for a CPU.", waiting);
    }

    fn groups(&self, out: &mut Exposition) {
        let groups = self.services.cluster.figures();
        let label = |group: &GroupFigures| match group.group.is_directory() {
            true => "directory".to_owned(),
            false => group.group.0.to_string(),
        };
        let mut each = |name, help, value: fn(&GroupFigures) -> u64| {
            let mut samples = out.gauges(name, help);
            groups.iter().for_each(|group| samples.sample(&[("group", &label(group))], value(group)));
        };
        let help = "1 if this node can reach a majority of the group's voters, including itself.";
        each("mailnode_group_has_quorum", help, |group| group.has_quorum.into());
        let help = "1 if this node leads the group with a quorum or has recently heard from its leader.";
        each("mailnode_group_has_leader", help, |group| group.has_leader.into());
        let mut terms = out.gauges("mailnode_group_term", "Raft term of the group; increases with each election.");
        // A replica that has failed knows none.
        groups.iter().filter(|group| group.is_running).for_each(|group| {
            terms.sample(&[("group", &label(group))], group.term);
        });
        let count = |wanted: fn(&GroupFigures) -> bool| groups.iter().filter(|group| wanted(group)).count();
        let sum = |of: fn(&GroupFigures) -> u64| groups.iter().map(of).sum::<u64>();
        out.gauge("mailnode_groups_led", "Groups that this node leads.", count(|group| group.leads));
        let help = "Local replicas that have failed and are being rebuilt.";
        out.gauge("mailnode_replicas_failed", help, count(|group| !group.is_running));
        let help = "Local log entries not yet applied.";
        out.gauge("mailnode_unapplied_entries", help, sum(|group| group.unapplied_entries));
        out.gauge("mailnode_log_entries", "Entries in the logs of all groups.", sum(|group| group.log_entries));
        out.gauge("mailnode_log_bytes", "Bytes in the logs of all groups.", sum(|group| group.log_bytes));
        if !is_disk_hung(&self.services.cluster) {
            self.peers(out, &groups);
        }
    }

    fn peers(&self, out: &mut Exposition, groups: &[GroupFigures]) {
        let peers = self.services.cluster.peers();
        let rows = self.services.directory.with_rows(|rows| view::nodes(rows)).unwrap_or_default();
        let name = |node: NodeId| rows.get(&node).map_or_else(|| node.0.to_string(), |row| row.facts.name.clone());
        let mut lags: BTreeMap<NodeId, u64> = BTreeMap::new();
        for (node, lag) in groups.iter().flat_map(|group| &group.lags) {
            let most = lags.entry(*node).or_default();
            *most = (*most).max(*lag);
        }
        let help = "1 if there is a connection with the peer, in either direction.";
        let mut connected = out.gauges("mailnode_peer_connected", help);
        for peer in &peers {
            connected.sample(&[("peer", &name(peer.node))], u8::from(peer.since.is_some() || peer.connects_here));
        }
        let help = "QUIC round-trip time estimate for a connected peer.";
        let mut round_trips = out.gauges("mailnode_peer_round_trip_seconds", help);
        for (peer, round_trip) in peers.iter().filter_map(|peer| Some((peer, peer.round_trip?))) {
            round_trips.sample(&[("peer", &name(peer.node))], round_trip.as_secs_f64());
        }
        let help = "Largest replication lag of the peer, in entries, among groups led by this node.";
        let mut behind = out.gauges("mailnode_replication_lag_entries", help);
        for peer in &peers {
            behind.sample(&[("peer", &name(peer.node))], lags.get(&peer.node).copied().unwrap_or(0));
        }
    }

    fn proposals(&self, out: &mut Exposition) {
        let cluster = self.services.cluster.metrics();
        let help = "Proposal latency, including replication to a majority and local apply.";
        out.histogram("mailnode_proposal_duration_seconds", help, &cluster.proposal);
        let help = "Proposals that definitely failed.";
        out.counter("mailnode_proposals_failed_total", help, cluster.proposals_failed);
        out.counter(
            "mailnode_proposals_unknown_total",
            "Proposals with an unknown outcome.",
            cluster.proposals_unknown,
        );
        out.counter("mailnode_read_barriers_total", "Reads that passed a read barrier.", cluster.reads);
        let help = "Work sent to a node that has the shard; each attempt counts.";
        out.counter("mailnode_delegated_total", help, cluster.delegated);
        let help = "Work accepted from other nodes.";
        out.counter("mailnode_delegations_served_total", help, cluster.delegations_served);
        let help = "Work that ran without a ready local replica, because no other node took it.";
        out.counter("mailnode_delegation_fallbacks_total", help, cluster.delegation_fallbacks);
        let help = "Snapshots taken for log compaction.";
        out.counter("mailnode_snapshots_total", help, cluster.snapshots);
        let help = "Attempts to rebuild a failed replica.";
        out.counter("mailnode_group_rebuilds_total", help, cluster.rebuilds);
    }

    fn log(&self, out: &mut Exposition) {
        let store = self.services.cluster.store().metrics();
        let help = "Time until a log append is durable on this node, including queueing.";
        out.histogram("mailnode_log_append_duration_seconds", help, &store.append);
        let help = "Duration of one batched log write and sync.";
        out.histogram("mailnode_log_sync_duration_seconds", help, &store.sync);
        let help = "Time to apply one batch of committed entries.";
        out.histogram("mailnode_apply_duration_seconds", help, &store.apply);
        out.counter("mailnode_log_records_total", "Records written to the logs.", store.records);
        out.counter("mailnode_log_written_bytes_total", "Bytes written to the logs.", store.record_bytes);
        out.counter("mailnode_applied_entries_total", "Entries applied.", store.applied);
    }

    fn rows(&self, out: &mut Exposition) {
        let store = self.services.cluster.store();
        let figures = store.rows_figures();
        let help = "Block cache hits.";
        out.counter("mailnode_block_cache_hits_total", help, figures.cache_hits);
        let help = "Block cache misses.";
        out.counter("mailnode_block_cache_misses_total", help, figures.cache_misses);
        out.gauge("mailnode_block_cache_bytes", "Bytes in the block cache.", figures.cache_bytes);
        out.gauge("mailnode_block_cache_max_bytes", "Block cache capacity in bytes.", figures.cache_bytes_max);
        out.gauge(
            "mailnode_write_buffer_bytes",
            "Bytes in memtables, not yet flushed to table files.",
            figures.buffer_bytes,
        );
        out.gauge("mailnode_index_table_bytes", "Total size of the index's table files in bytes.", figures.table_bytes);
        let help = "Index tables from an earlier release that remain to be rewritten.";
        out.gauge("mailnode_index_rewrite_left_bytes", help, store.rewrite_status().left_bytes);
    }

    fn disk(&self, out: &mut Exposition) {
        let held = self.services.cluster.store().held();
        let help = "Message files that this witness holds until the full nodes have them; 0 on a full node.";
        out.gauge("mailnode_witness_held_bodies", help, held.bodies);
        out.gauge("mailnode_witness_held_bytes", "Size of the message files that this witness holds.", held.bytes);
        let status = self.services.cluster.store().space();
        let help = "1 if new mail is rejected because the disk is nearly full.";
        out.gauge("mailnode_disk_full", help, u8::from(status.full));
        let Some(space) = status.space else { return };
        out.gauge("mailnode_disk_free_bytes", "Free space on the data directory's file system.", space.free);
        out.gauge("mailnode_disk_size_bytes", "Size of the data directory's file system.", space.total);
        out.gauge("mailnode_disk_free_files", "Free inodes on the data directory's file system.", space.files_free);
        out.gauge(
            "mailnode_disk_size_files",
            "Total inodes on the data directory's file system; 0 if unlimited.",
            space.files,
        );
    }

    fn certificates(&self, out: &mut Exposition) {
        let help = "Certificate expiry as a Unix timestamp, for the mail certificate and the automatically renewed cluster \
             certificate.";
        let mut ends = out.gauges("mailnode_certificate_expiry_timestamp_seconds", help);
        let cluster = self.services.cluster.authority().node_certificate();
        for (usage, end) in [("mail", self.services.tls.not_after()), ("cluster", tls::not_after(&cluster))] {
            if let Some(end) = end {
                ends.sample(&[("usage", usage)], end);
            }
        }
    }
}

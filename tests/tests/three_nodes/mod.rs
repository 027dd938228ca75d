//! Three equal nodes from outside: real processes that are killed, paused, cut off, filled up, added and removed while
//! clients work. Each file shows one thing.

mod a_copy_of_a_node;
mod a_node_returns_elsewhere;
mod a_removed_node;
mod a_script_is_new;
mod a_sender_retries;
mod a_snapshot_is_restored;
mod accounts_are_disabled;
mod all_nodes_are_killed;
mod all_nodes_move;
mod any_node_serves;
mod client_moves_between_nodes;
mod credentials_are_revoked;
mod destination_limits;
mod disks_fail;
mod follower_falls_behind;
mod forged;
mod guesses;
mod leader_is_killed;
mod leader_is_paused;
mod loaded;
mod lost_for_good;
mod metrics;
mod no_quorum;
mod nodes_come_and_go;
mod partitions;
mod shared_by_jmap;
mod shared_mailboxes;
mod slow_links;
mod strangers_at_the_cluster_port;
mod upgraded;

//! Bounds of recipient verification at a next hop.

use std::time::Duration;

/// A probe with all the hosts that it tries. The client waits five minutes for its reply to RCPT (RFC 5321 section
/// 4.5.3.2.3).
pub const CALLOUT_TIMEOUT: Duration = Duration::from_secs(25);
/// A probe at one address. It outlasts postscreen's greeting delay of six seconds and Exchange's tarpit of five, and
/// leaves time for a second address.
pub const CALLOUT_ADDRESS_TIMEOUT: Duration = Duration::from_secs(12);
/// The wait for the reply to QUIT, which delays an answer that is known already.
pub const CALLOUT_QUIT_TIMEOUT: Duration = Duration::from_millis(500);
/// The wait for a free probe: enough for a burst of recipients at a hop that answers quickly.
pub const CALLOUT_QUEUE_TIMEOUT: Duration = Duration::from_secs(10);
/// Probes of a node at one hop. With its deliveries it stays below Postfix's 50 connections for a client.
pub const CALLOUTS_PER_HOP: usize = 8;
/// Probes of a node, each with a socket: several hops may hang without stopping the others.
pub const CALLOUTS_AT_ONCE: usize = 64;
/// Probes that run or wait, each a task that may outlive its session.
pub const CALLOUTS_PENDING_MAX: usize = 1_024;
/// Remembered answers of each kind: a few megabytes.
pub const CALLOUT_ANSWERS_MAX: usize = 20_000;
/// When an accepted recipient is verified again. Until then, mail for a removed mailbox is accepted and bounces.
pub const CALLOUT_GOOD_REFRESH: Duration = Duration::from_secs(12 * 3600);
/// How long an accepted recipient counts while its hop cannot be asked, as in Postfix.
pub const CALLOUT_GOOD_LIFETIME: Duration = Duration::from_secs(31 * 24 * 3600);
/// How long a refusal counts, and so how long a new mailbox at the hop may stay unknown here.
pub const CALLOUT_REFUSAL_LIFETIME: Duration = Duration::from_secs(3 * 60);
/// How long a hop that gave no decision is not asked again. Longer than [`CALLOUT_TIMEOUT`], so that two servers that
/// probe each other stop.
pub const CALLOUT_FAILURE_LIFETIME: Duration = Duration::from_secs(30);
/// The part of a hop's refusal that is passed on. A reply line has 512 bytes (RFC 5321 section 4.5.3.1.5).
pub const CALLOUT_TEXT_BYTES_MAX: usize = 200;

//! Takes the mail of the sendmail command from the spool into the cluster. Each node does so for its own machine.
//!
//! A file is removed only after its message, or the bounce of it, is durable. A crash in between adds no copy.
//!
//! Each step takes a spool file towards its end, with at most one proposal that takes effect.
//!
//! The time of a proposal is in the file's name before it is made, and leaves it when the proposal has certainly
//! failed. A file that is found with such a time is therefore settled with the cluster before anything else is tried.

mod deferral;
mod submission;
mod users;

pub use submission::Unsent;

use crate::context::Services;
use crate::limits::pickup::{
    DOUBTFUL_LOOK_INTERVAL, EMPTY_LISTING_INTERVAL, POLL_INTERVAL, RETRY_FIRST, RETRY_LONGEST, WAITED_MS_MAX,
};
use crate::servers::smtp::SmtpServices;
use crate::spool::{Arrivals, Handle, Progress, Spool, Spooled};
use crate::watchers::node_state::is_leaving;
use cluster::DirectoryState;
use cluster::live::Live;
use cluster::runtime::Doubling;
use cluster::runtime::blocking;
use deferral::Stopwatch;
use futures::FutureExt as _;
use mail_core::directory::Directory;
use mail_core::runner::{Outcome, Schedule, Scope};
use mail_flow::delivery::Fate;
use mail_flow::inbound::sendmail::Proposal;
use model::{MessageId, NodeId, UnixMillis};
use protocols_smtp::Reply;
use std::collections::{HashMap, HashSet};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use tokio::time::Instant;

#[derive(Clone)]
struct Pickup {
    data: PathBuf,
    directory: Directory,
    node: NodeId,
    smtp: Live<Arc<SmtpServices>>,
    /// The setting `sendmail-user`.
    allowed: Live<Vec<String>>,
    spool: Option<Spool>,
    arrivals: Option<Arc<Arrivals>>,
    /// When the spool was watched and found empty, and the state of the directory before that.
    found_empty: Option<(Instant, Option<DirectoryState>)>,
    /// The files that an attempt has left in the spool, by name.
    waiting: HashMap<String, Waiting>,
}

#[derive(Clone)]
struct Waiting {
    /// It changes with the progress.
    name: String,
    /// Known once the file was read.
    uid: Option<u32>,
    /// Whether its recipients have been counted against the limit.
    is_counted: bool,
    is_logged: bool,
    due: Instant,
    pauses: Doubling,
    deferred: Stopwatch,
}

/// Starts the jobs.
pub fn start(services: &Services, smtp: Live<Arc<SmtpServices>>) {
    let allowed = services.settings.live(|values| values.sendmail_users.clone());
    let (data, directory, node) = (services.config.data.clone(), services.directory.clone(), services.cluster.node());
    let (arrivals, waiting) = (Arrivals::new().map(Arc::new), HashMap::new());
    let pickup = Pickup { data, directory, node, smtp, allowed, spool: None, arrivals, found_empty: None, waiting };
    let schedule = Schedule::every(POLL_INTERVAL).promptly().backing_off(RETRY_LONGEST);
    services.runner.repeat("sendmail-pickup", Scope::Node, schedule, pickup, |pickup, _| pickup.round().boxed());
    let (data, schedule) = (services.config.data.clone(), Schedule::every(DOUBTFUL_LOOK_INTERVAL));
    services
        .runner
        .repeat("sendmail-doubtful", Scope::Node, schedule, data, |data, _| report_held(data.clone()).boxed());
}

/// Fails while a file waits for the administrator, which makes a finding.
async fn report_held(data: PathBuf) -> Outcome {
    let list = move || Ok::<_, io::Error>((Spool::doubtful_for_node(&data)?, Spool::refused_for_node(&data)?));
    let (doubtful, refused) = blocking(list).await.map_err(io::Error::from)??;
    let Some(first) = doubtful.as_ref().or(refused.as_ref()).map(|held| held.first.display()) else { return Ok(()) };
    let [doubtful, refused] = [&doubtful, &refused].map(|held| held.as_ref().map_or(0, |held| held.count));
    // A finding is cut at a fixed length, so it holds no command: half a new name would make the file litter.
    let text = format!(
        "the spool of sendmail holds mail that may have been sent already ({doubtful}), or refused files ({refused}); \
         see Doubtful messages and Refused files in guide/sendmail.md. The first: {first}"
    );
    Err(text.into())
}

impl Pickup {
    async fn round(&mut self) -> Outcome {
        let state = self.directory.state();
        if self.is_still_empty(state) {
            return Ok(());
        }
        self.found_empty = None;
        let (known, data, arrivals) = (self.spool.clone(), self.data.clone(), self.arrivals.clone());
        let (directory, node) = (self.directory.clone(), self.node);
        let trusted_now = self.smtp.get().inbound.clock.trusted_now();
        let list = move || {
            let spool = known.map_or_else(|| Spool::open_for_node(&data), Ok)?;
            // The node may have started while it leaves, or its removal may have been called off.
            match is_leaving(&directory, node) {
                Some(true) => {
                    if let Err(error) = Spool::close(&data) {
                        tracing::debug!(%error, "the spool was not closed");
                    }
                }
                Some(false) => spool.reopen(),
                None => {}
            }
            let is_watched = arrivals.is_some_and(|arrivals| arrivals.watch(&spool));
            Ok::<_, io::Error>((spool.pending(trusted_now)?, spool, is_watched))
        };
        let (names, spool, is_watched) = blocking(list).await.map_err(io::Error::from)??;
        self.found_empty = (is_watched && names.is_empty()).then(|| (Instant::now(), state));
        self.spool = Some(spool.clone());
        let mut before = std::mem::take(&mut self.waiting);
        // Once a message of a user is over the limit, the later ones wait too, or they would starve it.
        let mut limited = HashSet::new();
        for name in names {
            let now = Instant::now();
            let mut file = before.remove(&name).unwrap_or_else(|| Waiting {
                name,
                uid: None,
                is_counted: false,
                is_logged: false,
                due: now,
                pauses: Doubling::new(RETRY_FIRST, RETRY_LONGEST),
                deferred: Stopwatch::default(),
            });
            let is_behind = !file.is_counted && file.uid.is_some_and(|uid| limited.contains(&uid));
            if file.due <= now && !is_behind {
                let Err(reason) = self.attempt(&spool, &mut file, &limited).await else { continue };
                if !std::mem::replace(&mut file.is_logged, true) {
                    tracing::warn!(file = file.name, uid = file.uid, reason, "mail of sendmail waits in the spool");
                }
                file.due = Instant::now() + file.pauses.step();
            }
            limited.extend(file.uid.filter(|_| !file.is_counted));
            self.waiting.insert(file.name.clone(), file);
        }
        Ok(())
    }

    /// A change of the directory may close or reopen the spool.
    fn is_still_empty(&self, state: Option<DirectoryState>) -> bool {
        let has_news = self.arrivals.as_ref().is_none_or(|arrivals| arrivals.take());
        !has_news && self.found_empty.is_some_and(|(at, then)| then == state && at.elapsed() < EMPTY_LISTING_INTERVAL)
    }

    /// The error says why the file stays.
    async fn attempt(&self, spool: &Spool, file: &mut Waiting, limited: &HashSet<u32>) -> Result<(), String> {
        let (spool, name) = (spool.clone(), file.name.clone());
        let read = blocking(move || spool.read(&name)).await.unwrap_or_else(|error| Err(error.into()));
        let Some(spooled) = read.map_err(|error| error.to_string())? else { return Ok(()) };
        let smtp = self.smtp.get();
        file.uid = Some(spooled.uid);
        file.is_counted = file.is_counted || (!limited.contains(&spooled.uid) && count(&smtp, &spooled));
        if !file.is_counted {
            let limit = smtp.inbound.sending.limit();
            return Err(format!("too many recipients within an hour (recipients-per-hour: {limit})"));
        }
        let handle = spooled.file.clone();
        let Err(unsent) = submit(&smtp, &self.allowed.get(), spooled).boxed().await else { return Ok(()) };
        if let Some(more_ms) = file.deferred.note(unsent.is_deferred, Instant::now()) {
            let before = handle.progress();
            let progress = Progress { deferred_ms: before.deferred_ms.saturating_add(more_ms), ..before };
            if let Err(reply) = change(&handle, move |handle| handle.record(progress)).await {
                tracing::debug!(%reply, "the time of a deferral was not recorded");
            }
        }
        file.name = handle.name();
        Err(unsent.reply.to_string())
    }
}

fn count(smtp: &SmtpServices, spooled: &Spooled) -> bool {
    let recipients = u32::try_from(spooled.recipients.len()).unwrap_or(u32::MAX);
    smtp.inbound.sending.take_for_uid(spooled.uid, recipients, smtp.inbound.clock.now())
}

/// Queues the message for the recipients that take it and a bounce for the others, and removes its file. If nobody
/// knows whether an earlier attempt did that, the file is held as doubtful. `allowed` is the setting `sendmail-user`.
///
/// # Errors
/// Why the file stays for another attempt.
pub async fn submit(smtp: &SmtpServices, allowed: &[String], spooled: Spooled) -> Result<(), Unsent> {
    let (file, inbound) = (spooled.file.clone(), &smtp.inbound);
    let unproposed = Progress { proposed_at: None, ..file.progress() };
    if let Some(at) = file.progress().proposed_at {
        let id = message_id(&spooled, at);
        match inbound.delivery.settle(id, &*inbound.clock).await? {
            Fate::Queued => return Ok(change(&file, Handle::remove).await?),
            Fate::NotQueued => change(&file, move |file| file.record(unproposed)).await?,
            Fate::Forgotten => {
                change(&file, Handle::hold_as_doubtful).await?;
                let (file, uid) = (file.name(), spooled.uid);
                tracing::warn!(%id, file, uid, "mail of sendmail may have been sent already, and is held in the spool");
                return Ok(());
            }
        }
    }
    // Never the file's time: the shard forgets operations by the time in their ids.
    let (now, recorded) = (inbound.clock.now(), file.clone());
    let write_ahead = Arc::new(move || recorded.record(Progress { proposed_at: Some(now), ..unproposed }));
    let proposal = Proposal::new(message_id(&spooled, now), written_at(unproposed.spooled_at, now), write_ahead);
    let sent = submission::run(smtp, allowed, spooled, proposal).boxed().await;
    match &sent {
        Ok(()) => change(&file, Handle::remove).await?,
        Err(unsent) if !unsent.is_in_doubt && file.progress() != unproposed => {
            change(&file, move |file| file.record(unproposed)).await?;
        }
        Err(_) => {}
    }
    sent
}

async fn change(file: &Handle, work: impl FnOnce(&Handle) -> io::Result<()> + Send + 'static) -> Result<(), Reply> {
    let file = file.clone();
    let done = blocking(move || work(&file)).await.unwrap_or_else(|error| Err(error.into()));
    done.map_err(|error| Reply::try_later(format!("The spool file cannot be renamed or removed: {error}")))
}

/// The user chooses the spool id, so the uid keeps it from standing for another user's message.
fn message_id(spooled: &Spooled, at: UnixMillis) -> MessageId {
    let mut random = [0; 10];
    blake3::Hasher::new().update(&spooled.uid.to_be_bytes()).update(&spooled.id).finalize_xof().fill(&mut random);
    MessageId::new(at, random)
}

/// The file's time, unless only a wrong clock explains it.
fn written_at(spooled_at: UnixMillis, now: UnixMillis) -> UnixMillis {
    if (now.saturating_sub(WAITED_MS_MAX)..=now).contains(&spooled_at) { spooled_at } else { now }
}

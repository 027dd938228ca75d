//! Reports of other hosts. They arrive as mail for the address that the operator names, and stay mail; their summaries are kept in the data
//! directory of the node that took them.

use crate::limits::{
    RECEIVED_REPORT_BYTES_MAX, RECEIVED_REPORTS_BYTES_MAX, RECEIVED_REPORTS_LIFETIME,
    RECEIVED_REPORTS_LISTED_BYTES_MAX, RECEIVED_REPORTS_SEGMENT_BYTES, RECEIVED_REPORTS_WAITING_MAX,
};
use crate::observe::journal::{Bounds, Journal, lines};
use cluster::Bodies;
use cluster::live::Live;
use mail_core::body::beginning;
use mail_core::directory::normalise_address;
use mail_core::optional::Step;
use mail_flow::inbound::ReportIntake;
use model::{BodyRef, MessageId, UnixMillis};
use protocols_auth::authentication::Results;
use protocols_auth::reports::{Kind, Summary, read_mail, reporter, unreadable};
use protocols_base::address::Address;
use protocols_base::mime::Scanner;
use protocols_smtp::Envelope;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tokio::sync::{Mutex, Semaphore};

const BOUNDS: Bounds = Bounds {
    bytes: RECEIVED_REPORTS_BYTES_MAX,
    segment_bytes: RECEIVED_REPORTS_SEGMENT_BYTES,
    lifetime: RECEIVED_REPORTS_LIFETIME,
};

/// A report that arrived.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Arrival {
    /// When.
    pub at: UnixMillis,
    /// The domain that answers for the mail; empty when that was not checked.
    pub from: String,
    /// What it says.
    pub summary: Summary,
}

/// Takes reports. Clones share everything.
#[derive(Clone)]
pub struct Received {
    /// Where reports are sent to, as the directory writes addresses; `None` takes none.
    address: Live<Option<String>>,
    folder: Arc<Path>,
    waiting: Arc<Semaphore>,
    /// Held while a mail is read: one at a time.
    journal: Arc<Mutex<Option<Journal>>>,
}

impl Received {
    /// Takes the reports in mail for `address`, and keeps their summaries in `folder`.
    pub fn new(address: Live<Option<String>>, folder: PathBuf) -> Received {
        Received {
            address,
            folder: folder.into(),
            waiting: Arc::new(Semaphore::new(RECEIVED_REPORTS_WAITING_MAX)),
            journal: Arc::default(),
        }
    }

    fn is_for(&self, recipient: &Address) -> bool {
        let Some(address) = self.address.get() else { return false };
        normalise_address(&recipient.to_string()).is_ok_and(|recipient| recipient == address)
    }

    /// The latest reports here, the earliest first; those on one domain if it is given.
    ///
    /// # Errors
    /// As the system says.
    pub async fn list(&self, domain: Option<String>) -> io::Result<Vec<Arrival>> {
        let folder = self.folder.clone();
        tokio::task::spawn_blocking(move || latest(&folder, domain.as_deref())).await.map_err(io::Error::other)?
    }
}

impl ReportIntake for Received {
    /// Who answers for a mail that may be a report, and an empty text when that was not checked; `None` for other mail.
    fn reporter(&self, envelope: &Envelope, results: Option<&Results>) -> Option<String> {
        envelope.recipients.iter().find(|to| self.is_for(&to.address))?;
        results.map_or(Some(""), reporter).map(str::to_owned)
    }

    /// Reads the report in a mail that was accepted, in the background. `from` is who answers for it.
    fn take(&self, bodies: Arc<Bodies>, id: MessageId, at: UnixMillis, from: String, mail: BodyRef) {
        let Ok(place) = self.waiting.clone().try_acquire_owned() else {
            return tracing::warn!(%id, "too many incoming reports, skipping one");
        };
        let received = self.clone();
        tokio::spawn(async move {
            let _place = place;
            let mut journal = received.journal.lock().await;
            let (mut held, folder) = (journal.take(), received.folder.clone());
            let work = move || {
                let kept = Step::Report.run(id, || {
                    read(&bodies, &mail, id)?.into_iter().try_for_each(|summary| {
                        let arrival = Arrival { at, from: from.clone(), summary };
                        keep(&mut held, &folder, &arrival).map(|()| log(id, arrival))
                    })
                });
                (held, kept)
            };
            // After a panic the journal is opened again.
            let Ok((held, Some(kept))) = tokio::task::spawn_blocking(work).await else { return };
            *journal = held;
            if let Err(error) = kept {
                Step::Report.count_failure();
                tracing::info!(%id, %error, "message to the report address is not a usable report");
            }
        });
    }
}

fn log(id: MessageId, Arrival { from, summary, .. }: Arrival) {
    let Summary { kind, domain, passed, failed, .. } = summary;
    if let Kind::Unreadable(error) = kind {
        Step::Report.count_failure();
        tracing::info!(%id, from, %error, "unreadable report received");
    } else {
        tracing::info!(%id, from, domain, passed, failed, "report received");
    }
}

/// Blocks, perhaps on another node.
fn read(bodies: &Bodies, mail: &BodyRef, id: MessageId) -> io::Result<Vec<Summary>> {
    let mail = match &mail.inline {
        Some(bytes) => bytes.to_vec(),
        None => beginning(&bodies.open_body(&mail.hash)?, RECEIVED_REPORT_BYTES_MAX)?,
    };
    let mut scanner = Scanner::new();
    scanner.push(&mail);
    let structure = scanner.finish();
    read_mail(&mut &mail[..], &structure)?.or_else(|reason| {
        let listed = unreadable(&mut &mail[..], &structure, reason, id.to_string())?;
        listed.map(|summary| vec![summary]).ok_or_else(|| io::Error::other(reason))
    })
}

fn keep(journal: &mut Option<Journal>, folder: &Path, arrival: &Arrival) -> io::Result<()> {
    let journal = match journal {
        Some(journal) => journal,
        None => journal.insert(Journal::open(folder, BOUNDS)?),
    };
    journal.write(&serde_json::to_string(arrival)?)?;
    journal.flush()
}

fn latest(folder: &Path, domain: Option<&str>) -> io::Result<Vec<Arrival>> {
    let (mut kept, mut bytes) = (VecDeque::new(), 0);
    let read = lines(folder, |line| {
        // The last line of a node that was killed is none.
        let arrival = serde_json::from_str::<Arrival>(&line).ok();
        let Some(arrival) = arrival.filter(|one| domain.is_none_or(|domain| one.summary.domain == domain)) else {
            return true;
        };
        bytes += line.len();
        kept.push_back((line.len(), arrival));
        while bytes > RECEIVED_REPORTS_LISTED_BYTES_MAX {
            bytes -= kept.pop_front().map_or(bytes, |(first, _)| first);
        }
        true
    });
    match read {
        // None has arrived yet.
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        read => read.map(|()| kept.into_iter().map(|(_, arrival)| arrival).collect()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_reports_are_listed_within_a_bound() {
        let folder = tempfile::tempdir().unwrap();
        let summary = Summary {
            kind: Kind::Tls,
            organization: "o".repeat(250),
            id: String::new(),
            domain: "x.example".into(),
            begin: 1,
            end: 2,
            passed: 3,
            failed: 4,
            sources: Vec::new(),
        };
        assert_eq!(latest(&folder.path().join("none"), None).unwrap(), []);
        let mut journal = None;
        let arrivals = 2 * RECEIVED_REPORTS_LISTED_BYTES_MAX as u64 / 400;
        for at in 0..arrivals {
            let domain = if at == 7 { "y.example" } else { "x.example" }.to_owned();
            let arrival = Arrival { at, from: String::new(), summary: Summary { domain, ..summary.clone() } };
            keep(&mut journal, folder.path(), &arrival).unwrap();
        }
        let all = latest(folder.path(), None).unwrap();
        assert!(all.len() > 1_000 && all[0].at > 7 && all.last().unwrap().at == arrivals - 1);
        let one = latest(folder.path(), Some("y.example")).unwrap();
        assert_eq!((one.len(), one[0].at), (1, 7));
    }

    #[test]
    fn the_address_is_compared_as_the_directory_does() {
        let received = Received::new(Some("reports@example.org".to_owned()).into(), PathBuf::new());
        let is_for = |address: &str| received.is_for(&Address::parse(address).unwrap());
        assert!(is_for("Reports@EXAMPLE.org") && !is_for("ann@example.org"));
    }
}

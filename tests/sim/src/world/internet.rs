//! The DNS, and the receivers of daily reports by mail and by HTTPS.

use bytes::Bytes;
use futures::future::BoxFuture;
use mail_core::dns::Resolver;
use mail_flow::reports::ReportPoster;
use model::{MessageId, UnixMillis};
use parking_lot::Mutex;
use protocols_auth::authentication::{Answer, Question};
use protocols_auth::reports::{Summary, read_packed};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::time::Duration;

/// Of a DNS query or an upload: leaders change meanwhile.
const ROUND_TRIP: Duration = Duration::from_millis(80);

/// A message id, and when it was queued if the sender has a replica of its row.
pub type QueuedMail = (MessageId, Option<UnixMillis>);

/// What is published and what has arrived.
#[derive(Default)]
pub struct Internet {
    /// TXT records by name, without the final dot.
    pub records: Mutex<BTreeMap<String, String>>,
    /// The mailed reports by receiving domain. The queue may send each more than once.
    pub mailed: Mutex<BTreeMap<String, BTreeSet<QueuedMail>>>,
    /// The uploaded reports.
    pub posted: Mutex<Vec<Summary>>,
}

impl Resolver for Internet {
    fn answer<'a>(&'a self, question: &'a Question) -> BoxFuture<'a, Answer> {
        Box::pin(async move {
            cluster::runtime::sleep(ROUND_TRIP).await;
            let Question::Texts(name) = question else { return Answer::Nothing { name_exists: false } };
            let text = self.records.lock().get(name).cloned();
            text.map_or(Answer::Nothing { name_exists: false }, |text| Answer::Texts(vec![text.into_bytes()]))
        })
    }
}

impl ReportPoster for Internet {
    fn post<'a>(&'a self, _: &'a str, _: &'a str, body: Bytes) -> BoxFuture<'a, io::Result<()>> {
        Box::pin(async move {
            self.posted.lock().push(read_packed(&body)?);
            cluster::runtime::sleep(ROUND_TRIP).await;
            Ok(())
        })
    }
}

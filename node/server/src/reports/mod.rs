//! This node's part in reports between mail hosts: it stores and lists the reports that others send, answers the other
//! nodes' queries, and uploads by HTTPS. `mail_flow::reports` counts, and sends the daily reports.
//!
//! ```text
//! a mail for the report address → received → journal → mailnode reports list
//! ```
//!
//! [`HttpsPoster`] uploads reports to the URLs that other domains publish (RFC 8460 section 5.4).

mod received;

pub use received::{Arrival, Received};

use crate::http_client::Foreign;
use crate::limits::REPORT_POST_TIMEOUT;
use bytes::Bytes;
use cluster::Cluster;
use futures::future::{BoxFuture, join};
use mail_flow::reports::{Counts, Question, ReportPoster};
use std::io;

/// What this node knows of reports. Clones share it.
#[derive(Clone)]
pub struct Reports {
    /// What is counted for others.
    pub counts: Counts,
    /// What others sent.
    pub received: Received,
}

impl Reports {
    /// Answers a question of another node.
    ///
    /// # Errors
    /// Why there is no answer, in words.
    pub async fn answer(self, question: Bytes) -> Result<Bytes, String> {
        match Question::decode(&question)? {
            Question::Counts { day, slice } => Ok(model::codec::encode(&self.counts.slice(day, slice)).into()),
            Question::Received { domain } => {
                let arrivals = self.received.list(domain).await.map_err(|error| error.to_string())?;
                Ok(model::codec::encode(&arrivals).into())
            }
        }
    }

    /// The latest reports of other hosts that any node has, the latest first, and the nodes that did not answer, each with the reason.
    ///
    /// # Errors
    /// When those of this node cannot be read.
    pub async fn list(&self, cluster: &Cluster, domain: Option<String>) -> io::Result<(Vec<Arrival>, Vec<String>)> {
        let question = Question::Received { domain: domain.clone() }.encode();
        let (here, others) = join(self.received.list(domain), cluster.ask_members(question)).await;
        let (mut arrivals, mut missing) = (here?, Vec::new());
        for (node, answer) in others {
            let answer = answer
                .map_err(|error| error.to_string())
                .and_then(|answer| model::codec::decode::<Vec<Arrival>>(&answer).map_err(|error| error.to_string()));
            match answer {
                Ok(more) => arrivals.extend(more),
                Err(reason) => missing.push(format!("{node}: {reason}")),
            }
        }
        arrivals.sort_by_key(|arrival| std::cmp::Reverse(arrival.at));
        // A host that got no answer sends its report again, perhaps to another node.
        let mut known = std::collections::HashSet::new();
        arrivals.retain(|Arrival { from, summary, .. }| {
            let names = [from, &summary.organization, &summary.id, &summary.domain].map(String::clone);
            summary.id.is_empty() || known.insert((names, summary.kind, summary.begin))
        });
        Ok((arrivals, missing))
    }
}

/// Posts through the client for untrusted URLs.
pub struct HttpsPoster(pub Foreign);

impl ReportPoster for HttpsPoster {
    fn post<'a>(&'a self, url: &'a str, content_type: &'a str, body: Bytes) -> BoxFuture<'a, io::Result<()>> {
        Box::pin(
            async move { self.0.post(url, content_type, body, REPORT_POST_TIMEOUT).await.map_err(io::Error::other) },
        )
    }
}

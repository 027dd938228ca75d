//! The filters of one SMTP session. All are asked about sender and recipients. The complete message then passes them in
//! turn, so each sees the header and body that the earlier ones have left. The first refusal counts.

use super::client::Client;
use super::filter::Filter;
use crate::config::FilterAddress;
use mail_core::dns::Resolver;
use mail_core::health::Streaks;
use mail_flow::filtering::{Content, ContentFilter, Findings};
use mail_flow::inbound::HostName;
use protocols_smtp::Reply;
use protocols_smtp::milter::{Change, Step, as_counted};
use std::net::IpAddr;
use std::sync::Arc;

/// The filters of a session.
pub struct Filters {
    filters: Vec<Filter>,
    /// For a filter that has to be told again.
    envelope: Option<Box<Envelope>>,
    /// The macro `i`: the id of the message.
    message: [(&'static str, String); 1],
    client_name: Option<HostName>,
}

/// What the filters have accepted of the transaction.
struct Envelope {
    client: Client,
    sender: String,
    recipients: Vec<String>,
}

impl Filters {
    /// For a new session; connects to none yet.
    pub fn new(addresses: &[Arc<FilterAddress>], streaks: &Streaks) -> Filters {
        Filters {
            filters: addresses.iter().map(|address| Filter::new(address.clone(), streaks.clone())).collect(),
            envelope: None,
            message: [("i", String::new())],
            client_name: None,
        }
    }

    /// The reverse name of the session's client, looked up once.
    pub async fn client_name(&mut self, dns: &dyn Resolver, address: IpAddr) -> HostName {
        match &self.client_name {
            Some(name) => name.clone(),
            None => self.client_name.insert(HostName::look_up(dns, address).await).clone(),
        }
    }

    /// A sender, without angle brackets.
    ///
    /// # Errors
    /// The reply of a filter that refuses it.
    pub async fn mail(&mut self, client: &Client, sender: &str) -> Result<(), Reply> {
        for filter in &mut self.filters {
            filter.mail(client, sender).await?;
        }
        let envelope = Envelope { client: client.clone(), sender: sender.to_owned(), recipients: Vec::new() };
        self.envelope = Some(Box::new(envelope));
        Ok(())
    }

    /// The session ends.
    pub async fn quit(&mut self) {
        for filter in &mut self.filters {
            filter.quit().await;
        }
    }
}

impl ContentFilter for Filters {
    fn is_empty(&self) -> bool {
        self.filters.is_empty()
    }

    async fn recipient(&mut self, recipient: &str) -> Result<(), Reply> {
        for filter in &mut self.filters {
            ask_recipient(filter, recipient).await?;
        }
        if let Some(envelope) = &mut self.envelope {
            envelope.recipients.push(recipient.to_owned());
        }
        Ok(())
    }

    async fn begin(&mut self, message: String) -> Result<(), Reply> {
        self.message = [("i", message)];
        for filter in &mut self.filters {
            filter.ask(Step::Data, &self.message).await?;
        }
        Ok(())
    }

    async fn end(&mut self, mut content: Content<'_>) -> Result<Findings, Reply> {
        let envelope = self.envelope.take();
        let mut findings = Findings { is_discarded: self.filters.iter().any(Filter::discards), ..Findings::default() };
        for filter in &mut self.filters {
            if findings.is_discarded {
                break;
            }
            if let Some(envelope) = envelope.as_ref().filter(|_| filter.has_hung_up()) {
                envelope.repeat(filter).await?;
                filter.ask(Step::Data, &self.message).await?;
            }

            let header = as_counted(content.header, &findings.changes);
            findings.has_new_body |= filter.inspect(&header, &mut content, &self.message).await?;
            findings.is_discarded = filter.discards();
            filter.take_changes().into_iter().for_each(|change| add_change(&mut findings, change, &filter.address));
        }
        Ok(findings)
    }
}

impl Envelope {
    /// Begins the transaction again, on a new connection.
    async fn repeat(&self, filter: &mut Filter) -> Result<(), Reply> {
        filter.mail(&self.client, &self.sender).await?;
        for recipient in &self.recipients {
            ask_recipient(filter, recipient).await?;
        }
        Ok(())
    }
}

async fn ask_recipient(filter: &mut Filter, recipient: &str) -> Result<(), Reply> {
    filter.ask(Step::Recipient(recipient), &[("{rcpt_addr}", recipient.to_owned())]).await
}

fn add_change(findings: &mut Findings, change: Change, milter: &FilterAddress) {
    match change {
        Change::AddField { ref name, ref value } | Change::ChangeField { ref name, ref value, .. } => {
            // What rspamd and SpamAssassin write on spam. rspamd sends it as a change of the first such field.
            let says_spam = ["X-Spam", "X-Spam-Flag"].iter().any(|field| name.eq_ignore_ascii_case(field));
            findings.is_junk |= says_spam && value.get(..3).is_some_and(|yes| yes.eq_ignore_ascii_case("yes"));
            findings.changes.push(change);
        }
        Change::Quarantine(reason) => {
            tracing::info!(%milter, reason, "quarantined");
            findings.quarantine = Some(reason);
        }
        Change::Envelope(change) => findings.envelope.push(change),
    }
}

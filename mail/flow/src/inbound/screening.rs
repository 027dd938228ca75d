//! What is found out about a host of others while it introduces itself, and whether its mail is taken at all. What a
//! message contains is looked at later (`super::authentication`).

use super::Inbound;
use super::gateway::spf_unreadable;
use super::greylist::{Greylist, Origin};
use super::reverse_dns::HostName;
use super::score::{Score, Thresholds};
use cluster::runtime::{JoinHandle, spawn};
use futures::future::join_all;
use futures::join;
use mail_core::dns::Resolver;
use mail_core::dns::list::{DnsList, Purpose, Weight};
use mail_core::ip::is_public;
use protocols_auth::authentication::Client;
use protocols_auth::authentication::Outcome;
use protocols_smtp::header_peek::HeaderFacts;
use protocols_smtp::srs::is_rewritten;
use protocols_smtp::{EnhancedCode, Mail, Recipient, Reply};
use spam::reason::Cause;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::{CancellationToken, DropGuard};

/// What it takes, and what is asked of hosts.
pub struct Screening {
    /// Asked about hosts.
    pub dns: Arc<dyn Resolver>,
    /// A host on one of these is refused, or gets its points, which may be negative.
    pub block_lists: Vec<DnsList>,
    /// A host on one of these is neither refused nor delayed, whatever else is known.
    pub allow_lists: Vec<DnsList>,
    /// Whether the address of a host must have a name that leads back to it.
    pub requires_name: bool,
    /// Delays hosts that nobody has heard of.
    pub greylist: Option<Greylist>,
    /// What points lead to; without it none are counted.
    pub thresholds: Option<Thresholds>,
    /// How long the greeting is held back, to see whether a host waits for it.
    pub greeting_delay: Duration,
}

/// What is known of a host.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Standing {
    Trusted,
    /// What speaks against it.
    Unknown(Score),
    Refused(Reply, Cause),
}

static NOTHING_KNOWN: Standing = Standing::Unknown(Score::NONE);

/// A host of others that brings mail.
pub struct Host {
    address: IpAddr,
    /// Found out while it speaks, once for each connection.
    standing: Asked,
    /// The transaction under way.
    client: Option<Client>,
    /// The domain that lets it send this message, when it had to be asked for.
    domain: Option<Option<String>>,
    /// What speaks against the message under way by itself.
    score: Score,
}

enum Asked {
    UnderWay { task: JoinHandle<Option<Standing>>, _cancel_on_drop: DropGuard },
    Known(Standing),
}

impl Screening {
    fn has_questions(&self) -> bool {
        !self.allow_lists.is_empty() || !self.block_lists.is_empty() || self.needs_name()
    }

    fn needs_name(&self) -> bool {
        self.requires_name || self.thresholds.is_some()
    }

    /// The lists that have an address.
    async fn listing<'a>(
        &self,
        lists: &'a [DnsList],
        purpose: fn(&DnsList) -> Purpose,
        address: IpAddr,
    ) -> Vec<(&'a DnsList, Weight)> {
        let weights = join_all(lists.iter().map(|list| list.weigh(&*self.dns, purpose(list), address))).await;
        lists.iter().zip(weights).filter_map(|(list, weight)| Some((list, weight?))).collect()
    }

    async fn standing(&self, address: IpAddr) -> Standing {
        let (allowed, listed, is_named) = join!(
            self.listing(&self.allow_lists, |_| Purpose::Allow, address),
            self.listing(&self.block_lists, DnsList::purpose, address),
            self.is_named(address)
        );
        if !allowed.is_empty() {
            return Standing::Trusted;
        }
        if let Some((list, _)) = listed.iter().find(|(_, weight)| *weight == Weight::Decisive) {
            return Standing::Refused(self.refusal(list, address).await, Cause::Dnsbl(list.name().into()));
        }
        if !is_named && self.requires_name {
            let text = format!("{address} has no forward-confirmed reverse DNS");
            // RFC 7372 section 3.3.
            return Standing::Refused(Reply::new(550, EnhancedCode::new(5, 7, 25), text), Cause::NoReverseName);
        }
        let mut score = Score::default();
        if !is_named {
            score.add(Cause::NoReverseName, 2);
        }
        for (list, weight) in listed {
            if let Weight::Points(points) = weight {
                score.add_listing(list.name(), points);
            }
        }
        Standing::Unknown(score)
    }

    /// As [`Host::score`], for the host before a gateway; `None` too when nothing is scored. What would have refused
    /// the host counts as many points as Junk takes.
    pub(super) async fn score_relayed(&self, client: &Client, facts: &HeaderFacts, to: &[Recipient]) -> Option<Score> {
        let mut score = Score::default();
        match self.standing(client.address).await {
            Standing::Trusted => return None,
            Standing::Refused(_, cause) if !to.iter().all(takes_complaints) => {
                score.add(cause, self.thresholds.unwrap_or_default().junk);
            }
            _ if self.thresholds.is_none() => return None,
            Standing::Refused(..) => {}
            Standing::Unknown(of_host) => score = of_host,
        }
        score.add_helo(&client.helo);
        score.add_header(facts);
        Some(score)
    }

    async fn refusal(&self, list: &DnsList, address: IpAddr) -> Reply {
        let reason = list.reason(&*self.dns, address).await.map(|reason| format!(": {reason}")).unwrap_or_default();
        let text = format!("{address} is listed by {}{reason}", list.name());
        let text: String = text.chars().map(|one| if one.is_ascii_graphic() { one } else { ' ' }).collect();
        Reply::forbidden(text)
    }

    /// Whether a name of the address has this address, where that matters. Trouble with the DNS is no fault of the
    /// host.
    async fn is_named(&self, address: IpAddr) -> bool {
        !self.needs_name() || !HostName::look_up(&*self.dns, address).await.has_failed()
    }
}

impl Host {
    /// Begins to ask about the host at this address. `None` for one that is not public: it is one's own host, or a
    /// proxy that hides the real one.
    pub fn meet(services: &Arc<Inbound>, address: IpAddr) -> Option<Host> {
        let address = address.to_canonical();
        if !is_public(address) {
            return None;
        }
        let standing = if services.screening.has_questions() {
            let services = Arc::clone(services);
            let cancel = CancellationToken::new();
            let guard = cancel.clone().drop_guard();
            let task = spawn(async move { cancel.run_until_cancelled(services.screening.standing(address)).await });
            Asked::UnderWay { task, _cancel_on_drop: guard }
        } else {
            Asked::Known(Standing::Unknown(Score::default()))
        };
        Some(Host { address, standing, client: None, domain: None, score: Score::default() })
    }

    /// A transaction begins.
    ///
    /// # Errors
    /// The reply to a host that calls itself by our name.
    pub fn check_sender(&mut self, helo: &str, hostname: &str, mail: &Mail) -> Result<(), Reply> {
        (self.domain, self.score) = (None, Score::default());
        self.score.add_helo(helo);
        self.client = Some(Client { address: self.address, helo: helo.to_owned(), sender: mail.sender.clone() });
        if helo.trim_end_matches('.').eq_ignore_ascii_case(hostname) {
            let text = format!("You are not {hostname}, use your own name in EHLO");
            return Err(Reply::forbidden(text));
        }
        Ok(())
    }

    /// Whether it may write to a recipient. `accepted` is how many others this message has.
    ///
    /// # Errors
    /// The reply that refuses it.
    pub async fn check_recipient(&mut self, recipient: &Recipient, accepted: usize) -> Result<(), Reply> {
        let is_report = self.client.as_ref().is_some_and(|client| client.sender.is_none());
        // RFC 5321 section 4.5.5: the null sender is for reports about one message to its one sender. A host of good
        // will sends the others by themselves.
        if is_report && accepted > 0 {
            return Err(Reply::new(
                452,
                EnhancedCode::new(4, 5, 3),
                "A message with a null sender must have exactly one recipient",
            ));
        }
        check_rewritten(recipient, is_report)?;
        match self.standing().await {
            Standing::Refused(reply, _) if !takes_complaints(recipient) => Err(reply.clone()),
            _ => Ok(()),
        }
    }

    /// Whether it is known or has come back with its message. Asked for recipients that exist.
    ///
    /// # Errors
    /// The reply that asks it to come back.
    pub async fn check_familiarity(&mut self, services: &Inbound, recipient: &Recipient) -> Result<(), Reply> {
        let (Some(greylist), Some(client)) = (&services.screening.greylist, self.client.clone()) else { return Ok(()) };
        let (network, now) = (Origin::Network(self.address), services.clock.now());
        if *self.standing().await == Standing::Trusted || greylist.knows(network, now) {
            return Ok(());
        }
        let domain = match self.domain.take() {
            Some(domain) => domain,
            None => services.authenticator.responsible_domain(&client).await,
        };
        let origin = domain.as_deref().map_or(network, Origin::Domain);
        let sender = client.sender.as_ref().map(ToString::to_string).unwrap_or_default();
        let is_familiar =
            greylist.knows(origin, now) || greylist.has_come_back(origin, &sender, &recipient.address.to_string(), now);
        self.domain = Some(domain);
        if is_familiar {
            return Ok(());
        }
        Err(Reply::new(451, EnhancedCode::new(4, 7, 1), "Greylisted, try again in a few minutes"))
    }

    /// For a recipient that admits senders by their address: the sender's domain must not disown this host.
    ///
    /// # Errors
    /// The reply that refuses it (RFC 7372 section 3.2).
    pub async fn check_spf(&self, services: &Inbound) -> Result<(), Reply> {
        let Some(client) = &self.client else { return Ok(()) };
        match services.authenticator.spf(client).await {
            Some((Outcome::Fail | Outcome::SoftFail, _)) => {
                Err(Reply::new(550, EnhancedCode::new(5, 7, 23), "This list does not accept senders that fail SPF"))
            }
            Some((Outcome::TempError, _)) | None => Err(spf_unreadable()),
            Some(_) => Ok(()),
        }
    }

    /// The header section of its message has ended.
    pub fn note_header(&mut self, facts: &HeaderFacts) {
        self.score.add_header(facts);
    }

    /// What speaks against it and its header section; `None` when it is trusted.
    pub async fn score(&mut self) -> Option<Score> {
        let mut score = std::mem::take(&mut self.score);
        match self.standing().await {
            Standing::Trusted => return None,
            Standing::Unknown(of_host) => score.merge(of_host),
            Standing::Refused(..) => {}
        }
        Some(score)
    }

    async fn standing(&mut self) -> &Standing {
        if let Asked::UnderWay { task, .. } = &mut self.standing {
            // A panic there was logged by the runtime.
            let standing = task.await.ok().flatten().unwrap_or_else(|| NOTHING_KNOWN.clone());
            if let Standing::Refused(reply, _) = &standing {
                tracing::info!(address = %self.address, %reply, "client host rejected");
            }
            self.standing = Asked::Known(standing);
        }
        match &self.standing {
            Asked::Known(standing) => standing,
            Asked::UnderWay { .. } => &NOTHING_KNOWN,
        }
    }
}

/// An SRS address leads outside, so strangers may send it only reports.
pub(super) fn check_rewritten(recipient: &Recipient, is_report: bool) -> Result<(), Reply> {
    if !is_report && is_rewritten(recipient.address.local_part()) {
        let text = "This address only accepts bounces of forwarded mail";
        return Err(Reply::forbidden(text));
    }
    Ok(())
}

/// RFC 5321 section 4.5.1 and RFC 2142 section 2: who is refused by mistake must be able to say so.
fn takes_complaints(recipient: &Recipient) -> bool {
    ["postmaster", "abuse"].iter().any(|name| recipient.address.local_part().eq_ignore_ascii_case(name))
}

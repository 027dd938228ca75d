//! The machine's side of an SMTP connection: feeds `protocols::smtp::server` and answers what it asks, as
//! `node/src/servers/smtp/session.rs` and `reception.rs` do. All recipients of a message live in one shard, so its delivery is one
//! entry; what `node` gives to several shards goes through the queue, which is simulated elsewhere.

use super::account_of;
use super::here::{delivery, owner, pieces};
use super::line::Line;
use crate::world::shard_of;
use mail::accounts::Proposer;
use mail::body::BodyWriter;
use mail::recipients::LocalTarget;
use mail::scripts::Arrival;
use model::{AccountId, BodyRef, GroupId, MessageId};
use protocols::address::Address;
use protocols::smtp::server::{Config, Event, NotAwaited, Server, Service, Tls, Verdict};
use protocols::smtp::{EnhancedCode, Envelope, Mail, Reply, received};
use std::collections::BTreeSet;
use std::io;
use std::net::{IpAddr, Ipv4Addr};

const HOSTNAME: &str = "mx.example.org";
/// More than any message here has.
const MESSAGE_BYTES_MAX: u64 = 1 << 20;

/// Talks until the client is gone.
pub async fn serve(line: Line, proposer: Proposer) {
    let config = Config {
        hostname: HOSTNAME.into(),
        service: Service::Mx,
        message_bytes_max: MESSAGE_BYTES_MAX,
        tls: Tls::Absent,
        peer_is_loopback: false,
        channel_binding: None,
        auth: None,
    };
    Driver { line, proposer, machine: Server::new(config), recipients: BTreeSet::new(), coming: None }.run().await;
}

struct Driver {
    line: Line,
    proposer: Proposer,
    machine: Server,
    recipients: BTreeSet<AccountId>,
    coming: Option<(MessageId, GroupId, io::Result<BodyWriter>)>,
}

impl Driver {
    async fn run(mut self) {
        loop {
            while let Some(event) = self.machine.poll() {
                if !self.act(event).await {
                    return;
                }
            }
            let Some(bytes) = self.line.receive().await else { return };
            let mut taken = 0;
            while let Some(rest) = bytes.get(taken..).filter(|rest| !rest.is_empty()) {
                match self.machine.handle_input(rest) {
                    0 => return,
                    count => taken += count,
                }
                while let Some(event) = self.machine.poll() {
                    if !self.act(event).await {
                        return;
                    }
                }
            }
        }
    }

    /// Does one thing; false when the session is over.
    async fn act(&mut self, event: Event) -> bool {
        let answered = match event {
            Event::Write(bytes) => return self.line.send(bytes).await,
            Event::CheckMail(_) => {
                self.recipients.clear();
                self.machine.answer_mail(Verdict::Accept)
            }
            Event::CheckRecipient(recipient) => match account_of(recipient.address.local_part()) {
                Some(account) => {
                    self.recipients.insert(account);
                    self.machine.answer_recipient(Verdict::Accept)
                }
                None => {
                    let refusal = Reply::new(550, EnhancedCode::new(5, 1, 1), "No such user here");
                    self.machine.answer_recipient(Verdict::Refuse(refusal))
                }
            },
            Event::DataStart(envelope) => self.begin(&envelope).await,
            Event::DataChunk(bytes) => {
                if let Some((_, shard, coming)) = &mut self.coming
                    && let Ok(body) = coming
                    && let Err(error) = body.write(&bytes, || self.proposer.cluster.push(*shard)).await
                {
                    *coming = Err(error);
                }
                Ok(())
            }
            Event::DataEnd { .. } => {
                let verdict = self.end().await;
                self.machine.answer_data_end(vec![verdict])
            }
            Event::DataAbort(_) => {
                self.coming = None;
                Ok(())
            }
            Event::HeaderEnd(_) | Event::Fact(_) => Ok(()),
            Event::StartTls | Event::CheckPassword { .. } | Event::NeedScram { .. } => Err(NotAwaited),
            Event::Close(_) => return false,
        };
        answered.is_ok()
    }

    /// Puts the trace fields in front.
    async fn begin(&mut self, envelope: &Envelope) -> Result<(), NotAwaited> {
        let Some(first) = self.recipients.first() else { return Err(NotAwaited) };
        let id = self.proposer.operation();
        let received = received::header(&received::Received {
            helo: &envelope.helo,
            peer: IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1)),
            peer_name: None,
            by: HOSTNAME,
            transport: envelope.transport,
            tls: None,
            id: &id.to_hex(),
            recipient: None,
            time: i64::try_from(self.proposer.clock.now() / 1000).unwrap_or_default(),
        });
        let (cluster, shard) = (&self.proposer.cluster, shard_of(*first));
        let mut body = BodyWriter::new(&cluster.bodies(), &pieces());
        let fields = received::return_path(envelope.mail.sender.as_ref()) + &received;
        let begun = body.write(fields.as_bytes(), || cluster.push(shard)).await.map(|()| body);
        self.coming = Some((id, shard, begun));
        self.machine.answer_data_start(Verdict::Accept)
    }

    /// All bytes are here.
    async fn end(&mut self) -> Verdict {
        let finished = match self.coming.take() {
            Some((id, shard, Ok(body))) => {
                body.finish(|| self.proposer.cluster.push(shard)).await.map(|body| (id, body))
            }
            Some((.., Err(error))) => Err(error),
            None => Err(io::Error::other("no message has come")),
        };
        match finished {
            Ok((id, body)) => self.deliver(id, body).await,
            Err(_) => Verdict::Refuse(Reply::try_later("The message cannot be stored now, try again later")),
        }
    }

    /// The message's id is that of its delivery, so that no mailbox gets it twice (I7).
    async fn deliver(&mut self, message: MessageId, body: BodyRef) -> Verdict {
        let accounts: Vec<AccountId> = std::mem::take(&mut self.recipients).into_iter().collect();
        let Some(first) = accounts.first().copied() else {
            return Verdict::Refuse(Reply::try_later("The recipients are lost"));
        };
        let mut targets: Vec<LocalTarget> = accounts.iter().copied().filter_map(target).collect();
        let arrival = Arrival { id: message, mail: Mail::default(), body };
        let delivery = delivery(&self.proposer);
        delivery.add_delivered_to(&arrival, &mut targets).await;
        let delivered = delivery
            .deliver_in(shard_of(first), self.proposer.operation(), &arrival, &targets)
            .await
            .and_then(|each| each.into_iter().collect::<Result<Vec<()>, Reply>>());
        match delivered {
            Ok(_) => Verdict::AcceptWith(format!("Ok, message {}", message.to_hex()).into()),
            Err(reply) => Verdict::Refuse(reply),
        }
    }
}

fn target(account: AccountId) -> Option<LocalTarget> {
    let address = owner(account).address;
    Some(LocalTarget { account, recipient: Address::parse(&address).ok()?, address, folder: None, body: None })
}

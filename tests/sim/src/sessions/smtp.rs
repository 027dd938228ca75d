//! The machine's side of an SMTP connection: passes the events of `protocols_smtp::server` to `mail_flow::inbound`, as the
//! node's driver does. All recipients of a message live in one shard, so its delivery is one entry.

use super::line::Line;
use mail_core::ids::SessionId;
use mail_flow::inbound::{Client, ContentFilter, Findings, Inbound, InboundSession};
use protocols_smtp::Reply;
use protocols_smtp::server::{Config, Event, NotAwaited, Server, Service, Tls, Verdict};
use std::net::IpAddr;
use std::sync::Arc;

/// More than any message here has.
const MESSAGE_BYTES_MAX: u64 = 1 << 20;

/// Serves a client at `peer` until it is gone.
pub async fn serve(line: Line, services: Arc<Inbound>, peer: IpAddr) {
    let config = Config {
        hostname: services.hostname.clone(),
        service: Service::Mx,
        message_bytes_max: MESSAGE_BYTES_MAX,
        tls: Tls::Absent,
        peer_is_loopback: false,
        peer_is_private: false,
        peer_is_trusted: false,
        mx_offers_auth: false,
        scram: true,
        channel_binding: None,
        auth: None,
    };
    let inbound = InboundSession::new(services, Service::Mx, SessionId(0), (peer, Client::Stranger), NoFilter);
    Driver { line, machine: Server::new(config), inbound }.run().await;
}

struct Driver {
    line: Line,
    machine: Server,
    inbound: InboundSession<NoFilter>,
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

    /// Handles one event; false when the session is over.
    async fn act(&mut self, event: Event) -> bool {
        let answered = match event {
            Event::Write(bytes) => return self.line.send(bytes).await,
            Event::CheckMail(mail) => {
                let checked = self.inbound.check_mail(self.machine.helo().unwrap_or_default(), None, &mail).await;
                self.machine.answer_mail(verdict(checked))
            }
            Event::CheckRecipient(recipient) => {
                self.machine.answer_recipient(verdict(self.inbound.check_recipient(None, &recipient).await))
            }
            Event::DataStart(envelope) => {
                self.machine.answer_data_start(verdict(self.inbound.begin_message(*envelope).await))
            }
            Event::DataChunk(bytes) => {
                self.inbound.push(&bytes).await;
                Ok(())
            }
            Event::HeaderEnd(facts) => {
                self.inbound.end_header(None, &facts).await;
                Ok(())
            }
            Event::DataEnd { bytes } => self.machine.answer_data_end(self.inbound.end_message(bytes).await),
            Event::DataAbort(_) => {
                self.inbound.abort_message();
                Ok(())
            }
            Event::Fact(_) => Ok(()),
            Event::StartTls | Event::NeedDomain | Event::CheckPassword { .. } | Event::NeedScram { .. } => {
                Err(NotAwaited)
            }
            Event::Close(_) => return false,
        };
        answered.is_ok()
    }
}

fn verdict(checked: Result<(), Reply>) -> Verdict {
    checked.map_or_else(Verdict::Refuse, |()| Verdict::Accept)
}

struct NoFilter;

impl ContentFilter for NoFilter {
    fn is_empty(&self) -> bool {
        true
    }

    async fn recipient(&mut self, _: &str) -> Result<(), Reply> {
        Ok(())
    }

    async fn begin(&mut self, _: String) -> Result<(), Reply> {
        Ok(())
    }

    async fn end(&mut self, _: mail_flow::filtering::Content<'_>) -> Result<Findings, Reply> {
        Ok(Findings::default())
    }
}

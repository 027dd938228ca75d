//! The machine's side of an IMAP connection: feeds `protocols_imap`, does what it wants in order, as
//! `node/server/src/servers/imap/driver.rs` does. Nothing is listened for in IDLE: clients here ask for news.

use super::line::Line;
use crate::world::application::Everybody;
use bytes::BytesMut;
use mail_access::imap::{MailboxSession, Piece};
use mail_mailbox::Mailboxes;
use protocols_base::sasl::Material;
use protocols_base::store::StoreError;
use protocols_imap::fetch::FetchPlan;
use protocols_imap::store::{Reply, Request};
use protocols_imap::{Config, Output, Session};
use std::sync::Arc;

/// What `node` tells a client that reads while nobody leads.
const STALE: &[u8] = b"* OK [UNAVAILABLE] The other nodes are out of reach: this may be out of date\r\n";

/// More than any message here has.
const APPEND_BYTES_MAX: u64 = 1 << 20;

/// Talks until the client is gone.
pub async fn serve(line: Line, mailboxes: Mailboxes) {
    let config = Config {
        hostname: "mail.example.org".into(),
        tls: false,
        starttls: false,
        insecure_login: true,
        scram: true,
        channel_binding: None,
        scram_sha1: false,
        compress: false,
        append_bytes_max: APPEND_BYTES_MAX,
        jmap_session: None,
    };
    let machine = Box::new(Session::new(config));
    let store = MailboxSession::new(mailboxes, Arc::new(Everybody));
    let driver = Driver { line, machine, store, input: BytesMut::new(), output: Vec::new() };
    driver.run().await;
}

struct Driver {
    line: Line,
    machine: Box<Session>,
    store: MailboxSession,
    /// Bytes from the client that the machine has not taken yet.
    input: BytesMut,
    /// Bytes for the client that have not left yet.
    output: Vec<u8>,
}

impl Driver {
    async fn run(mut self) {
        while self.work().await {
            match self.line.receive().await {
                Some(bytes) => self.input.extend_from_slice(&bytes),
                None => return,
            }
        }
    }

    /// Does everything the machine wants with what has arrived; false when the session is over.
    async fn work(&mut self) -> bool {
        loop {
            if self.store.take_news().folder {
                self.machine.mailbox_changed();
            }
            self.machine.handle_input(&mut self.input);
            let Some(output) = self.machine.poll() else { return self.flush().await };
            if !self.carry_out(output).await {
                return false;
            }
        }
    }

    async fn flush(&mut self) -> bool {
        self.line.send(std::mem::take(&mut self.output)).await
    }

    async fn carry_out(&mut self, output: Output) -> bool {
        match output {
            Output::Write(bytes) => self.output.extend_from_slice(&bytes),
            Output::Call(request) => self.call(request).await,
            Output::AppendChunk(bytes) => self.store.append_chunk(&bytes).await,
            Output::AppendEnd => self.store.append_end().await,
            Output::AppendAbort => self.store.append_abort(),
            Output::NeedSaslMaterial => self.machine.sasl_material(Material::new(&[7; 18], [1; 32])),
            Output::CheckPassword { .. } => self.machine.password_result(Ok(true)),
            Output::NeedScram { .. } => self.machine.scram_keys(Ok(None)),
            Output::LoginFailed { .. } => self.machine.login_refused(),
            Output::Close => {
                self.flush().await;
                return false;
            }
            Output::StartTls | Output::StartCompress | Output::StopCompress => return false,
            Output::IdleStart | Output::IdleStop | Output::Yield => {}
        }
        true
    }

    async fn call(&mut self, request: Request) {
        let answer = match request {
            Request::Fetch(plan) => self.fetch(plan).await,
            request => self.store.answer(request).await,
        };
        self.tell_staleness();
        self.machine.reply(answer);
    }

    async fn fetch(&mut self, plan: Arc<FetchPlan>) -> Result<Reply, StoreError> {
        let mut run = self.store.fetch(plan).await?;
        self.tell_staleness();
        while let Some(pieces) = run.next_slice().await.map_err(|_| StoreError::Unavailable)? {
            for piece in pieces {
                let mut left = match piece {
                    Piece::Bytes(bytes) => {
                        self.output.extend_from_slice(&bytes);
                        continue;
                    }
                    Piece::Body(range) => range,
                };
                while let Some((bytes, rest)) = left.next().await.map_err(|_| StoreError::Unavailable)? {
                    self.output.extend_from_slice(&bytes);
                    left = rest;
                }
            }
        }
        run.answer()
    }

    fn tell_staleness(&mut self) {
        if self.store.take_staleness() {
            self.output.extend_from_slice(STALE);
        }
    }
}

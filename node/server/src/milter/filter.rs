//! One filter during one SMTP session: which steps it is still asked about. libmilter does not answer a step that follows
//! its final decision, so each decision is kept for as long as it holds.

use super::client::{Client, Macros};
use super::connection::Connection;
use crate::config::{FilterAddress, OnFailure};
use mail_core::health::{Service, Streaks};
use mail_flow::filtering::{Content, NewBody};
use protocols_smtp::limits::milter::BODY_CHUNK_BYTES_MAX;
use protocols_smtp::milter::{Answer, Change, HeaderFields, Step};
use protocols_smtp::{EnhancedCode, Reply};
use std::io;
use std::sync::Arc;

/// A filter's decision on the current message.
enum Decision {
    Open,
    Accepted,
    Discarded,
    /// Every further step of the message gets this reply.
    Refused(Reply),
}

pub(super) struct Filter {
    pub(super) address: Arc<FilterAddress>,
    streaks: Streaks,
    connection: Option<Connection>,
    /// The HELO name and the TLS macros that were last sent on this connection.
    helo: Option<(String, Macros)>,
    /// MAIL was sent on this connection, and no abort since.
    has_message: bool,
    /// It has accepted the whole connection.
    accepts_client: bool,
    decision: Decision,
    skips_body: bool,
}

impl Filter {
    pub(super) fn new(address: Arc<FilterAddress>, streaks: Streaks) -> Filter {
        Filter {
            address,
            streaks,
            connection: None,
            helo: None,
            has_message: false,
            accepts_client: false,
            decision: Decision::Open,
            skips_body: false,
        }
    }

    /// Begins a message.
    pub(super) async fn mail(&mut self, client: &Client, sender: &str) -> Result<(), Reply> {
        // As in Postfix, an abort also follows a complete message: filters release its state then.
        if std::mem::take(&mut self.has_message) {
            self.connection.iter_mut().for_each(Connection::abort);
        }
        (self.decision, self.skips_body) = (Decision::Open, false);
        if !self.accepts_client {
            // The next message of a refused client starts a new connection, and is refused again.
            self.introduce(client).await.inspect_err(|_| self.connection = None)?;
        }
        if self.accepts_client {
            self.decision = Decision::Accepted;
            return Ok(());
        }
        self.has_message = true;
        self.ask(Step::Mail(sender), &client.mail_macros(sender)).await
    }

    /// Sends the connect and HELO steps unless the filter knows them. A connection that it has closed is replaced.
    async fn introduce(&mut self, client: &Client) -> Result<(), Reply> {
        if self.connection.as_mut().is_none_or(Connection::is_closed) {
            match Connection::open(&self.address).await {
                Ok(connection) => (self.connection, self.helo) = (Some(connection), None),
                Err(error) => return self.fail(&error),
            }
            let connect = Step::Connect { peer: client.peer, name: client.confirmed_name() };
            self.ask(connect, &client.connect_macros()).await?;
        }
        let helo = (client.helo.clone(), client.helo_macros());
        if self.helo.as_ref() != Some(&helo) {
            self.ask(Step::Helo(&helo.0), &helo.1).await?;
            self.helo = Some(helo);
        }
        Ok(())
    }

    /// Whether it has hung up without a decision, as filters do while a slow client sends a large message.
    pub(super) fn has_hung_up(&mut self) -> bool {
        self.is_listening() && self.connection.as_mut().is_some_and(Connection::is_closed)
    }

    fn is_listening(&self) -> bool {
        matches!(self.decision, Decision::Open) && self.connection.is_some()
    }

    /// Shows it the complete message, with this `header`. Returns whether it has replaced the body.
    pub(super) async fn inspect(
        &mut self,
        header: &[u8],
        content: &mut Content<'_>,
        macros: &[(&str, String)],
    ) -> Result<bool, Reply> {
        for (name, value) in HeaderFields(header) {
            self.ask(Step::Field(name, &value), macros).await?;
        }
        self.ask(Step::HeaderEnd, macros).await?;

        let mut offset = 0;
        while self.is_listening() && !self.skips_body {
            let piece = content.read(&mut offset).await?;
            if piece.is_empty() {
                break;
            }
            for chunk in piece.chunks(BODY_CHUNK_BYTES_MAX) {
                self.ask(Step::Body(chunk), macros).await?;
            }
        }

        let mut new_body = content.new_body();
        self.ask_with(Step::End, macros, Some(&mut new_body)).await?;
        // An optional filter that has failed may have sent only a part.
        if self.connection.is_none() || self.discards() {
            return Ok(false);
        }
        content.replace(new_body).await
    }

    /// Asks about a step, unless the filter has decided already.
    pub(super) async fn ask(&mut self, step: Step<'_>, macros: &[(&str, String)]) -> Result<(), Reply> {
        self.ask_with(step, macros, None).await
    }

    async fn ask_with(
        &mut self,
        step: Step<'_>,
        macros: &[(&str, String)],
        new_body: Option<&mut NewBody>,
    ) -> Result<(), Reply> {
        let is_body = matches!(step, Step::Body(_));
        let is_about_client = matches!(step, Step::Connect { .. } | Step::Helo(_));
        let connection = match (&self.decision, &mut self.connection) {
            (Decision::Refused(reply), _) => return Err(reply.clone()),
            (Decision::Open, Some(connection)) if !(is_body && self.skips_body) => connection,
            _ => return Ok(()),
        };
        let answer = connection.ask(step, macros, new_body).await;
        match &answer {
            Err(error) => self.streaks.failed(Service::Milter, &self.address.to_string(), error.to_string()),
            Ok(Answer::Continue | Answer::Progress | Answer::Skip) if !matches!(step, Step::End) => {}
            Ok(_) => self.streaks.worked(Service::Milter, &self.address),
        }
        match answer {
            Ok(Answer::Continue | Answer::Progress | Answer::Body(_)) => {}
            Ok(Answer::Skip) => self.skips_body |= is_body,
            Ok(Answer::Accept) => (self.decision, self.accepts_client) = (Decision::Accepted, is_about_client),
            Ok(Answer::Discard) if is_about_client => {
                tracing::warn!(milter = %self.address, "milter requested discard at connect or HELO, which is not allowed; ignored");
            }
            Ok(Answer::Discard) => self.decision = Decision::Discarded,
            Ok(Answer::Refuse(reply)) if matches!(step, Step::Recipient(_)) => return Err(reply),
            Ok(Answer::Refuse(reply)) => return self.refuse(reply),
            Err(error) => return self.fail(&error),
        }
        Ok(())
    }

    /// Whether it discards the current message.
    pub(super) fn discards(&self) -> bool {
        matches!(self.decision, Decision::Discarded)
    }

    /// What it asks to change in the message that has ended.
    pub(super) fn take_changes(&mut self) -> Vec<Change> {
        self.connection.as_mut().map(Connection::take_changes).unwrap_or_default()
    }

    /// The session ends.
    pub(super) async fn quit(&mut self) {
        if let Some(mut connection) = self.connection.take() {
            // rspamd scans a message that a quit interrupts, and sends that verdict to its next connection or crashes.
            if self.has_message {
                connection.abort();
            }
            connection.quit().await;
        }
    }

    fn refuse(&mut self, reply: Reply) -> Result<(), Reply> {
        self.decision = Decision::Refused(reply.clone());
        Err(reply)
    }

    /// The connection is given up; the next message tries another.
    fn fail(&mut self, error: &io::Error) -> Result<(), Reply> {
        self.connection = None;
        let (milter, on_failure) = (&self.address, self.address.on_failure);
        tracing::warn!(%milter, %error, ?on_failure, "milter failed");
        match on_failure {
            OnFailure::Accept => Ok(()),
            OnFailure::Defer => {
                let text = "The content filter is unavailable, try again later";
                self.refuse(Reply::new(451, EnhancedCode::new(4, 7, 1), text))
            }
        }
    }
}

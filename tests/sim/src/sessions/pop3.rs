//! The machine's side of a POP3 connection: feeds `protocols_imap::pop3` and does what it wants, as `node/server/src/servers/pop3/driver.rs` does. Clients here
//! retrieve nothing: they list and delete.

use super::line::Line;
use crate::world::application::{account_of, owner};
use bytes::{Buf, BytesMut};
use mail_access::pop3::Inbox;
use mail_mailbox::Mailboxes;
use protocols_base::sasl::PasswordVerdict;
use protocols_base::sasl::exchange::{Answer, Question};
use protocols_imap::pop3::{Config, Event, Maildrop, Refusal, Session};

/// Talks until the client is gone.
pub async fn serve(line: Line, mailboxes: Mailboxes) {
    let config = Config {
        hostname: "mail.example.org".into(),
        tls: false,
        starttls: false,
        insecure_login: true,
        scram: true,
        channel_binding: None,
    };
    Driver { line, mailboxes, machine: Session::new(config), inbox: None }.run().await;
}

struct Driver {
    line: Line,
    mailboxes: Mailboxes,
    machine: Session,
    inbox: Option<Inbox>,
}

impl Driver {
    async fn run(mut self) {
        let mut input = BytesMut::new();
        loop {
            let taken = self.machine.handle_input(&input);
            input.advance(taken);
            match self.machine.poll() {
                Some(event) => {
                    if !self.act(event).await {
                        return;
                    }
                }
                None if taken > 0 => {}
                None => match self.line.receive().await {
                    Some(bytes) => input.extend_from_slice(&bytes),
                    None => return,
                },
            }
        }
    }

    /// Does one thing; false when the session is over.
    async fn act(&mut self, event: Event) -> bool {
        match event {
            Event::Write(bytes) => return self.line.send(bytes).await,
            Event::Login(Question::Password { .. }) => {
                self.machine.answer_login(Answer::Password(PasswordVerdict::Correct));
            }
            Event::Login(_) => self.machine.answer_login(Answer::Noted),
            Event::OpenMaildrop { username } => {
                let opened = self.open(&username).await;
                self.machine.open_maildrop(opened);
            }
            Event::Retrieve(_) => self.machine.refuse_message(Refusal::Unavailable),
            Event::Update { deleted, retrieved } => {
                let updated = match &self.inbox {
                    Some(inbox) => inbox.update(deleted, retrieved).await.map_err(|_| Refusal::Unavailable),
                    None => Err(Refusal::Unavailable),
                };
                self.machine.answer_update(updated);
            }
            Event::StartTls | Event::Close(_) => return false,
        }
        true
    }

    async fn open(&mut self, username: &str) -> Result<Maildrop, Refusal> {
        let account = account_of(username).ok_or(Refusal::NoAccount)?;
        let inbox =
            mail_access::pop3::open_inbox(&self.mailboxes, owner(account)).await.map_err(|_| Refusal::Unavailable)?;
        Ok(self.inbox.insert(inbox).maildrop())
    }
}

//! `-bs`: drives the SMTP server machine on standard input and output, and spools each message. Recipients are
//! checked later by the node, as in the usual mode.

use super::flags::Flags;
use super::message::Message;
use super::status::{Fault, Status};
use super::user::User;
use mail_core::limits::MESSAGE_BYTES_MAX;
use node_server::config::default_hostname;
use node_server::limits::spool::RECIPIENTS_MAX;
use node_server::spool::{Envelope, Spool};
use protocols_base::address::Address;
use protocols_smtp::server::{Config, Event, NotAwaited, Server, Service, Tls, Verdict};
use protocols_smtp::{Body, EnhancedCode, Reply, xtext};
use std::io::{self, BufRead, Write};

/// Marks addresses that came without a domain, which only the node knows (RFC 2606).
const NO_DOMAIN: &str = "no-domain.invalid";

struct Session<'a> {
    spool: &'a Spool,
    full_name: Option<String>,
    server: Server,
    recipients: usize,
    /// After a fault the rest of the message is read and dropped.
    message: Option<Result<Message<'a>, Fault>>,
    /// The server has given the message up, and has not said so yet.
    is_refusing: bool,
    follows_cr: bool,
    /// A command has ended in LF alone.
    uses_lf: bool,
    /// BDAT counts bytes, so from then on none are added.
    is_chunked: bool,
}

pub fn run(spool: &Spool, flags: &Flags, mut input: impl BufRead, mut output: impl Write) -> Result<(), Fault> {
    let full_name = User::calling(flags.full_name.as_deref()).full_name;
    let mut session = Session {
        spool,
        full_name,
        server: Server::new(config()),
        recipients: 0,
        message: None,
        is_refusing: false,
        follows_cr: false,
        uses_lf: false,
        is_chunked: false,
    };
    loop {
        while let Some(event) = session.server.poll() {
            match event {
                Event::Write(bytes) => {
                    session.is_refusing = false;
                    output.write_all(&bytes).and_then(|()| output.flush())?;
                }
                Event::Close(_) => return Ok(()),
                other => session.handle(other).map_err(io::Error::other)?,
            }
        }
        if !session.server.wants_input() {
            return Err(Fault::new(Status::IoError, "the SMTP session cannot continue"));
        }
        let taken = match input.fill_buf()? {
            [] if session.message.is_some() || session.is_refusing => {
                return Err(Fault::new(Status::DataError, "the input ended inside a message, which was not sent"));
            }
            [] => {
                session.server.handle_end_of_input();
                0
            }
            bytes => session.feed(bytes),
        };
        input.consume(taken);
    }
}

fn config() -> Config {
    Config {
        hostname: default_hostname(),
        service: Service::Submission,
        message_bytes_max: MESSAGE_BYTES_MAX,
        tls: Tls::Absent,
        scram: false,
        channel_binding: None,
        peer_is_loopback: true,
        peer_is_private: true,
        peer_is_trusted: true,
        mx_offers_auth: false,
        auth: None,
    }
}

impl Session<'_> {
    /// Passes on a line or its end, and returns how many bytes were taken. LF becomes CRLF, but not in a message whose
    /// commands end in CRLF: its sender has not stuffed a dot after LF, which must not end the message.
    fn feed(&mut self, bytes: &[u8]) -> usize {
        let is_content = self.message.is_some() || self.is_refusing;
        let piece: &[u8] = match bytes.split(|byte| *byte == b'\n').next() {
            Some(line) if !line.is_empty() => line,
            _ if self.follows_cr || self.is_chunked || is_content && !self.uses_lf => b"\n",
            _ => {
                self.uses_lf = true;
                self.follows_cr = self.server.handle_input(b"\r") > 0;
                return 0;
            }
        };
        self.is_chunked |= !is_content && piece.get(..5).is_some_and(|it| it.eq_ignore_ascii_case(b"BDAT "));
        let taken = self.server.handle_input(piece);
        self.follows_cr = piece.get(..taken).is_some_and(|it| it.ends_with(b"\r"));
        taken
    }

    fn handle(&mut self, event: Event) -> Result<(), NotAwaited> {
        match event {
            Event::NeedDomain => self.server.answer_domain(NO_DOMAIN.to_owned())?,
            // The spool holds lines.
            Event::CheckMail(mail) if mail.body == Body::Binary => {
                let reply = Reply::new(555, EnhancedCode::new(5, 5, 4), "BINARYMIME is not supported by sendmail -bs");
                self.server.answer_mail(Verdict::Refuse(reply))?;
            }
            Event::CheckMail(_) => {
                self.recipients = 0;
                self.server.answer_mail(Verdict::Accept)?;
            }
            Event::CheckRecipient(_) if self.recipients >= RECIPIENTS_MAX => {
                let text = format!("Too many recipients (limit: {RECIPIENTS_MAX} per message)");
                self.server.answer_recipient(Verdict::Refuse(Reply::new(452, EnhancedCode::new(4, 5, 3), text)))?;
            }
            Event::CheckRecipient(_) => {
                self.recipients += 1;
                self.server.answer_recipient(Verdict::Accept)?;
            }
            Event::DataStart(given) => {
                self.message = Some(Ok(Message::new(self.spool, envelope(&given, self.full_name.clone()), false)));
                self.server.answer_data_start(Verdict::Accept)?;
            }
            Event::DataChunk(bytes) => {
                if let Some(Ok(message)) = &mut self.message
                    && let Err(fault) = message.push(&bytes)
                {
                    self.message = Some(Err(fault));
                }
            }
            Event::DataEnd { .. } => {
                let verdict = self.message.take().map(|message| verdict(message.and_then(Message::finish)));
                self.server.answer_data_end(Vec::from_iter(verdict))?;
            }
            Event::DataAbort(_) => (self.message, self.is_refusing) = (None, true),
            _ => {}
        }
        Ok(())
    }
}

/// The spool has one NOTIFY for all recipients; where theirs differ, the default applies.
fn envelope(given: &protocols_smtp::Envelope, full_name: Option<String>) -> Envelope {
    let first = given.recipients.first().and_then(|to| to.notify);
    let notify = first.filter(|_| given.recipients.iter().all(|to| to.notify == first));
    Envelope {
        sender: given.mail.sender.as_ref().map(text),
        recipients: given.recipients.iter().map(|to| text(&to.address)).collect(),
        full_name,
        notify: notify.map(|notify| notify.to_string()),
        ret: given.mail.ret.map(|ret| ret.keyword().to_owned()),
        envelope_id: given.mail.envelope_id.as_deref().map(xtext::encode),
    }
}

fn text(address: &Address) -> String {
    if address.domain() == NO_DOMAIN { address.local_part().to_owned() } else { address.to_string() }
}

fn verdict(spooled: Result<String, Fault>) -> Verdict {
    match spooled {
        Ok(name) => Verdict::AcceptWith(format!("Ok: queued as {name}").into()),
        Err(Fault { status: Status::DataError | Status::NoPermission, text }) => {
            Verdict::Refuse(Reply::new(554, EnhancedCode::new(5, 3, 0), text))
        }
        Err(Fault { text, .. }) => Verdict::Refuse(Reply::try_later(text)),
    }
}

#[cfg(test)]
mod tests {
    use super::super::submit::tests::{only, spool};
    use super::*;

    const SESSION: &str = "EHLO [127.0.0.1]\r\nMAIL FROM:<app> RET=HDRS\r\nRCPT TO:<root> NOTIFY=NEVER\r\n\
        RCPT TO:<ann@a.test> NOTIFY=NEVER\r\nDATA\r\nSubject: s\r\n\r\n..\r\n.\r\n\
        MAIL FROM:<>\r\nRCPT TO:<root>\r\nDATA\r\nSubject: cut\r\n\r\ntext";

    fn replies(spool: &Spool) -> String {
        let mut output = Vec::new();
        let fault = run(spool, &Flags::default(), SESSION.as_bytes(), &mut output).unwrap_err();
        assert_eq!(fault.status, Status::DataError);
        String::from_utf8(output).unwrap()
    }

    #[test]
    fn complete_messages_are_spooled_and_one_that_is_cut_is_not() {
        let (_parent, spool) = spool();
        assert_eq!(replies(&spool).matches("250 2.0.0 Ok: queued as ").count(), 1);
        let (spooled, content) = only(&spool);
        assert_eq!(spooled.recipients, ["root", "ann@a.test"]);
        assert_eq!([spooled.sender, spooled.notify, spooled.ret].map(Option::unwrap), ["app", "NEVER", "HDRS"]);
        assert_eq!(content, r"Subject: s\r\n\r\n.\r\n");
    }

    #[test]
    fn lines_may_end_in_lf_and_chunks_keep_their_length() {
        for data in ["DATA\nX: y\r\n\n..\n.\n", "BDAT 8 LAST\r\nX: y\n\n.\n"] {
            let (_parent, spool) = spool();
            let session = format!("EHLO a.test\nMAIL FROM:<>\nRCPT TO:<root>\n{data}QUIT\r\n");
            run(&spool, &Flags::default(), session.as_bytes(), io::sink()).unwrap();
            assert_eq!(only(&spool).1, r"X: y\r\n\r\n.\r\n");
        }
    }

    #[test]
    fn among_crlf_commands_a_dot_between_lfs_does_not_end_the_message() {
        let (_parent, spool) = spool();
        let session =
            "EHLO a.test\r\nMAIL FROM:<>\r\nRCPT TO:<root>\r\nDATA\r\nX: y\r\n\r\na\n.\nrest\r\n.\r\nQUIT\r\n";
        run(&spool, &Flags::default(), session.as_bytes(), io::sink()).unwrap();
        assert!(only(&spool).1.ends_with(r"rest\r\n"));
    }

    #[test]
    fn without_a_spool_the_message_is_deferred() {
        let parent = tempfile::tempdir().unwrap();
        let replies = replies(&Spool::of(&parent.path().join("missing")));
        assert!(replies.contains("\r\n451 ") && !replies.contains("queued as"), "{replies}");
    }
}

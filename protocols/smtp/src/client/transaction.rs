//! One message in the client machine: MAIL, RCPT, DATA or BDAT, and the results.

use super::super::envelope::{Body, Mail, Recipient};
use super::super::reply::{EnhancedCode, Reply};
use super::commands::{mail_line, notify_of, recipient_line, unfit_recipients};
use super::stuffing::DotEncoder;
use super::{Client, CloseReason, Event, Message, Mode, NotAwaited, Outcome, Report, Stage};
use crate::limits::smtp::CLIENT_PIPELINED_RECIPIENTS;
use protocols_base::address::Address;
use std::collections::VecDeque;

/// A message under way.
pub(super) struct Sending {
    message: Message,
    /// By recipient; `None` while undecided.
    outcomes: Vec<Option<Outcome>>,
    /// Replies to come in the envelope phase.
    expected: VecDeque<Expected>,
    next_recipient: usize,
    /// Recipients the host accepted, in order; those without result yet.
    accepted: VecDeque<usize>,
    /// `None` when the content goes by BDAT.
    encoder: Option<DotEncoder>,
    data_requested: bool,
    /// The transaction ends after RCPT.
    is_probe: bool,
    /// QUIT was sent behind this reply to the end of the data: see [`quirk_lmtp_single_reply`].
    single_reply: Option<Reply>,
    /// Replies to the end of the data so far.
    end_replies: usize,
    pub(super) phase: Phase,
}

/// What is awaited.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    /// Replies to RSET, MAIL and RCPT.
    Envelope,
    /// 354.
    DataReply,
    /// Data from the driver.
    Content,
    /// The reply to a chunk that is not the last.
    ChunkReply,
    /// The reply, or in LMTP the replies, to the whole message.
    DataEndReply,
}

#[derive(Debug, Clone, Copy)]
enum Expected {
    Reset,
    Mail,
    Recipient(usize),
}

/// What a transaction is for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    Send,
    SendWithoutReports,
    Probe,
}

impl Sending {
    pub(super) fn stage(&self) -> Stage {
        match (self.phase, self.expected.front()) {
            (Phase::Envelope, Some(Expected::Recipient(_))) => Stage::Recipient,
            (Phase::Envelope, _) => Stage::Mail,
            (Phase::DataReply | Phase::Content | Phase::ChunkReply, _) => Stage::Data,
            (Phase::DataEndReply, _) => Stage::DataEnd,
        }
    }

    /// All results; the undecided ones become `rest`.
    pub(super) fn into_outcomes(self, rest: &Outcome) -> Vec<Outcome> {
        self.outcomes.into_iter().map(|outcome| outcome.unwrap_or_else(|| rest.clone())).collect()
    }

    fn decide(&mut self, recipient: usize, outcome: Outcome) {
        if let Some(slot) = self.outcomes.get_mut(recipient) {
            slot.get_or_insert(outcome);
        }
    }

    /// RFC 5321 section 4.5.3.1.10: the host takes no more recipients in this transaction. Hosts count those named in vain as errors.
    fn put_off_unnamed(&mut self, surplus: &Outcome) {
        for slot in self.outcomes.iter_mut().skip(self.next_recipient) {
            slot.get_or_insert_with(|| surplus.clone());
        }
        self.next_recipient = self.outcomes.len();
    }

    fn decide_rest(&mut self, outcome: &Outcome) {
        for slot in &mut self.outcomes {
            slot.get_or_insert_with(|| outcome.clone());
        }
    }
}

impl Client {
    /// Answers [`Event::Ready`] with a message.
    ///
    /// # Errors
    /// [`NotAwaited`] when the client is not ready for one.
    pub fn send(&mut self, message: Message) -> Result<(), NotAwaited> {
        self.begin(message, Purpose::Send)
    }

    /// As [`Self::send`], for recipients that all have NOTIFY=NEVER. A host without DSN cannot be told that, so it gets
    /// the null sender (RFC 3461 section 5.2.2 (d)).
    ///
    /// # Errors
    /// [`NotAwaited`] when the client is not ready for one.
    pub fn send_without_reports(&mut self, message: Message) -> Result<(), NotAwaited> {
        self.begin(message, Purpose::SendWithoutReports)
    }

    /// Answers [`Event::Ready`] with a probe: MAIL with the null sender, RCPT, and no data. [`Outcome::Delivered`] then
    /// means that the host accepted the recipient.
    ///
    /// # Errors
    /// [`NotAwaited`] when the client is not ready for one.
    pub fn probe(&mut self, recipient: Address) -> Result<(), NotAwaited> {
        let recipients = vec![Recipient::new(recipient)];
        self.begin(Message { mail: Mail::default(), recipients, bytes: 0, now: 0 }, Purpose::Probe)
    }

    fn begin(&mut self, mut message: Message, purpose: Purpose) -> Result<(), NotAwaited> {
        if !matches!(self.mode, Mode::Idle) {
            return Err(NotAwaited);
        }
        self.events.retain(|event| *event != Event::Ready);
        let (by_chunks, is_probe) = (message.mail.body == Body::Binary, purpose == Purpose::Probe);
        // Checked with the real sender, since the null sender waives REQUIRETLS.
        let outcomes = unfit_recipients(&message, &self.extensions);
        if purpose == Purpose::SendWithoutReports && !self.extensions.dsn {
            message.mail.sender = None;
        }
        let mut sending = Box::new(Sending {
            outcomes,
            message,
            expected: VecDeque::new(),
            next_recipient: 0,
            accepted: VecDeque::new(),
            encoder: (!by_chunks).then(DotEncoder::new),
            data_requested: false,
            is_probe,
            single_reply: None,
            end_replies: 0,
            phase: Phase::Envelope,
        });
        if sending.outcomes.iter().all(Option::is_some) {
            self.done(*sending);
            return Ok(());
        }
        if std::mem::take(&mut self.needs_reset) {
            self.command("RSET");
            sending.expected.push_back(Expected::Reset);
        }
        let line = mail_line(&sending.message, &self.extensions);
        self.command(&line);
        sending.expected.push_back(Expected::Mail);
        // Hosts hold back pipelined replies, and a probe must tell a slow RCPT from a slow MAIL.
        if self.extensions.pipelining && !is_probe {
            self.name_recipients(&mut sending);
        }
        self.mode = Mode::Sending(sending);
        Ok(())
    }

    /// Answers [`Event::NeedData`] with the next bytes of the message.
    ///
    /// # Errors
    /// [`NotAwaited`] when no data was asked for.
    pub fn data(&mut self, bytes: &[u8]) -> Result<(), NotAwaited> {
        let sending = content(&mut self.mode)?;
        sending.data_requested = false;
        match &mut sending.encoder {
            Some(encoder) => encoder.encode(bytes, &mut self.output),
            None if bytes.is_empty() => {}
            None => {
                sending.phase = Phase::ChunkReply;
                let line = format!("BDAT {}\r\n", bytes.len());
                self.output.extend_from_slice(line.as_bytes());
                self.output.extend_from_slice(bytes);
            }
        }
        Ok(())
    }

    /// Answers [`Event::NeedData`] with the last bytes, which may be none. They leave in one write with the end of the data.
    ///
    /// # Errors
    /// [`NotAwaited`] when no data was asked for.
    pub fn data_end(&mut self, bytes: &[u8]) -> Result<(), NotAwaited> {
        let sending = content(&mut self.mode)?;
        sending.phase = Phase::DataEndReply;
        match sending.encoder.take() {
            Some(mut encoder) => {
                encoder.encode(bytes, &mut self.output);
                encoder.finish(&mut self.output);
            }
            None => {
                self.output.extend_from_slice(format!("BDAT {} LAST\r\n", bytes.len()).as_bytes());
                self.output.extend_from_slice(bytes);
            }
        }
        Ok(())
    }

    /// Answers [`Event::NeedData`]: the rest of the message cannot be read. The connection is closed without ending the
    /// data, so the host forgets it (RFC 5321 section 4.1.1.4).
    ///
    /// # Errors
    /// [`NotAwaited`] when no data was asked for.
    pub fn data_failed(&mut self) -> Result<(), NotAwaited> {
        content(&mut self.mode)?;
        let enhanced = EnhancedCode::new(4, 3, 0);
        self.fail(Outcome::broken(Stage::Data, enhanced, "The message could not be read"));
        Ok(())
    }

    /// Asks for data, once per call to `data`.
    pub(super) fn need_data(&mut self) -> Option<Event> {
        let sending = content(&mut self.mode).ok()?;
        (!std::mem::replace(&mut sending.data_requested, true)).then_some(Event::NeedData)
    }

    pub(super) fn transaction_reply(&mut self, mut sending: Box<Sending>, reply: Reply) {
        let good = (200..=299).contains(&reply.code());
        match sending.phase {
            Phase::Envelope => return self.envelope_reply(sending, reply, good),
            Phase::DataReply if reply.code() == 354 => sending.phase = Phase::Content,
            Phase::ChunkReply if good => sending.phase = Phase::Content,
            Phase::DataReply | Phase::ChunkReply => {
                self.needs_reset = true;
                sending.decide_rest(&Outcome::from_reply(Stage::Data, reply));
                return self.done(*sending);
            }
            // A reply in the middle of the data: the host gave up, and the data cannot be ended without sending it all.
            Phase::Content => {
                let outcome = Outcome::from_reply(Stage::Data, reply);
                self.mode = Mode::Sending(sending);
                return self.fail(outcome);
            }
            Phase::DataEndReply => return self.data_end_reply(sending, reply, good),
        }
        self.mode = Mode::Sending(sending);
    }

    fn envelope_reply(&mut self, mut sending: Box<Sending>, reply: Reply, good: bool) {
        match sending.expected.pop_front() {
            Some(Expected::Reset) if !good => {
                let outcome = Outcome::from_reply(Stage::Mail, reply);
                self.mode = Mode::Sending(sending);
                return self.fail(outcome);
            }
            Some(Expected::Mail) if !good => {
                sending.decide_rest(&Outcome::from_reply(Stage::Mail, reply));
                sending.next_recipient = sending.outcomes.len();
            }
            Some(Expected::Recipient(index)) if !good => {
                let outcome = Outcome::from_recipient_reply(reply, sending.accepted.is_empty());
                if outcome.is_recipient_surplus() && !sending.accepted.is_empty() {
                    sending.put_off_unnamed(&outcome);
                }
                sending.decide(index, outcome);
            }
            Some(Expected::Recipient(index)) if sending.is_probe => sending.decide(index, Outcome::Delivered(reply)),
            // A host that refused MAIL and took RCPT is confused; the recipient has its result already.
            Some(Expected::Recipient(index)) if sending.outcomes.get(index) == Some(&None) => {
                sending.accepted.push_back(index);
            }
            _ => {}
        }
        if sending.expected.is_empty() {
            self.name_recipients(&mut sending);
        }
        if sending.expected.is_empty() {
            return self.begin_data(sending);
        }
        self.mode = Mode::Sending(sending);
    }

    /// Writes RCPT for the next recipients: some at once with PIPELINING, else one.
    fn name_recipients(&mut self, sending: &mut Sending) {
        let count = if self.extensions.pipelining { CLIENT_PIPELINED_RECIPIENTS } else { 1 };
        let mut named = 0;
        while named < count && sending.next_recipient < sending.outcomes.len() {
            let index = sending.next_recipient;
            sending.next_recipient += 1;
            if let (Some(None), Some(recipient)) = (sending.outcomes.get(index), sending.message.recipients.get(index))
            {
                let notify = notify_of(recipient, &sending.message.mail, &self.extensions);
                let line = recipient_line(recipient, notify, &self.extensions);
                self.command(&line);
                sending.expected.push_back(Expected::Recipient(index));
                named += 1;
            }
        }
    }

    fn begin_data(&mut self, mut sending: Box<Sending>) {
        if sending.accepted.is_empty() {
            self.needs_reset = true;
            return self.done(*sending);
        }
        if sending.encoder.is_some() {
            self.command("DATA");
            sending.phase = Phase::DataReply;
        } else {
            sending.phase = Phase::Content;
        }
        self.mode = Mode::Sending(sending);
    }

    fn data_end_reply(&mut self, mut sending: Box<Sending>, reply: Reply, good: bool) {
        if let Some(single) = sending.single_reply.clone().filter(|_| reply.code() == 221) {
            // The host has answered QUIT, so no further result comes.
            let outcome = match sending.end_replies {
                1 => Outcome::from_reply(Stage::DataEnd, single),
                _ => {
                    Outcome::broken(Stage::DataEnd, EnhancedCode::new(4, 5, 0), "The remote server returned no result")
                }
            };
            self.events.push_back(Event::Done(sending.into_outcomes(&outcome)));
            return self.events.push_back(Event::Close(CloseReason::Quit));
        }
        sending.end_replies += 1;
        if self.config.lmtp && sending.end_replies == 1 && sending.accepted.len() > 1 && quirk_lmtp_single_reply(&reply)
        {
            self.command("QUIT");
            sending.single_reply = Some(reply.clone());
        }
        let outcome = if good { Outcome::Delivered(reply) } else { Outcome::from_reply(Stage::DataEnd, reply) };
        if self.config.lmtp {
            // RFC 2033 section 4.2: one reply per accepted recipient, in the order of RCPT.
            if let Some(index) = sending.accepted.pop_front() {
                sending.decide(index, outcome);
            }
            if !sending.accepted.is_empty() {
                self.mode = Mode::Sending(sending);
                return;
            }
        } else {
            sending.decide_rest(&outcome);
        }
        self.done(*sending);
    }

    fn done(&mut self, sending: Sending) {
        let report = Report {
            stage: Stage::DataEnd,
            reply: Reply::try_later("The remote server returned no result"),
            from_remote: false,
        };
        let has_quit = sending.single_reply.is_some();
        self.events.push_back(Event::Done(sending.into_outcomes(&Outcome::TryLater(report))));
        if has_quit {
            self.mode = Mode::Quit;
        } else {
            self.become_ready();
        }
    }
}

/// Whether this first reply to the end of the data may be the only one for all recipients. Mailman 3 refuses a message
/// with defects that way (501), and its aiosmtpd one with a long line (500) or of too many bytes (552). The reply to QUIT
/// then shows that no other follows, which waiting would show only after ten minutes.
fn quirk_lmtp_single_reply(reply: &Reply) -> bool {
    reply.enhanced().is_none() && matches!(reply.code(), 500 | 501 | 552)
}

/// The message whose content is awaited.
fn content(mode: &mut Mode) -> Result<&mut Sending, NotAwaited> {
    match mode {
        Mode::Sending(sending) if sending.phase == Phase::Content => Ok(sending),
        _ => Err(NotAwaited),
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Config, TlsPolicy};
    use super::*;

    /// Everything that the client does after these bytes.
    fn hear(client: &mut Client, bytes: &str) -> Vec<Event> {
        client.handle_input(bytes.as_bytes());
        std::iter::from_fn(|| client.poll()).collect()
    }

    fn ready() -> Client {
        let (hostname, tls) = ("node.example".to_owned(), TlsPolicy::Never);
        let mut client = Client::new(Config { hostname, lmtp: true, tls, peer_is_loopback: true, credentials: None });
        hear(&mut client, "220 x\r\n250-x\r\n250 PIPELINING\r\n");
        client
    }

    fn address() -> Address {
        Address::parse("list@example.org").unwrap()
    }

    #[test]
    fn a_probe_ends_after_rcpt() {
        let mut client = ready();
        client.probe(address()).unwrap();
        let [mail, rcpt] = ["MAIL FROM:<>\r\n", "RCPT TO:<list@example.org>\r\n"].map(|line| Event::Write(line.into()));
        let accepted = Event::Done(vec![Outcome::Delivered(Reply::plain(250, "Ok"))]);
        assert_eq!(hear(&mut client, "250 x\r\n250 Ok\r\n"), [mail, rcpt, accepted, Event::Ready]);
    }

    #[test]
    fn the_null_sender_of_a_message_without_reports_does_not_waive_requiretls() {
        let sent = |requires_tls| {
            let (mut client, recipients) = (ready(), vec![Recipient::new(address())]);
            let mail = Mail { sender: Some(address()), requires_tls, ..Mail::default() };
            client.send_without_reports(Message { mail, recipients, bytes: 3, now: 0 }).unwrap();
            client.poll().unwrap()
        };
        assert_eq!(sent(false), Event::Write(b"MAIL FROM:<>\r\nRCPT TO:<list@example.org>\r\n".to_vec()));
        let enhanced = EnhancedCode::new(5, 7, 30);
        let refused = Outcome::unfit(Stage::Mail, 550, enhanced, "REQUIRETLS support required");
        assert_eq!(sent(true), Event::Done(vec![refused]));
    }

    #[test]
    fn a_single_lmtp_refusal_counts_for_all_only_if_no_other_reply_follows() {
        let refused = Outcome::from_reply(Stage::DataEnd, Reply::plain(501, "Message has defects"));
        let delivered = Outcome::Delivered(Reply::plain(250, "Ok"));
        for (rest, second) in [("221 Bye\r\n", refused.clone()), ("250 Ok\r\n221 Bye\r\n", delivered)] {
            let (mut client, recipients) = (ready(), vec![Recipient::new(address()); 2]);
            client.send(Message { mail: Mail::default(), recipients, bytes: 3, now: 0 }).unwrap();
            hear(&mut client, "250 x\r\n250 x\r\n250 x\r\n354 x\r\n");
            client.data_end(b"x\r\n").unwrap();
            let written = hear(&mut client, "501 Message has defects\r\n");
            assert_eq!(written.last(), Some(&Event::Write(b"QUIT\r\n".to_vec())));
            let done = Event::Done(vec![refused.clone(), second]);
            assert_eq!(hear(&mut client, rest), [done, Event::Close(CloseReason::Quit)]);
        }
    }
}

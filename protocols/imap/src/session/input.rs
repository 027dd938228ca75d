//! The input side of a session: what the next bytes mean in each phase. Ends in a command to run, a line for an
//! exchange, or a step of an APPEND.

use bytes::BytesMut;
use zeroize::Zeroizing;

use super::{Phase, Session};
use crate::command::append::{self, Append};
use crate::command::replace::Replacing;
use crate::command::step::Finish;
use crate::command::{self, idle, metadata};
use crate::limits::imap::{COMMAND_BYTES_MAX, CONTINUATION_BYTES_MAX};
use crate::output::Output;
use crate::parser::append::{AppendHead, AppendPiece, Replaced, append_head};
use crate::parser::command::{command as parse_command, split_tag};
use crate::parser::framing::{Frame, LiteralHead};
use crate::store::Limit;
use protocols_base::http_request;

impl Session {
    /// Whether something was done.
    pub(super) fn take_input(&mut self, input: &mut BytesMut) -> bool {
        match &mut self.phase {
            Phase::Line => self.take_command(input),
            Phase::Idle { .. } | Phase::Sasl { clients_turn: true, .. } => self.take_continuation(input),
            Phase::Append(_) => self.take_append(input),
            Phase::StartTls | Phase::Closing | Phase::Over => {
                input.clear();
                false
            }
            Phase::Command { .. } | Phase::Sasl { .. } | Phase::SwitchCompression => false,
        }
    }

    fn take_command(&mut self, input: &mut BytesMut) -> bool {
        match self.framer.take(input, COMMAND_BYTES_MAX) {
            Frame::More => return false,
            Frame::Command => {
                let line = Zeroizing::new(self.framer.take_command());
                if !self.turn_away_http(&line) {
                    self.run_line(&line);
                }
            }
            Frame::Literal(head) => self.literal(head),
            Frame::TooLong { lost } => {
                let kept = Zeroizing::new(self.framer.command().to_vec());
                if !self.turn_away_http(&kept) {
                    self.refuse_command(Finish::command_too_long(), lost);
                }
            }
            Frame::Endless => self.refuse_command(Finish::command_too_long(), true),
        }
        true
    }

    /// Ends the session of a client that speaks HTTP: a browser that was led here posts lines of an attacker's choice
    /// behind its request (the ALPACA attack, USENIX Security 2021). A session that has logged in is no browser's.
    fn turn_away_http(&mut self, line: &[u8]) -> bool {
        let is_http = !self.core.authenticated && http_request::is_http_request(line);
        if is_http {
            self.framer.clear();
            self.spoke_http = true;
            self.say_goodbye("BYE This is not an HTTP server");
        }
        is_http
    }

    fn run_line(&mut self, line: &[u8]) {
        match append_head(line, self.core.utf8(), false) {
            Ok(AppendHead::Append { tag, mailbox, pieces, replaced, .. }) => {
                self.begin_append(tag, mailbox, (pieces, replaced), None);
            }
            Ok(AppendHead::No) => self.run_command(line),
            Err(error) => {
                let tag = split_tag(line).map_or("*", |(tag, _)| tag).to_owned();
                self.phase = Phase::Command { tag };
                self.finish(Finish::unparsed(error));
            }
        }
    }

    fn begin_append(
        &mut self,
        tag: String,
        mailbox: String,
        (pieces, replaced): (Vec<AppendPiece>, Option<Replaced>),
        literal: Option<LiteralHead>,
    ) {
        let replacing = replaced.map(|replaced| Replacing::new(&self.core, replaced));
        let (append, next) = Append::begin(&self.core, tag, mailbox, (pieces, replacing), literal);
        self.phase = Phase::Append(Box::new(append));
        self.append(next);
    }

    fn run_command(&mut self, line: &[u8]) {
        self.commands += 1;
        let (tag, parsed) = match split_tag(line) {
            Ok((tag, mut cursor)) => (tag.to_owned(), parse_command(&mut cursor, self.core.utf8())),
            Err(error) => (String::from("*"), Err(error)),
        };
        self.phase = Phase::Command { tag: tag.clone() };
        let step = match parsed {
            Ok(command) => command::start(&mut self.core, &tag, command),
            Err(error) => Finish::unparsed(error).into(),
        };
        self.step(step);
    }

    /// A literal of the command being read.
    fn literal(&mut self, head: LiteralHead) {
        let before = self.framer.command().get(..head.start).unwrap_or_default();
        match append_head(before, self.core.utf8(), true) {
            Ok(AppendHead::No) if self.core.authenticated && metadata::is_long_value(before, head.size_bytes) => {
                self.refuse_literal(metadata::value_too_long(), head);
            }
            Ok(AppendHead::No) => self.argument_literal(head),
            Ok(AppendHead::Append { tag, mailbox, pieces, replaced, .. }) => {
                self.framer.clear();
                self.begin_append(tag, mailbox, (pieces, replaced), Some(head));
            }
            Err(error) => self.refuse_literal(Finish::unparsed(error), head),
        }
    }

    /// Fails the command, after discarding what the client sends without waiting.
    fn refuse_literal(&mut self, failure: Finish, head: LiteralHead) {
        let tag = self.tag_so_far();
        self.framer.clear();
        let (append, next) = Append::refuse(tag, failure, head);
        self.phase = Phase::Append(Box::new(append));
        self.append(next);
    }

    /// An argument as a literal is kept with its command, within the command's bound.
    fn argument_literal(&mut self, head: LiteralHead) {
        let room = COMMAND_BYTES_MAX.saturating_sub(self.framer.command().len());
        match usize::try_from(head.size_bytes) {
            Ok(size) if size <= room => {
                self.framer.accept_literal(size);
                if head.synchronising {
                    self.core.write("+ OK\r\n");
                }
            }
            // RFC 7888 section 4: a synchronising literal that is refused never comes; another cannot be stopped.
            _ => self.refuse_command(Finish::command_too_long(), !head.synchronising),
        }
    }

    /// Answers a command that was not read whole.
    fn refuse_command(&mut self, finish: Finish, lost: bool) {
        self.phase = Phase::Command { tag: self.tag_so_far() };
        self.framer.clear();
        if lost {
            self.lose(finish);
        } else {
            self.finish(finish);
        }
    }

    fn tag_so_far(&self) -> String {
        split_tag(self.framer.command()).map_or_else(|_| String::from("*"), |(tag, _)| tag.to_owned())
    }

    fn take_continuation(&mut self, input: &mut BytesMut) -> bool {
        let line = match self.framer.take(input, CONTINUATION_BYTES_MAX) {
            Frame::More => return false,
            Frame::Command | Frame::Literal(_) => Zeroizing::new(self.framer.take_command()),
            Frame::TooLong { .. } => {
                self.framer.clear();
                Zeroizing::new(b"too long".to_vec())
            }
            Frame::Endless => {
                let limit = Limit::new(CONTINUATION_BYTES_MAX, "bytes in a continuation line");
                self.refuse_command(Finish::bad("").with_text(limit), true);
                return true;
            }
        };
        match &mut self.phase {
            Phase::Idle { tag } => {
                let tag = std::mem::take(tag);
                self.queue.push_back(Output::IdleStop);
                self.phase = Phase::Command { tag };
                self.finish(idle::ended(&line));
            }
            Phase::Sasl { exchange, .. } => {
                let turn = exchange.line(&mut self.core, &line);
                self.turn(turn);
            }
            _ => {}
        }
        true
    }

    fn take_append(&mut self, input: &mut BytesMut) -> bool {
        let Phase::Append(append) = &mut self.phase else { return false };
        let next = if append.is_ready() {
            append.advance(&self.core)
        } else if append.in_literal() {
            if input.is_empty() && !append.literal_is_over() {
                return false;
            }
            append.take(input)
        } else if append.in_line() {
            match self.framer.take(input, COMMAND_BYTES_MAX) {
                Frame::More => return false,
                Frame::Command => append.line(&self.core, &self.framer.take_command(), None),
                Frame::Literal(head) => {
                    let before = self.framer.command().get(..head.start).unwrap_or_default();
                    let room = COMMAND_BYTES_MAX.saturating_sub(self.framer.command().len());
                    let size = usize::try_from(head.size_bytes).unwrap_or(usize::MAX);
                    if size <= room && append.awaits_argument(before) {
                        self.framer.accept_literal(size);
                        if head.synchronising { append::Next::Continue } else { append::Next::Wait }
                    } else {
                        let line = self.framer.take_command();
                        append.line(&self.core, line.get(..head.start).unwrap_or_default(), Some(head))
                    }
                }
                frame @ (Frame::TooLong { .. } | Frame::Endless) => {
                    self.framer.clear();
                    let lost = frame != Frame::TooLong { lost: false };
                    let failure = Finish::command_too_long();
                    if lost { append::Next::Lost(failure) } else { append::Next::Abort(failure) }
                }
            }
        } else {
            return false;
        };
        self.append(next);
        true
    }

    pub(super) fn append(&mut self, next: append::Next) {
        match next {
            append::Next::Wait => {}
            append::Next::Continue => self.core.write("+ OK\r\n"),
            append::Next::Call(request) => self.queue.push_back(Output::Call(request)),
            append::Next::Chunk(chunk) => self.queue.push_back(Output::AppendChunk(chunk)),
            append::Next::MessageEnd => self.queue.push_back(Output::AppendEnd),
            append::Next::Finish(finish) => {
                self.leave_append();
                self.finish(finish);
            }
            append::Next::Abort(finish) => {
                self.leave_append();
                self.finish(finish);
            }
            append::Next::Lost(finish) => {
                self.leave_append();
                self.lose(finish);
            }
        }
    }

    /// Aborts what the store holds, if it holds anything.
    pub(super) fn leave_append(&mut self) {
        if let Phase::Append(append) = &mut self.phase {
            if append.is_begun() {
                self.queue.push_back(Output::AppendAbort);
            }
            self.phase = Phase::Command { tag: std::mem::take(&mut append.tag) };
        }
    }
}

//! APPEND (RFC 9051 section 6.3.12), MULTIAPPEND (RFC 3502), CATENATE (RFC 4469) and REPLACE (RFC 8508): messages stream through to
//! the driver, all or none are kept. Also the way over literals that nobody wants.

use std::collections::VecDeque;

use bytes::{Bytes, BytesMut};

use super::replace::Replacing;
use super::step::{Finish, News};
use crate::core::Core;
use crate::encode;
use crate::limits::imap::{APPEND_CHUNK_BYTES_MAX, APPEND_DRAIN_BYTES_MAX, APPEND_MESSAGES_MAX, APPEND_URLS_MAX};
use crate::parser::append::{AppendMessage, AppendPiece, AppendStart, AppendTail, append_line};
use crate::parser::cursor::ParseError;
use crate::parser::framing::LiteralHead;
use crate::parser::url::message_url;
use crate::store::{Limit, PartFolder, PartSource, Reply, Request, StoreError};

/// An APPEND in progress.
pub(crate) struct Append {
    pub tag: String,
    mailbox: String,
    messages: usize,
    urls: usize,
    /// Of the message under way, without the literal that is being read.
    bytes: u64,
    /// The message under way comes in parts.
    in_parts: bool,
    /// What the latest line says and is not done yet.
    pieces: VecDeque<AppendPiece>,
    /// The literal behind them; `None`: the command ends there.
    literal: Option<LiteralHead>,
    /// What follows once the message is stored.
    replacing: Option<Replacing>,
    /// The store holds messages that have to be committed or aborted.
    begun: bool,
    /// Why the command will fail once the client has sent all of it.
    failure: Option<Finish>,
    state: State,
}

enum State {
    /// There are pieces to be done.
    Ready,
    /// The store has been asked whether it takes a message.
    Starting,
    /// The store copies what this URL names.
    Copying(String),
    /// Bytes of a literal follow, for the store or, after a failure, for nobody.
    Literal { left: u64 },
    /// The rest of the line, up to the next literal or the end.
    Line,
    /// The store has been asked to commit.
    Committing,
    /// The message is stored, and the one that it replaces is being removed.
    Replacing,
}

/// What the session is to do for an APPEND.
pub(crate) enum Next {
    Call(Request),
    Chunk(Bytes),
    MessageEnd,
    /// Abort at the store, if it holds something, and finish.
    Abort(Finish),
    Finish(Finish),
    /// The client cannot be followed any more: finish and close.
    Lost(Finish),
    /// Send a continuation request.
    Continue,
    /// Nothing yet.
    Wait,
}

impl Append {
    /// An APPEND to `mailbox` has come as far as its first literal, or to its end when it has none.
    pub fn begin(
        core: &Core,
        tag: String,
        mailbox: String,
        (pieces, replacing): (Vec<AppendPiece>, Option<Result<Replacing, Finish>>),
        literal: Option<LiteralHead>,
    ) -> (Self, Next) {
        let mut append = Self::new(tag, mailbox, literal);
        let failure = match replacing {
            _ if !core.authenticated => Some(Finish::bad("Please log in first")),
            Some(Err(failure)) => Some(failure),
            Some(Ok(replacing)) => {
                append.replacing = Some(replacing);
                None
            }
            None => None,
        };
        append.pieces = pieces.into();
        let next = match failure {
            Some(failure) => append.fail(failure),
            None => append.advance(core),
        };
        (append, next)
    }

    /// A literal has come whose command is wrong already.
    pub fn refuse(tag: String, failure: Finish, head: LiteralHead) -> (Self, Next) {
        let mut append = Self::new(tag, String::new(), Some(head));
        let next = append.fail(failure);
        (append, next)
    }

    fn new(tag: String, mailbox: String, literal: Option<LiteralHead>) -> Self {
        Self {
            tag,
            mailbox,
            messages: 0,
            urls: 0,
            bytes: 0,
            in_parts: false,
            pieces: VecDeque::new(),
            literal,
            replacing: None,
            begun: false,
            failure: None,
            state: State::Ready,
        }
    }

    /// Whether [`Append::advance`] has something to do.
    pub fn is_ready(&self) -> bool {
        matches!(self.state, State::Ready)
    }

    /// Whether [`Append::take`] wants bytes of a literal.
    pub fn in_literal(&self) -> bool {
        matches!(self.state, State::Literal { .. })
    }

    /// Whether the rest of the line is to be read.
    pub fn in_line(&self) -> bool {
        matches!(self.state, State::Line)
    }

    /// Whether the driver has to be told to forget messages.
    pub fn is_begun(&self) -> bool {
        self.begun
    }

    /// Does the next piece, or what follows the last one.
    pub fn advance(&mut self, core: &Core) -> Next {
        match self.pieces.pop_front() {
            Some(AppendPiece::Message(message)) => self.start(core, message),
            Some(AppendPiece::Url(url)) => self.copy(core, url),
            Some(AppendPiece::End) if self.bytes == 0 => self.fail(empty_message()),
            Some(AppendPiece::End) => {
                self.in_parts = false;
                Next::MessageEnd
            }
            None => match self.literal.take() {
                Some(head) => self.content(core, head),
                None => {
                    (self.state, self.begun) = (State::Committing, false);
                    Next::Call(Request::AppendCommit { mailbox: self.mailbox.clone() })
                }
            },
        }
    }

    fn start(&mut self, core: &Core, message: AppendMessage) -> Next {
        (self.messages, self.bytes, self.in_parts) = (self.messages + 1, 0, message.catenate);
        // The size of a message in parts is not known yet.
        let size_bytes = self.literal.filter(|_| !message.catenate).map_or(0, |head| head.size_bytes);
        let refusal = match size_bytes {
            _ if self.messages > 1 && self.replacing.is_some() => Some(Finish::bad("REPLACE accepts only one message")),
            _ if size_bytes > core.config.append_bytes_max => Some(too_big(core)),
            _ if self.messages > APPEND_MESSAGES_MAX => {
                Some(Finish::exceeded(Limit::new(APPEND_MESSAGES_MAX, "messages in one APPEND")))
            }
            0 if !message.catenate => Some(empty_message()),
            _ => None,
        };
        if let Some(failure) = refusal {
            return self.fail(failure);
        }
        self.state = State::Starting;
        Next::Call(Request::AppendStart {
            mailbox: self.mailbox.clone(),
            flags: message.flags,
            internaldate: message.internaldate,
            size_bytes,
            replaces: self.replacing.as_ref().map(Replacing::message),
        })
    }

    /// RFC 4469 section 3: the octets that a URL names are the next part.
    fn copy(&mut self, core: &Core, url: String) -> Next {
        self.urls += 1;
        if self.urls > APPEND_URLS_MAX {
            return self.fail(Finish::exceeded(Limit::new(APPEND_URLS_MAX, "URLs in a command")));
        }
        let selected = core.selected.as_ref().map(|snapshot| snapshot.folder);
        let named = message_url(&url).and_then(|named| {
            let folder = match named.mailbox {
                Some(name) => PartFolder::Named { name, uidvalidity: named.uidvalidity },
                None => PartFolder::Id(selected?),
            };
            let bytes_max = core.config.append_bytes_max.saturating_sub(self.bytes);
            let (uid, section, partial) = (named.uid, named.section, named.partial);
            Some(Request::AppendPart(Box::new(PartSource { folder, uid, section, partial, bytes_max })))
        });
        match named {
            Some(request) => {
                self.state = State::Copying(url);
                Next::Call(request)
            }
            None => self.fail(bad_url(&url)),
        }
    }

    /// A literal that is a message or a part of one.
    fn content(&mut self, core: &Core, head: LiteralHead) -> Next {
        if self.bytes.saturating_add(head.size_bytes) > core.config.append_bytes_max {
            self.literal = Some(head);
            return self.fail(too_big(core));
        }
        self.bytes += head.size_bytes;
        self.state = State::Literal { left: head.size_bytes };
        if head.synchronising { Next::Continue } else { Next::Wait }
    }

    /// The command will fail. A client that waits for a continuation request is refused at once; from another the literal is
    /// taken and thrown away.
    fn fail(&mut self, failure: Finish) -> Next {
        self.pieces.clear();
        let failure = self.failure.get_or_insert(failure).clone();
        match self.literal.take() {
            Some(head) if !head.synchronising && head.size_bytes > APPEND_DRAIN_BYTES_MAX => Next::Lost(failure),
            Some(head) if !head.synchronising => {
                self.state = State::Literal { left: head.size_bytes };
                Next::Wait
            }
            _ => Next::Abort(failure),
        }
    }

    /// The store has answered.
    pub fn reply(&mut self, core: &mut Core, reply: Result<Reply, StoreError>) -> Next {
        match (std::mem::replace(&mut self.state, State::Ready), reply) {
            (State::Starting, Ok(_)) => {
                self.begun = true;
                self.advance(core)
            }
            (State::Starting | State::Copying(_), Err(StoreError::TooBig)) => self.fail(too_big(core)),
            (State::Starting, Err(error)) => self.fail(Finish::refused_target(error)),
            (State::Copying(_), Ok(Reply::PartAppended { size_bytes })) => {
                self.bytes += size_bytes;
                self.advance(core)
            }
            (State::Copying(url), Err(StoreError::NonExistent | StoreError::Gone | StoreError::Cannot)) => {
                self.fail(bad_url(&url))
            }
            (State::Copying(_), Err(error)) => self.fail(Finish::refused(error)),
            (State::Replacing, reply) => {
                self.state = State::Replacing;
                match &mut self.replacing {
                    Some(replacing) => replacing.reply(reply),
                    None => Next::Finish(Finish::internal()),
                }
            }
            (_, Ok(Reply::Appended { uidvalidity, uids })) => {
                // RFC 4315 section 3.
                let mut set = Vec::new();
                encode::ranges(&mut set, &uids.iter().copied().collect());
                core.note_own(uidvalidity, &uids);
                let code = format!("[APPENDUID {uidvalidity} {}]", String::from_utf8_lossy(&set));
                if let Some(replacing) = &mut self.replacing {
                    // RFC 8508 section 4.3: ahead of EXPUNGE.
                    core.line(&format!("OK {code} Replacement message ready"));
                    self.state = State::Replacing;
                    return Next::Call(replacing.begin());
                }
                // The target may be the selected mailbox.
                let news = if core.selected.is_some() { News::Ask } else { News::Hold };
                Next::Finish(Finish::ok("APPEND completed").with_code(code).news(news))
            }
            (_, Ok(_)) => Next::Finish(Finish::internal()),
            (_, Err(error)) => Next::Finish(Finish::refused_target(error)),
        }
    }

    /// Takes bytes of the literal.
    pub fn take(&mut self, input: &mut BytesMut) -> Next {
        let State::Literal { left } = &mut self.state else { return Next::Wait };
        if *left == 0 {
            self.state = State::Line;
            return if self.failure.is_none() && !self.in_parts { Next::MessageEnd } else { Next::Wait };
        }
        let count = input.len().min(APPEND_CHUNK_BYTES_MAX).min(usize::try_from(*left).unwrap_or(usize::MAX));
        *left -= count as u64;
        let chunk = input.split_to(count);
        if self.failure.is_some() || chunk.is_empty() { Next::Wait } else { Next::Chunk(chunk.freeze()) }
    }

    /// Whether there is something to do without more input.
    pub fn literal_is_over(&self) -> bool {
        matches!(self.state, State::Literal { left: 0 })
    }

    /// Whether a literal behind this line is an argument, so that the line goes on behind it.
    pub fn awaits_argument(&self, line: &[u8]) -> bool {
        let is_argument = |(_, tail)| tail == AppendTail::Argument;
        self.failure.is_none() && append_line(line, self.line_start(), true).is_ok_and(is_argument)
    }

    fn line_start(&self) -> AppendStart {
        if self.in_parts { AppendStart::Part } else { AppendStart::Message }
    }

    /// The line behind a content has come to its end, or up to another literal.
    pub fn line(&mut self, core: &Core, line: &[u8], literal: Option<LiteralHead>) -> Next {
        self.literal = literal;
        if let Some(failure) = self.failure.take() {
            return self.fail(failure);
        }
        match append_line(line, self.line_start(), literal.is_some()) {
            Ok((_, AppendTail::Argument)) => self.fail(Finish::command_too_long()),
            Ok((pieces, _)) => {
                (self.pieces, self.state) = (pieces.into(), State::Ready);
                self.advance(core)
            }
            Err(error @ (ParseError::Syntax(_) | ParseError::Exceeded(_) | ParseError::Unstorable(_))) => {
                self.fail(Finish::unparsed(error))
            }
            Err(_) => self.fail(Finish::bad("Invalid APPEND arguments")),
        }
    }
}

fn too_big(core: &Core) -> Finish {
    Finish::refused(StoreError::TooBig).with_text(Limit::new(core.config.append_bytes_max, "bytes in a message"))
}

/// RFC 3502 section 6.3.11: a message of no octets cancels the command.
fn empty_message() -> Finish {
    Finish::no("", "Cannot append an empty message")
}

/// RFC 4469 section 4.1. What cannot stand in a response code is left out of the URL.
fn bad_url(url: &str) -> Finish {
    let url: String = url.chars().filter(|character| character.is_ascii_graphic() && *character != ']').collect();
    Finish::no("", "Cannot read a part of the message").with_code(format!("[BADURL {url}]"))
}

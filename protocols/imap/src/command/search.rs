//! SEARCH (RFC 9051 section 6.4.4, RFC 4731, RFC 5182, RFC 9394), and SORT and THREAD (RFC 5256, RFC 5267), which put in order what
//! such a search finds.

use std::sync::Arc;

use super::results::{Piece, Response};
use super::scan::{Scan, Scanned};
use super::step::{Finish, News, Running, Step};
use super::updates::{self, Update};
use crate::core::Core;
use crate::order::{Order, OrderPlan, Ordered, ThreadPart};
use crate::parser::command::Addressing;
use crate::parser::search::{Charset, SearchArguments, SearchReturn};
use crate::search::compile;
use crate::snapshot::Snapshot;
use crate::store::{Reply, Request, StoreError, Uid};
use crate::types::UidSet;

/// `order`: how SORT and THREAD want the messages.
pub(super) fn start(
    core: &mut Core,
    tag: &str,
    arguments: SearchArguments,
    addressing: Addressing,
    order: Option<Order>,
) -> Step {
    if arguments.charset.is_some() && core.features.utf8 && order.is_none() {
        return charset_not_allowed().into();
    }
    let saves = arguments.returning.is_some_and(|returning| returning.save);
    let follows = arguments.returning.is_some_and(|returning| returning.update);
    let Some(snapshot) = &mut core.selected else { return Finish::internal().into() };
    if arguments.charset == Some(Charset::Unknown) {
        // RFC 5182 section 2.1: a failed search leaves nothing saved.
        if saves {
            snapshot.saved = UidSet::new();
        }
        return bad_charset().news(news(addressing)).into();
    }
    if follows && snapshot.contexts.has(tag) {
        return updates::tag_reused().into();
    }
    let program = compile(&arguments.key, snapshot);
    let update = follows.then(|| Update::new(arguments.key, arguments.update_items, order.as_ref(), snapshot));
    let left = snapshot.all();
    if program.asks_modseq {
        // RFC 7162 section 3.1: the MODSEQ key enables CONDSTORE.
        core.enable_condstore();
    }
    let returning = match arguments.returning {
        // RFC 9051 section 6.4.4: IMAP4rev2 always answers with ESEARCH.
        None if core.features.rev2 && order.is_none() => Some(SearchReturn { all: true, ..SearchReturn::default() }),
        returning => returning,
    };
    let asks_modseq = program.asks_modseq;
    let searching = Searching {
        scan: Scan::new(Arc::new(program), left),
        asks_modseq,
        update,
        tag: tag.to_owned(),
        returning,
        addressing,
        done: match &order {
            None => "SEARCH completed",
            Some(Order::Sort(_)) => "SORT completed",
            Some(Order::Thread(_)) => "THREAD completed",
        },
        order,
        found: Vec::new(),
    };
    Box::new(searching).resume(core)
}

/// RFC 6855 section 3. SORT and THREAD have no form without a charset.
pub(super) fn charset_not_allowed() -> Finish {
    Finish::bad("CHARSET is not allowed with UTF8=ACCEPT")
}

pub(super) fn bad_charset() -> Finish {
    Finish::no("[BADCHARSET (US-ASCII UTF-8)]", "Unknown charset")
}

/// A SEARCH in progress.
struct Searching {
    scan: Scan,
    asks_modseq: bool,
    /// What is kept of it for a client that follows the result.
    update: Option<Update>,
    tag: String,
    returning: Option<SearchReturn>,
    addressing: Addressing,
    /// How the messages are to be put in order, until they are.
    order: Option<Order>,
    /// What the tagged response says.
    done: &'static str,
    found: Vec<Uid>,
}

impl Searching {
    fn put_in_order(mut self: Box<Self>, core: &mut Core, found: Vec<Uid>) -> Step {
        let Some(snapshot) = &core.selected else { return Finish::internal().into() };
        match self.order.take() {
            Some(order) => {
                let plan = OrderPlan { folder: snapshot.folder, uids: found, order };
                Step::Call(Request::Order(Arc::new(plan)), self)
            }
            None => {
                self.found = found;
                self.answer(core, "SEARCH")
            }
        }
    }

    /// RFC 5530 section 3: where EXPUNGE responses have to wait, the code asks the client to send NOOP.
    fn finish(&self, snapshot: &Snapshot) -> Finish {
        let finish = Finish::ok(self.done).news(news(self.addressing));
        if snapshot.has_expunged && finish.news == News::Hold { finish.with_code("[EXPUNGEISSUED]") } else { finish }
    }

    /// Answers with the messages as they are in `found`; `label` is the name of the response without RETURN.
    fn answer(mut self: Box<Self>, core: &mut Core, label: &str) -> Step {
        if let Some(update) = self.update.take() {
            updates::begin(core, update, &self.tag, self.addressing, &self.found);
        }
        let Some(snapshot) = &mut core.selected else { return Finish::internal().into() };
        let told = told(&self.found, self.returning.unwrap_or_default());
        let modseq = self.asks_modseq.then(|| greatest_modseq(snapshot, &told));
        if self.returning.is_some_and(|returning| returning.save) {
            snapshot.saved = told;
        }
        let numbers: Vec<u32> = self.found.iter().filter_map(|uid| number(snapshot, *uid, self.addressing)).collect();
        let finish = self.finish(snapshot);
        let pieces = match self.returning {
            None => {
                let mut pieces = vec![Piece::Text(format!("* {label}")), Piece::Numbers(numbers)];
                // RFC 7162 section 3.1.5.
                pieces.extend(
                    modseq.filter(|modseq| *modseq > 0).map(|modseq| Piece::Text(format!(" (MODSEQ {modseq})"))),
                );
                pieces
            }
            Some(returning) => {
                let correlator = format!("TAG \"{}\"", self.tag);
                extended(&correlator, returning, self.addressing, numbers, modseq)
            }
        };
        // RFC 5182 section 2.1: when only SAVE was asked for there is nothing to say.
        if pieces.is_empty() { finish.into() } else { Response::write(pieces, core, finish) }
    }

    /// RFC 5256 section 4. The reply names only messages that the client knows.
    fn answer_threads(self: Box<Self>, core: &mut Core, mut parts: Vec<ThreadPart>) -> Step {
        let Some(snapshot) = &core.selected else { return Finish::internal().into() };
        for part in &mut parts {
            if let ThreadPart::Message(uid) = part {
                *uid = number(snapshot, *uid, self.addressing).unwrap_or(*uid);
            }
        }
        let label = if parts.is_empty() { "* THREAD" } else { "* THREAD " };
        let finish = self.finish(snapshot);
        Response::write(vec![Piece::Text(label.into()), Piece::Threads(parts)], core, finish)
    }
}

/// How the client names a message.
fn number(snapshot: &Snapshot, uid: Uid, addressing: Addressing) -> Option<u32> {
    match addressing {
        Addressing::Uid => Some(uid),
        Addressing::Sequence => u32::try_from(snapshot.position(uid)? + 1).ok(),
    }
}

/// RFC 9051 section 7.5.1: sequence numbers must not move during SEARCH, but may during UID SEARCH. The same holds for SORT and THREAD.
fn news(addressing: Addressing) -> News {
    if addressing == Addressing::Uid { News::IfAny } else { News::Hold }
}

/// The messages a response is about: with MIN, MAX and PARTIAL alone, those they name; else all. It is these that SAVE keeps
/// (RFC 5182 section 2.4, RFC 9394 section 3.2) and whose greatest MODSEQ the reply has (RFC 4731 section 3.2).
pub(super) fn told(found: &[Uid], returning: SearchReturn) -> UidSet {
    let names_some = returning.min || returning.max || returning.partial.is_some();
    if !names_some || returning.all || returning.count {
        return found.iter().copied().collect();
    }
    let least = found.first().filter(|_| returning.min);
    let greatest = found.last().filter(|_| returning.max);
    let part = returning.partial.and_then(|partial| found.get(partial.places(found.len()))).unwrap_or_default();
    least.into_iter().chain(greatest).chain(part).copied().collect()
}

/// RFC 7162 section 3.1.5.
pub(super) fn greatest_modseq(snapshot: &Snapshot, uids: &UidSet) -> u64 {
    let states = uids.iter().filter_map(|uid| snapshot.messages().get(snapshot.position(uid)?));
    states.map(|state| state.modseq).max().unwrap_or(0)
}

/// An ESEARCH response; empty when there is nothing to say.
///
/// ```text
/// esearch-response = "ESEARCH" [search-correlator] [SP "UID"] *(SP search-return-data)
/// ```
pub(super) fn extended(
    correlator: &str,
    returning: SearchReturn,
    addressing: Addressing,
    numbers: Vec<u32>,
    modseq: Option<u64>,
) -> Vec<Piece> {
    let SearchReturn { min, max, all, count, relevancy, partial, save: _, update: _ } = returning;
    if !(min || max || all || count || relevancy || partial.is_some()) {
        return Vec::new();
    }
    let total = numbers.len();
    let mut begin = format!("* ESEARCH ({correlator})");
    if addressing == Addressing::Uid {
        begin.push_str(" UID");
    }
    for (asked, label, number) in [(min, "MIN", numbers.first()), (max, "MAX", numbers.last())] {
        if let Some(number) = number.filter(|_| asked) {
            begin.push_str(&format!(" {label} {number}"));
        }
    }
    let mut end = String::new();
    let mut pieces = Vec::new();
    if let Some(partial) = partial {
        let part = numbers.get(partial.places(total)).unwrap_or_default();
        begin.push_str(&format!(" PARTIAL ({partial} "));
        pieces.push(if part.is_empty() { Piece::Text("NIL".into()) } else { Piece::Set(part.to_vec()) });
        end.push(')');
    } else if all && total > 0 {
        begin.push_str(" ALL ");
        pieces.push(Piece::Set(numbers));
    }
    if count {
        end.push_str(&format!(" COUNT {total}"));
    }
    if let Some(modseq) = modseq.filter(|_| total > 0) {
        end.push_str(&format!(" MODSEQ {modseq}"));
    }
    pieces.insert(0, Piece::Text(begin));
    if relevancy {
        end.push_str(" RELEVANCY (");
        pieces.extend([Piece::Text(end), Piece::Scores(total), Piece::Text(")".into())]);
    } else {
        pieces.push(Piece::Text(end));
    }
    pieces
}

impl Running for Searching {
    fn resume(mut self: Box<Self>, core: &mut Core) -> Step {
        let Some(snapshot) = &core.selected else { return Finish::internal().into() };
        match self.scan.go_on(snapshot) {
            Scanned::Done(found) => self.put_in_order(core, found),
            Scanned::Ask(request) => Step::Call(request, self),
            Scanned::Yield => Step::Yield(self),
        }
    }

    fn reply(mut self: Box<Self>, core: &mut Core, reply: Result<Reply, StoreError>) -> Step {
        match reply {
            Ok(Reply::Matched(uids)) => {
                self.scan.matched(uids);
                self.resume(core)
            }
            Ok(Reply::Ordered(Ordered::Sorted(uids))) => {
                self.found = uids;
                self.answer(core, "SORT")
            }
            Ok(Reply::Ordered(Ordered::Threads(parts))) => self.answer_threads(core, parts),
            result => {
                if let Some(snapshot) = core.selected.as_mut().filter(|_| self.returning.is_some_and(|ret| ret.save)) {
                    // RFC 5182 section 2.1: a failed search leaves nothing saved.
                    snapshot.saved = UidSet::new();
                }
                match result {
                    Err(error) => Finish::refused(error).into(),
                    Ok(_) => Finish::internal().into(),
                }
            }
        }
    }
}

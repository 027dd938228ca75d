//! SEARCH: tests a batch of candidates on blocking threads, turn by turn, with the machine's own pure function. Those about which the
//! full-text index knows enough are not read.
//!
//! [`narrow`] finds what the index spares: messages that it knows to match, or not to match, are not read.
//! When it finds few Emails, their places are looked up, and the rows of all other messages are not read either.

use crate::limits::{
    LOOKUP_MESSAGES, SHORTLIST_EMAILS_MAX, SHORTLIST_PLACES_MAX, SHORTLIST_ROWS_PER_EMAIL, SIFTED_PER_TURN,
};
use cluster::runtime::Instant;
use mail_core::accounts::Account;
use mail_core::delegation::Call;
use mail_core::optional::Step;
use mail_mailbox::reading::digests::Part;
use mail_mailbox::reading::full_text::{self, Answer, FullText};
use mail_mailbox::reading::lookup::{Found, Lookup, Wanted};
use mail_mailbox::{Mailboxes, on_blocking_thread, unread};
use model::mailbox::lookup::locations;
use model::mailbox::row;
use model::{FolderId, Read, ReadError, Uid};
use protocols_base::mime::{is_lost, search_undecoded};
use protocols_base::store::StoreError;
use protocols_imap::search::{self, Listed, SearchNeeds, SearchPlan, Sifted};
use protocols_imap::store::MessageState;
use serde::{Deserialize, Serialize};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use words::Question;

/// A SEARCH as delegated work.
#[derive(Serialize, Deserialize)]
pub(super) struct Search {
    pub owner: Account,
    pub folder: FolderId,
    pub plan: Arc<SearchPlan>,
    pub patience: Option<Duration>,
}

impl Call for Search {
    const KIND: &'static str = "imap.search";
    type Context = Mailboxes;
    type Answer = (Vec<Uid>, bool);

    fn searches_text(&self) -> bool {
        !self.plan.program.questions.is_empty()
    }

    /// The UIDs of the candidates in `folder`, whatever the plan calls it, that match, ascending, and whether the rows
    /// were stale. Candidates that are gone do not match; one that exists and cannot be read now is an error, not one
    /// that does not match.
    ///
    /// Dropping the future ends the work: within a piece of a body.
    async fn run(self, mailboxes: Mailboxes) -> Result<(Vec<Uid>, bool), StoreError> {
        let Search { owner, folder, plan, patience } = self;
        let cancelled = CancellationToken::new();
        let _ends_with_this_future = cancelled.clone().drop_guard();
        let lookup = mailboxes.lookup(&owner, folder, patience, cancelled).await?;
        let now = row::seconds(mailboxes.proposer.clock.now());
        let stale = lookup.stale;
        let (lookup, Narrowed { mut matched, left }) = narrow(&mailboxes, &owner, lookup, &plan).await?;
        let is_narrowed = !matched.is_empty();
        let mut searching = Searching { lookup, plan, left, now, next: 0, matched: Vec::new(), absent: Vec::new() };
        while !searching.is_over() {
            let turn = mailboxes.turns.take(owner.id).await;
            searching = on_blocking_thread(move || {
                searching.advance(turn.end())?;
                Ok(searching)
            })
            .await?;
        }
        let Searching { matched: read, absent, .. } = searching;
        matched.extend(read);
        if is_narrowed {
            matched.sort_unstable();
        }
        confirm_gone(&mailboxes, &owner, folder, absent, stale).await?;
        Ok((matched, stale))
    }
}

/// Messages were in the rows and their bodies are nowhere: they were expunged since the rows were read, which newer rows show.
///
/// # Errors
/// `Unavailable` when one of them still exists.
pub async fn confirm_gone(
    mailboxes: &Mailboxes,
    owner: &Account,
    folder: FolderId,
    absent: Vec<Uid>,
    stale: bool,
) -> Result<(), StoreError> {
    let Some(first) = absent.first().copied() else { return Ok(()) };
    let account = owner.id;
    let look = move |from: &dyn Read| {
        absent.into_iter().try_fold(false, |any, uid| Ok(any || row::message(from, account, folder, uid)?.is_some()))
    };
    if stale || mailboxes.read(owner.shard, look).await? {
        tracing::warn!(uid = first, "message body not found on any reachable node");
        return Err(StoreError::Unavailable);
    }
    Ok(())
}

/// A search on its way through its candidates.
struct Searching {
    lookup: Lookup,
    plan: Arc<SearchPlan>,
    /// The candidates that have to be read.
    left: Vec<MessageState>,
    now: i64,
    /// The candidate to go on with.
    next: usize,
    matched: Vec<Uid>,
    /// Those that are in the rows but whose bodies are nowhere.
    absent: Vec<Uid>,
}

impl Searching {
    fn is_over(&self) -> bool {
        self.next >= self.left.len()
    }

    /// Tests candidates until `end`, one at least.
    fn advance(&mut self, end: Instant) -> Result<(), StoreError> {
        let wanted = wanted(self.plan.program.needs);
        loop {
            let left = self.left.get(self.next..).unwrap_or_default();
            let Some(batch) = left.chunks(LOOKUP_MESSAGES).next().map(<[_]>::to_vec) else { return Ok(()) };
            let uids: Vec<Uid> = batch.iter().map(|state| state.uid).collect();
            let found = self.lookup.find(&uids, wanted).map_err(|error| unread(&self.lookup.view, &error))?;
            let mut found = found.iter().peekable();
            for state in &batch {
                while found.next_if(|message| message.uid < state.uid).is_some() {}
                let found = found.next_if(|message| message.uid == state.uid);
                self.test(state, found, wanted.digest)?;
                self.next += 1;
                // Rows that are looked up for a turn and not tested in it are looked up again.
                if Instant::now() >= end {
                    return Ok(());
                }
            }
        }
    }

    fn test(&mut self, state: &MessageState, found: Option<&Found>, part: Option<Part>) -> Result<(), StoreError> {
        let Some(message) = found else {
            // Old rows do not tell what was expunged from what has not come yet.
            return if self.lookup.stale { Err(StoreError::Unavailable) } else { Ok(()) };
        };
        match matches_one((&self.lookup, &self.plan), state, message, part, self.now) {
            Ok(true) => self.matched.push(state.uid),
            Ok(false) => {}
            // As in JMAP: a lost message must not fail every search for words. The index has reported it.
            Err(error) if is_lost(&error) && self.has_indexed_words_only() => {}
            Err(error) if error.kind() == io::ErrorKind::NotFound => self.absent.push(state.uid),
            // Nobody hears of it.
            Err(_) if self.lookup.cancelled.is_cancelled() => return Err(StoreError::Unavailable),
            Err(error) => {
                tracing::warn!(uid = state.uid, %error, "failed to search a message");
                return Err(StoreError::Unavailable);
            }
        }
        if self.lookup.cancelled.is_cancelled() { Err(StoreError::Unavailable) } else { Ok(()) }
    }

    fn has_indexed_words_only(&self) -> bool {
        let program = &self.plan.program;
        program.answers.any() && program.questions.iter().all(|question| matches!(question, Question::Words(_)))
    }
}

fn matches_one(
    (lookup, plan): (&Lookup, &SearchPlan),
    state: &MessageState,
    found: &Found,
    part: Option<Part>,
    now: i64,
) -> io::Result<bool> {
    let body = lookup.source(found);
    let decoded = Step::Index.run(format_args!("UID {}", state.uid), || {
        let digest = part.map(|part| lookup.digest(found, &body, part)).transpose()?;
        search::matches(&plan.program, state, &found.facts(digest.as_ref()), now, &mut &body)
    });
    decoded.unwrap_or_else(|| {
        search_undecoded(body.size(), &mut &body, |digest, body| {
            search::matches(&plan.program, state, &found.facts(Some(digest)), now, body)
        })
    })
}

fn wanted(needs: SearchNeeds) -> Wanted {
    let digest = match needs {
        SearchNeeds { structure: true, .. } => Some(Part::Whole),
        SearchNeeds { envelope: true, .. } => Some(Part::Summary),
        _ => None,
    };
    Wanted { row: needs.record || needs.body, thread: needs.thread, digest }
}

/// Candidates of a search.
pub struct Narrowed {
    /// Those that match.
    pub matched: Vec<Uid>,
    /// Those that have to be read, and those that are not in the rows, ascending by UID.
    pub left: Vec<MessageState>,
}

/// Asks the index about the candidates, unless rows are out of date: they may lack messages about which the client asks.
async fn narrow(
    mailboxes: &Mailboxes,
    owner: &Account,
    mut lookup: Lookup,
    plan: &Arc<SearchPlan>,
) -> Result<(Lookup, Narrowed), StoreError> {
    let program = &plan.program;
    if let Some(index) = mailboxes.full_text.as_ref().filter(|_| !lookup.stale && !program.questions.is_empty()) {
        if !program.answers.are_there() {
            lookup = ask(mailboxes, owner, lookup, (index, plan)).await?;
        }
        if program.answers.any() {
            let mut all = Narrowed { matched: Vec::new(), left: Vec::new() };
            for first in (0..plan.candidates.len()).step_by(SIFTED_PER_TURN) {
                let (_turn, plan) = (mailboxes.turns.take(owner.id).await, Arc::clone(plan));
                let narrowed;
                (lookup, narrowed) = on_blocking_thread(move || {
                    let narrowed = divide(&lookup, &plan, first).map_err(|error| unread(&lookup.view, &error))?;
                    Ok((lookup, narrowed))
                })
                .await?;
                all.matched.extend(narrowed.matched);
                all.left.extend(narrowed.left);
            }
            return Ok((lookup, all));
        }
    }
    Ok((lookup, Narrowed { matched: Vec::new(), left: plan.candidates.clone() }))
}

/// Asks the program's questions, each in a turn of its own.
async fn ask(
    mailboxes: &Mailboxes,
    owner: &Account,
    mut lookup: Lookup,
    (index, plan): (&Arc<dyn FullText>, &Arc<SearchPlan>),
) -> Result<Lookup, StoreError> {
    let program = &plan.program;
    let mut answers = Vec::with_capacity(program.questions.len());
    for question in &program.questions {
        let (_turn, index, question) = (mailboxes.turns.take(owner.id).await, Arc::clone(index), question.clone());
        let answer;
        (lookup, answer) = on_blocking_thread(move || {
            let answer = full_text::search(&*index, &lookup.view, lookup.account, &question);
            let answer = answer.map_err(|error| unread(&lookup.view, &error))?;
            Ok((lookup, answer))
        })
        .await?;
        answers.push(answer);
    }
    let (_turn, plan) = (mailboxes.turns.take(owner.id).await, Arc::clone(plan));
    on_blocking_thread(move || {
        let shortlist = shortlist(&lookup, &answers, plan.candidates.len());
        let shortlist = shortlist.map_err(|error| unread(&lookup.view, &error))?;
        let answers = answers.into_iter().map(|answer| answer.map(Answer::into_indexed)).collect();
        plan.program.answers.set(answers, shortlist);
        Ok(lookup)
    })
    .await
}

/// Every answer that is not "no", by ascending place. `None` when the rows of the candidates cost less.
fn shortlist(lookup: &Lookup, answers: &[Option<Answer>], batch: usize) -> Result<Option<Vec<Listed>>, ReadError> {
    let most = (batch / SHORTLIST_ROWS_PER_EMAIL).min(SHORTLIST_EMAILS_MAX);
    if answers.iter().flatten().flat_map(Answer::possible).nth(most).is_some() {
        return Ok(None);
    }
    let mut listed = Vec::new();
    for (question, answer) in answers.iter().enumerate() {
        let Some(answer) = answer else { continue };
        for email in answer.possible() {
            let places = locations(&lookup.view, lookup.account, email)?.into_iter();
            listed.extend(places.map(|place| Listed { place, question, answer: answer.about(email) }));
            if listed.len() > SHORTLIST_PLACES_MAX {
                return Ok(None);
            }
        }
    }
    listed.sort_unstable();
    Ok(Some(listed))
}

/// Narrows the candidates of one turn, from `first` on.
fn divide(lookup: &Lookup, plan: &SearchPlan, first: usize) -> Result<Narrowed, ReadError> {
    let candidates = plan.candidates.get(first..).and_then(|rest| rest.chunks(SIFTED_PER_TURN).next());
    let Sifted { matched, open, to_read } = search::sift(&plan.program, candidates.unwrap_or_default(), lookup.folder);
    let uids: Vec<Uid> = open.iter().map(|state| state.uid).collect();
    let mut emails = lookup.emails(&uids)?.into_iter().peekable();
    let mut narrowed = Narrowed { matched, left: to_read };
    for state in &open {
        while emails.next_if(|(uid, _)| *uid < state.uid).is_some() {}
        let email = emails.next_if(|(uid, _)| *uid == state.uid);
        match email.and_then(|(_, email)| search::decide_email(&plan.program, state, email)) {
            Some(true) => narrowed.matched.push(state.uid),
            Some(false) => {}
            None => narrowed.left.push(*state),
        }
    }
    narrowed.left.sort_unstable_by_key(|state| state.uid);
    Ok(narrowed)
}

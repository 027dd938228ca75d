//! What the full-text index spares a SEARCH: messages that it knows to match, or not to contain a string, are not read.
//! When it finds few Emails, their places are looked up, and the rows of all other messages are not read either.

use crate::limits::{SHORTLIST_EMAILS_MAX, SHORTLIST_PLACES_MAX, SHORTLIST_ROWS_PER_EMAIL, SIFTED_PER_TURN};
use mail_core::accounts::Account;
use mail_mailbox::mailbox::full_text::{self, Answer, FullText};
use mail_mailbox::mailbox::lookup::Lookup;
use mail_mailbox::mailbox::{Mailboxes, on_blocking_thread, unread};
use model::mailbox::email::Location;
use model::mailbox::lookup::locations;
use model::{ReadError, Uid};
use protocols::imap::search::{self, SearchPlan, Sifted};
use protocols::imap::store::{MessageState, StoreError};
use std::sync::Arc;

/// Candidates of a search, ascending by UID.
pub struct Narrowed {
    /// Those that match.
    pub matched: Vec<Uid>,
    /// Those that have to be read, and those that are not in the rows.
    pub left: Vec<MessageState>,
}

/// Asks the index about the candidates, unless rows are out of date: they may lack messages about which the client asks.
pub async fn narrow(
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

/// The places, ascending, of all messages for which an answer is not "no". `None` when the rows of the candidates cost less.
fn shortlist(lookup: &Lookup, answers: &[Option<Answer>], batch: usize) -> Result<Option<Vec<Location>>, ReadError> {
    let most = (batch / SHORTLIST_ROWS_PER_EMAIL).min(SHORTLIST_EMAILS_MAX);
    let emails: Vec<u64> = answers.iter().flatten().flat_map(Answer::possible).take(most + 1).collect();
    if emails.len() > most {
        return Ok(None);
    }
    let mut places = Vec::with_capacity(emails.len());
    for email in emails {
        places.extend(locations(&lookup.view, lookup.account, email)?);
        if places.len() > SHORTLIST_PLACES_MAX {
            return Ok(None);
        }
    }
    places.sort_unstable();
    Ok(Some(places))
}

/// Narrows the candidates of one turn, from `first` on.
fn divide(lookup: &Lookup, plan: &SearchPlan, first: usize) -> Result<Narrowed, ReadError> {
    let candidates = plan.candidates.get(first..).and_then(|rest| rest.chunks(SIFTED_PER_TURN).next());
    let Sifted { open, to_read } = search::sift(&plan.program, candidates.unwrap_or_default(), lookup.folder);
    let uids: Vec<Uid> = open.iter().map(|state| state.uid).collect();
    let mut emails = lookup.emails(&uids)?.into_iter().peekable();
    let mut narrowed = Narrowed { matched: Vec::new(), left: to_read };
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

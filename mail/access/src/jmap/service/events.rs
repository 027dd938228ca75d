//! The state changes of a user's own and shared accounts as one stream. The id of an event has the states of all of
//! them, so that a client can resume on any node: `own states~account:state~…`, first of mail, then of calendars.

use super::UserMail;
use crate::jmap::calendar_watch::CalendarWatch;
use crate::jmap::shared_watch::SharedWatch;
use crate::jmap::state_watch::follow_states;
use crate::limits::SHARED_ACCOUNTS_WATCHED_MAX;
use futures::stream::BoxStream;
use futures::{StreamExt, stream};
use mail_api::mail::StateChange;
use model::AccountId;
use protocols_jmap::calendar_states::CalendarStates;
use protocols_jmap::guest::GuestState;
use protocols_jmap::ids;
use protocols_jmap::push::States;
use std::collections::BTreeMap;
use std::sync::Arc;

enum Event {
    Own(States),
    Shared(AccountId, GuestState),
    Calendars(AccountId, CalendarStates),
}

pub(super) async fn follow(user: Arc<UserMail>, last: Option<String>) -> BoxStream<'static, StateChange> {
    let (mailboxes, directory) = (user.backend.mailboxes.clone(), user.backend.outbox.directory.clone());
    let mut own = follow_states(&mailboxes, &user.owner);
    let mut own_states = match &last {
        Some(last) => own.since(last.split('~').next().unwrap_or_default()).await,
        None => own.now().await,
    };
    let known = last.as_deref().map(|id| parse(id, GuestState::parse));
    let shared = SharedWatch::start(mailboxes.clone(), directory.clone(), user.owner.clone(), known).await;
    let known = last.as_deref().map(|id| parse(id, CalendarStates::parse));
    let calendars = CalendarWatch::start(mailboxes, directory, user.owner.clone(), known).await;
    let mut calendar_states = calendars.known.clone();
    let mut shared_states = shared.known.clone();
    let own = stream::unfold(own, |mut watch| async move { Some((Event::Own(watch.next().await.1), watch)) });
    let shared = stream::unfold(shared, |mut watch| async move {
        let (account, state) = watch.next().await;
        Some((Event::Shared(account, state), watch))
    });
    let calendars = stream::unfold(calendars, |mut watch| async move {
        let (account, states) = watch.next().await;
        Some((Event::Calendars(account, states), watch))
    });
    let changes = stream::select(own, stream::select(shared, calendars)).map(move |event| {
        let (account, changed) = match event {
            Event::Own(now) => (user.owner.id, now.since(&std::mem::replace(&mut own_states, now.clone()))),
            Event::Shared(account, state) => {
                shared_states.insert(account, state);
                shared_states.retain(|_, state| *state != GuestState::default());
                (account, ["Email", "Mailbox", "Thread"].map(|name| (name.to_owned(), state.to_string())).into())
            }
            Event::Calendars(account, states) => {
                calendar_states.insert(account, states);
                calendar_states.retain(|_, states| *states != CalendarStates::default());
                (account, states.by_type().map(|(name, state)| (name.to_owned(), state.to_string())).into())
            }
        };
        let others = shared_states.iter().map(|(account, state)| format!("~{}:{state}", ids::account(*account)));
        let calendars = calendar_states.iter().map(|(account, states)| format!("~{}:{states}", ids::account(*account)));
        let id = std::iter::once(own_states.to_string()).chain(others).chain(calendars).collect();
        StateChange { id, account: ids::account(account), changed }
    });
    changes.boxed()
}

/// The entries whose states `read` understands.
fn parse<T>(id: &str, read: fn(&str) -> Option<T>) -> BTreeMap<AccountId, T> {
    let entries = id.split('~').filter_map(|entry| entry.split_once(':'));
    let known = entries.filter_map(|(account, state)| ids::parse_account(account).zip(read(state)));
    known.take(SHARED_ACCOUNTS_WATCHED_MAX).collect()
}

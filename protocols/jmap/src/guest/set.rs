//! Carries out a guest's Email/set, Email/import or Email/copy with IMAP's commands. The owner's single entry will not
//! do: it changes every copy of an Email, also those in hidden folders, and spreads their keywords.

use super::Guest;
use super::edit::{Edit, Operation, Phase, check_target, may_mute};
use crate::email::create::NewEmail;
use crate::email::facts;
use crate::email::set::{Answer, Of, exists};
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Done, SeenChange, Step, Work};
use crate::store::Store;
use model::limits::KEYWORDS_PER_FOLDER_MAX;
use model::mailbox::email::{EmailId, Location};
use model::mailbox::email_set::EmailChange;
use model::mailbox::sharing::Rights;
use model::mailbox::{MailboxCommand, NewMessage, muting};
use model::{Flags, FolderId, Uid, UidSet};
use protocols_base::store::StoreError;
use std::collections::{BTreeMap, BTreeSet};

/// Checks the mailboxes of a new Email.
pub fn check_new(guest: &Guest, email: &NewEmail) -> Result<(), SetError> {
    email.mailboxes.iter().try_for_each(|folder| check_target(guest, *folder))
}

/// A call under way. An edit that has failed takes no part in later phases.
struct Progress {
    answer: Answer,
    of: Vec<Of>,
    edits: Vec<Result<Edit, SetError>>,
}

/// Messages by what happens to them, each with the index of its edit.
type Batches<K> = BTreeMap<(FolderId, K), Vec<(usize, Uid)>>;

/// Begins with the new Emails, whose bodies are staged.
pub fn start(store: &dyn Store, guest: &Guest, answer: Answer, of: Vec<Of>, changes: Vec<EmailChange>) -> Step {
    let (mut edits, mut appends) = (Vec::new(), BTreeMap::<FolderId, (Vec<usize>, Vec<NewMessage>)>::new());
    for (index, change) in changes.into_iter().enumerate() {
        edits.push(match change {
            EmailChange::Create { mut message, mailboxes } => {
                plan_new(store, guest, &mut message, mailboxes).map(|(folder, edit)| {
                    let (indexes, messages) = appends.entry(folder).or_default();
                    indexes.push(index);
                    messages.push(message);
                    edit
                })
            }
            change => Edit::new(store, guest, change),
        });
    }
    let account = store.account();
    let append = |(folder, (indexes, messages))| (indexes, MailboxCommand::Append { account, folder, messages });
    let (concerned, commands) = appends.into_iter().map(append).unzip();
    Progress { answer, of, edits }.after(Work::Changes(commands), concerned, |progress, store, _| {
        progress.run(store, &[Phase::Keywords, Phase::Join, Phase::Leave])
    })
}

/// The folder to append to. As with APPEND, flags that the guest may not set are dropped (RFC 4314 section 4).
fn plan_new(
    store: &dyn Store,
    guest: &Guest,
    message: &mut NewMessage,
    mailboxes: Vec<FolderId>,
) -> Result<(FolderId, Edit), SetError> {
    let mut folders: BTreeSet<FolderId> = mailboxes.into_iter().collect();
    folders.iter().try_for_each(|folder| check_target(guest, *folder))?;
    let (id, is_seen) = (EmailId::of(&message.body.hash), message.flags.contains(Flags::SEEN));
    if facts::find(store, id)?.is_some() {
        return Err(exists(id));
    }
    message.flags = message.flags & !Flags::SEEN;
    if !folders.iter().all(|folder| guest.rights(*folder).contains(Rights::WRITE)) {
        (message.flags, message.keywords) = (Flags::NONE, Vec::new());
    }
    if !may_mute(store, guest)? {
        message.keywords.retain(|name| !muting::mutes(name));
    }
    let first = folders.iter().copied().find(|one| folders.len() == 1 || guest.rights(*one).contains(Rights::READ));
    let first = first.ok_or_else(|| SetError::new("tooManyMailboxes", "one of several mailboxes must be readable"))?;
    folders.remove(&first);
    Ok((first, Edit::of_new(id, folders, is_seen)))
}

impl Progress {
    /// `concerned` has the edits of each item of the work.
    fn after(
        mut self,
        work: Work,
        concerned: Vec<Vec<usize>>,
        next: impl FnOnce(Progress, &dyn Store, &mut Created) -> Result<Step, MethodError> + Send + 'static,
    ) -> Step {
        let resume = move |store: &dyn Store, done: Done, created: &mut Created| {
            for (indexes, outcome) in concerned.into_iter().zip(done.changes()) {
                let Err(error) = outcome else { continue };
                let error = refused(error)?;
                for index in indexes {
                    self.edits[index] = Err(error.clone());
                }
            }
            next(self, store, created)
        };
        Step::Do(work, Box::new(resume))
    }

    fn batches<K: Ord>(
        &self,
        store: &dyn Store,
        plan: impl Fn(&Edit, &Guest, &[Location]) -> Vec<(Location, K)>,
    ) -> Result<Batches<K>, MethodError> {
        let mut batches = Batches::new();
        for (index, edit) in self.edits.iter().enumerate() {
            let (Ok(edit), Some(guest)) = (edit, store.guest()) else { continue };
            let Some((email, _)) = facts::find(store, edit.id)? else { continue };
            for (at, what) in plan(edit, guest, &email.locations) {
                batches.entry((at.folder, what)).or_default().push((index, at.uid));
            }
        }
        Ok(batches)
    }

    fn run(self, store: &dyn Store, phases: &'static [Phase]) -> Result<Step, MethodError> {
        let Some((phase, later)) = phases.split_first() else { return self.mark_seen(store) };
        let batches: Batches<Operation> =
            self.batches(store, |edit, guest, all| edit.operations(*phase, guest, all))?;
        let (mut concerned, mut commands) = (Vec::new(), Vec::new());
        for ((folder, operation), messages) in batches {
            let (indexes, uids) = split(&messages);
            commands.extend(operation.commands(store.account(), folder, uids));
            concerned.resize(commands.len(), indexes);
        }
        Ok(self.after(Work::Changes(commands), concerned, move |progress, store, _| progress.run(store, later)))
    }

    fn mark_seen(self, store: &dyn Store) -> Result<Step, MethodError> {
        let batches = self.batches(store, |edit, guest, places| {
            places.iter().filter_map(|at| Some((*at, edit.seen_change(guest, at)?))).collect()
        })?;
        let changes = batches.into_iter().map(|((folder, is_seen), messages)| {
            let (indexes, uids) = split(&messages);
            (indexes, SeenChange { folder, uids, is_seen })
        });
        let (concerned, changes) = changes.unzip();
        Ok(self.after(Work::Seen(changes), concerned, |Progress { answer, of, edits }, store, created| {
            let outcomes = of.into_iter().zip(edits.into_iter().map(Result::err)).collect();
            answer.respond(store, None, outcomes, created).map(Step::Answer)
        }))
    }
}

fn split(messages: &[(usize, Uid)]) -> (Vec<usize>, UidSet) {
    let uids = UidSet::from_ranges(messages.iter().map(|(_, uid)| (*uid, *uid)));
    (messages.iter().map(|(index, _)| *index).collect(), uids)
}

fn refused(error: StoreError) -> Result<SetError, MethodError> {
    Ok(match error {
        StoreError::Gone => SetError::new("serverUnavailable", "another client has changed the mailbox, try again"),
        StoreError::NonExistent => SetError::invalid_properties(["mailboxIds"], "no such mailbox"),
        StoreError::Limit => {
            SetError::new("tooManyKeywords", format!("a mailbox is limited to {KEYWORDS_PER_FOLDER_MAX} keywords"))
        }
        StoreError::OverQuota | StoreError::DiskFull => SetError::new("overQuota", error.to_string()),
        StoreError::Unavailable | StoreError::NoQuorum | StoreError::Unknown | StoreError::Internal => {
            let text = "the outcome is unknown: check the Emails before retrying";
            return Err(MethodError::new("serverPartialFail", text));
        }
        _ => SetError::new("forbidden", error.to_string()),
    })
}

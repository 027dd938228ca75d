//! Runs the scripts of recipients for a message and says what is to become of it in each account. Blocks on what it reads.

use super::before::{keep_in_junk, keeps};
use super::compiled::Compiled;
use super::failures::{self, Failure, OwnScript};
use super::filtered::FilteredAccounts;
use super::global::{Around, Globals};
use super::memory::{Entry, Query};
use super::owner::{Owner, special_use};
use super::redirected::diverts;
use super::refusal::refusal;
use super::stored::scripts;
use super::vacation;
use crate::limits::TRACE_FIELDS_BYTES_MAX;
use crate::recipients::{LocalTarget, Policy};
use cluster::Bodies;
use mail_core::directory::Directory;
use mail_core::live::Live;
use mail_core::optional::Step;
use mail_junk::spam::digest::is_own_list;
use mail_mailbox::contacts::ContactIndex;
use mail_mailbox::reading::source::MessageSource;
use model::directory::registry;
use model::mailbox::deliver::is_filtered;
use model::mailbox::name::INBOX;
use model::mailbox::row::{SpecialUse, seconds};
use model::mailbox::view::folder_by_name;
use model::queue::row::Record;
use model::{AccountId, BodyRef, Flags, MessageId, Read, ReadError, UnixMillis};
use protocols_base::address::Address;
use protocols_base::mime::read_range;
use protocols_imap::attributes::system_flag;
use protocols_sieve::limits::sieve::REDIRECTS_DEFAULT;
use protocols_sieve::{
    Action, Edited, Library, NewMail, Occasion, Origin, Outcome, Purpose, Redirect, Rejection, RunError, Script,
    ScriptError, Store, run_all,
};
use protocols_smtp::{Mail, Reply};
use std::borrow::Cow;
use std::io;
use std::sync::Arc;

/// Has the scripts of accounts decide about new mail.
pub struct Filters {
    directory: Directory,
    hostname: String,
    pub(super) compiled: Compiled,
    globals: Globals,
    filtered: FilteredAccounts,
    contacts: ContactIndex,
    redirects_max: Live<usize>,
}

/// A message that arrives for mailboxes here.
#[derive(Clone, Debug)]
pub struct Arrival {
    /// Its id.
    pub id: MessageId,
    /// Its envelope.
    pub mail: Mail,
    /// Its bytes, with Return-Path.
    pub body: BodyRef,
    /// The account that has submitted it.
    pub submitter: Option<AccountId>,
    /// For a copy that has waited, a redirect, a report, and what scripts send because of these.
    pub recorded_as: Option<Record>,
}

impl Arrival {
    /// The id under which each mailbox takes it once (I7). It may lie in the future, so it names no operation.
    pub fn record(&self) -> MessageId {
        self.recorded_as.map_or(self.id, |record| record.id)
    }

    /// The message as this mailbox gets it.
    pub fn at(&self, target: &LocalTarget) -> Cow<'_, Arrival> {
        match &target.body {
            Some(body) => Cow::Owned(Arrival { mail: self.mail.clone(), body: body.clone(), ..*self }),
            None => Cow::Borrowed(self),
        }
    }
}

/// What becomes of a message for one envelope recipient in one account.
#[derive(Debug, PartialEq)]
pub enum Decision {
    /// It goes where its address says.
    AsAddressed,
    /// It is refused, or deferred.
    Refused(Reply),
    /// A script has sorted it.
    Sorted(Box<Sorted>),
}

/// What a script wants done.
#[derive(Debug, Default, PartialEq)]
pub struct Sorted {
    /// To store; nothing when the message is discarded.
    pub copies: Vec<Copy>,
    /// To send on.
    pub redirects: Vec<Redirect>,
    /// To write to others, with the copies that the owner keeps.
    pub mails: Vec<(NewMail, Option<Copy>)>,
    /// To remember when all is done.
    pub seen: Vec<Entry>,
    /// Why the account's script did not decide.
    pub failure: Option<Failure>,
    /// The account's script, for actions that fail later.
    pub script: Option<OwnScript>,
    /// Whether the vacation response of JMAP failed.
    pub has_vacation_failed: bool,
}

/// A copy for one folder.
#[derive(Clone, Debug, PartialEq)]
pub struct Copy {
    /// The folder's name.
    pub folder: String,
    /// The command for which the folder is made first.
    pub create: Option<Origin>,
    /// The role of the folder if it is created (RFC 8579 section 4.1).
    pub role: Option<SpecialUse>,
    /// The folder neither exists nor is created, so the copy goes to the inbox.
    pub is_missing: bool,
    /// System flags.
    pub flags: Flags,
    /// Keywords.
    pub keywords: Vec<String>,
    /// The message as the script changed it.
    pub edited: Option<Arc<Edited>>,
}

impl Copy {
    /// The copy when no script decides.
    pub fn as_addressed(target: &LocalTarget) -> Copy {
        Copy {
            folder: target.folder.as_deref().unwrap_or(INBOX).to_owned(),
            create: None,
            role: None,
            is_missing: target.is_folder_missing,
            flags: Flags::NONE,
            keywords: Vec::new(),
            edited: None,
        }
    }
}

impl Filters {
    /// Filters for accounts of this directory; `hostname` is this node's.
    pub fn new(directory: Directory, hostname: String) -> Filters {
        let (compiled, globals, filtered, contacts) = Default::default();
        Filters { directory, hostname, compiled, globals, filtered, contacts, redirects_max: REDIRECTS_DEFAULT.into() }
    }

    /// Follows the setting `sieve-redirects`.
    pub fn with_redirects_max(self, redirects_max: Live<usize>) -> Filters {
        Filters { redirects_max, ..self }
    }

    /// Shares the index of contacts with the spam filter.
    pub fn with_contacts(self, contacts: ContactIndex) -> Filters {
        Filters { contacts, ..self }
    }

    /// The directory and this host, as delivery asks them.
    pub fn policy(&self, now: UnixMillis) -> Policy<'_> {
        Policy { directory: &self.directory, hostname: &self.hostname, now }
    }

    /// Whether a script is likely to run for these accounts. Reads no rows of theirs, so it may be wrong either way about their own
    /// scripts; it knows those for all accounts.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn expects_scripts(&self, targets: &[LocalTarget]) -> Result<bool, ReadError> {
        let has_globals = self.globals.around(&self.directory)?.iter().any(Option::is_some);
        Ok(has_globals || targets.iter().any(|target| self.filtered.contains(target.account)))
    }

    /// The global script `before`, if there is one.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn before(&self) -> Result<Option<Arc<Script>>, ReadError> {
        self.globals.around(&self.directory).map(|[before, _]| before)
    }

    /// Whether a script that runs for the account can do without room in the mailbox.
    ///
    /// # Errors
    /// When a row cannot be read.
    pub fn may_store_nothing(&self, rows: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
        let (around, own) = (self.globals.around(&self.directory)?, self.compiled.active(rows, account)?);
        let own = own.as_ref().and_then(|own| own.script.as_ref().ok());
        Ok(around.iter().flatten().chain(own).any(|script| script.may_store_nothing()))
    }

    /// Whether the scripts that run for the account may send a message on, in whatever branch.
    pub(crate) fn may_divert(&self, rows: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
        let (around, own) = (self.globals.around(&self.directory)?, self.compiled.active(rows, account)?);
        let own = own.as_ref().and_then(|own| own.script.as_ref().ok());
        let running = Vec::from_iter(around.iter().flatten().chain(own).map(|script| script.reach().clone()));
        diverts(running, &|library, name| match library {
            Library::Personal => {
                Ok(scripts(rows, account)?.into_iter().find(|(_, it)| it.name == name).map(|(_, it)| it.text))
            }
            Library::Global => self.directory.setting(&registry::SIEVE_SCRIPT.of(name)),
        })
    }

    /// Decides for every target in order; `None` when there is no script or vacation response for any of them.
    ///
    /// # Errors
    /// When the message or a row cannot be read: it must be tried again.
    pub fn decide(
        &self,
        (rows, bodies): (&dyn Read, &Bodies),
        arrival: &Arrival,
        targets: &[LocalTarget],
        query: Query,
    ) -> io::Result<Option<Vec<Decision>>> {
        let Some(around) = self.concern(rows, targets).map_err(io::Error::other)? else { return Ok(None) };
        let decide = |target| {
            let decide = || self.decide_one((rows, bodies), &around, &arrival.at(target), target, query);
            Step::Script.run(arrival.id, decide).unwrap_or(Ok(Decision::AsAddressed)).map(Some)
        };
        targets.iter().map(decide).collect()
    }

    /// The scripts for all accounts, when any script runs for these accounts, or a vacation response.
    fn concern(&self, rows: &dyn Read, targets: &[LocalTarget]) -> Result<Option<Around>, ReadError> {
        let around = self.globals.around(&self.directory)?;
        if around.iter().any(Option::is_some) {
            return Ok(Some(around));
        }
        for target in targets {
            let is_filtered = is_filtered(rows, target.account)?;
            self.filtered.note(target.account, is_filtered);
            if is_filtered {
                return Ok(Some(around));
            }
        }
        Ok(None)
    }

    /// What a script may ask about.
    pub(super) fn surroundings<'a>(
        &'a self,
        rows: &'a dyn Read,
        (id, mail): (MessageId, &Mail),
        target: &LocalTarget,
        now: UnixMillis,
    ) -> (Owner<'a>, Occasion) {
        let owner = Owner {
            rows,
            account: target.account,
            policy: self.policy(now),
            query: Query::at(id, now),
            is_in_doubt: false,
            contacts: &self.contacts,
            own_script: None,
            scripts: None,
            redirects_max: self.redirects_max.get(),
        };
        let mailbox = target.folder.as_deref().filter(|_| !target.is_folder_missing).unwrap_or(INBOX);
        let occasion = Occasion {
            sender: mail.sender.clone(),
            recipient: target.recipient.clone(),
            owner: owner_address(target),
            mailbox: mailbox.to_owned(),
            now: seconds(now),
            zone_minutes: 0,
            hostname: self.hostname.clone(),
            id: format!("{id}.{:x}", target.account.0),
        };
        (owner, occasion)
    }

    fn decide_one(
        &self,
        (rows, bodies): (&dyn Read, &Bodies),
        around @ [before, after]: &Around,
        arrival: &Arrival,
        target: &LocalTarget,
        query: Query,
    ) -> io::Result<Decision> {
        let now = query.now();
        let unread = |error: ReadError| io::Error::other(error.to_string());
        if arrival.mail.sender.is_none() {
            let source = MessageSource::of(bodies, &arrival.body);
            // A digest quotes senders, who could steer it and its links through a script's conditions.
            if is_own_list(&read_range(&mut &source, 0..arrival.body.size, TRACE_FIELDS_BYTES_MAX)?) {
                return Ok(Decision::AsAddressed);
            }
        }
        // A script that does not ask about spam would sort it among good mail. Only `before`, which holds the rules of
        // the site, runs for every message.
        let is_only_before = target.is_unwanted() || (target.is_junk && !is_spam(target));
        let is_spam = is_spam(target) || target.is_junk;
        let before = before.as_ref();
        let after = after.as_ref().filter(|script| !is_only_before && (!is_spam || script.tests_for_spam()));
        let own = self.compiled.active(rows, target.account).map_err(unread)?.filter(|_| !is_only_before);
        let own = own.filter(|own| !is_spam || own.script.as_ref().is_ok_and(|script| script.tests_for_spam()));
        let place = usize::from(before.is_some());
        let compiled = own.as_ref().and_then(|own| own.script.as_ref().ok());
        let scripts: Vec<&Script> = [before, compiled, after].into_iter().flatten().map(|script| &**script).collect();
        // The sender of spam is probably forged, and that of an archive copy must not learn of the archive.
        // Whatever a script writes may name the user behind a mask.
        let is_masked = target.mask.is_some();
        let is_silent = is_spam || target.is_archive_copy || is_masked;
        let response = vacation::script(rows, target.account, now).map_err(unread)?.filter(|_| !is_silent);
        if scripts.is_empty() && own.is_none() && response.is_none() {
            return Ok(Decision::AsAddressed);
        }
        let (mut owner, occasion) = self.surroundings(rows, (arrival.id, &arrival.mail), target, now);
        owner.own_script = compiled.map(|_| place);
        owner.query = query;
        let mut outcome = run_for(&scripts, place, &occasion, arrival, bodies, &mut owner)?;
        if owner.is_in_doubt {
            // A guess would discard the message, or keep it twice.
            return Ok(Decision::Refused(Reply::try_later("The clock of this node is in doubt")));
        }
        // The owner of a mask that is switched off wants its mail in no folder but Trash.
        if target.is_unwanted() && outcome.actions.iter().any(|action| matches!(action, Action::Store(_))) {
            return Ok(Decision::AsAddressed);
        }
        // Or a user could stay out of the archive by matching a rule of the site.
        if target.is_archive_copy
            && around.iter().any(Option::is_some)
            && !keeps(&owner, &outcome.actions).map_err(unread)?
        {
            return self.decide_one((rows, bodies), &[None, None], arrival, target, query);
        }
        // The message may have been delivered to others, or have left the site.
        if target.is_archive_copy && outcome.actions.iter().any(|action| matches!(action, Action::Reject(_))) {
            return Ok(Decision::AsAddressed);
        }
        if is_spam && before.is_some_and(|script| !script.tests_for_spam()) {
            keep_in_junk(&owner, &mut outcome.actions, &occasion.mailbox).map_err(unread)?;
        }
        outcome.actions.retain(|action| match action {
            Action::Send(mail) if mail.purpose == Purpose::Notification => !is_spam && !is_masked,
            Action::Send(_) => !is_silent,
            // The queue would bounce it, so it is dropped.
            Action::Reject(_) => !(is_spam && target.is_queued),
            Action::Store(_) | Action::Redirect(_) => true,
        });
        let uncompiled = own.as_ref().and_then(|own| compile_error(own.script.as_ref().err()?, place));
        uncompiled.iter().for_each(|error| failures::report(arrival.id, target.account, error));
        let script = own.as_ref().map(|own| OwnScript::new(own, place));
        let error = uncompiled.as_ref().or(outcome.error.as_ref());
        let missing = missing_folder(&owner, &outcome).map_err(unread)?;
        missing.iter().for_each(|error| failures::report(arrival.id, target.account, error));
        let error = error.or(missing.as_ref());
        let failure = script.as_ref().zip(error).and_then(|(script, error)| script.failure(error, (arrival.id, now)));
        let mut has_vacation_failed = false;
        match response.filter(|_| may_answer(&outcome)) {
            Some(Ok(response)) => {
                // It has a fixed text, which administrators see and set, so it also answers for a disabled account.
                owner.own_script = None;
                let answer = run_for(&[&response], 0, &occasion, arrival, bodies, &mut owner)?;
                has_vacation_failed = answer.error.is_some();
                outcome.actions.extend(answer.actions.into_iter().filter(|action| matches!(action, Action::Send(_))));
            }
            Some(Err(errors)) => {
                compile_error(&errors, 0).iter().for_each(|error| failures::report(arrival.id, target.account, error));
                has_vacation_failed = true;
            }
            None => {}
        }
        let begun = Sorted { failure, script, has_vacation_failed, ..Sorted::default() };
        Ok(match sorted(&owner, outcome, begun, is_silent).map_err(unread)? {
            Decision::Refused(_) if is_masked => Decision::Refused(refusal("")),
            decision => decision,
        })
    }
}

/// Whether the spam filter sends the message to this account's Junk.
pub fn is_spam(target: &LocalTarget) -> bool {
    target.verdict.as_ref().is_some_and(|verdict| verdict.is_spam)
}

/// The directory keeps local parts without quotes.
fn owner_address(target: &LocalTarget) -> Address {
    let parts = target.address.rsplit_once('@');
    parts.and_then(|(user, domain)| Address::from_parts(user, domain).ok()).unwrap_or_else(|| target.recipient.clone())
}

/// Runs scripts and logs their errors. A panic keeps the message, as an error in the first line of the script `blamed` (I16).
fn run_for(
    scripts: &[&Script],
    blamed: usize,
    occasion: &Occasion,
    arrival: &Arrival,
    bodies: &Bodies,
    owner: &mut Owner<'_>,
) -> io::Result<Outcome> {
    let source = MessageSource::of(bodies, &arrival.body);
    let run = || run_all(scripts, occasion, (&mut &source, arrival.body.size), owner);
    let Some(outcome) = Step::Script.run(arrival.id, run).transpose()? else {
        let text = "internal server error while the script ran; the message was kept".to_owned();
        return Ok(Outcome::failed(&occasion.mailbox, Origin { script: blamed, line: 1 }.error(text)));
    };
    outcome.error.iter().for_each(|error| failures::report(arrival.id, owner.account, error));
    for note in &outcome.notes {
        tracing::debug!(id = %arrival.id, account = owner.account.0, %note, "Sieve");
    }
    Ok(outcome)
}

/// The first `fileinto` or `:fcc` whose folder is neither there nor to be created. Its copy goes to the inbox
/// (RFC 5228 section 4.1).
fn missing_folder(owner: &Owner<'_>, outcome: &Outcome) -> Result<Option<RunError>, ReadError> {
    for action in &outcome.actions {
        let store = match action {
            Action::Store(store) => Some(store),
            Action::Send(mail) => mail.copy.as_ref(),
            Action::Redirect(_) | Action::Reject(_) => None,
        };
        if let Some(Store { mailbox, origin, .. }) = store
            && !mailbox.create
            && !mailbox.name.eq_ignore_ascii_case(INBOX)
            && owner.folder(mailbox)?.is_none()
        {
            return Ok(Some(
                origin.error(format!("folder {:?} does not exist; the message was stored in the inbox", mailbox.name)),
            ));
        }
    }
    Ok(None)
}

fn compile_error(errors: &[ScriptError], script: usize) -> Option<RunError> {
    errors.first().map(|error| Origin { script, line: error.at.line }.error(error.text.clone()))
}

/// Whether the vacation response may answer what a script has dealt with: mail that was neither refused nor thrown away, nor answered.
fn may_answer(outcome: &Outcome) -> bool {
    let is_answered = |action: &Action| match action {
        Action::Reject(_) => true,
        Action::Send(mail) => matches!(mail.purpose, Purpose::Vacation { .. }),
        Action::Store(_) | Action::Redirect(_) => false,
    };
    !outcome.actions.is_empty() && !outcome.actions.iter().any(is_answered)
}

fn sorted(owner: &Owner<'_>, outcome: Outcome, mut sorted: Sorted, is_silent: bool) -> Result<Decision, ReadError> {
    for action in outcome.actions {
        match action {
            Action::Store(store) => sorted.copies.push(copy(owner, store)?),
            Action::Redirect(redirect) => sorted.redirects.push(redirect),
            Action::Reject(Rejection { notice: Some(notice), .. }) if !is_silent => sorted.mails.push((*notice, None)),
            Action::Reject(rejection) => return Ok(Decision::Refused(refusal(&rejection.reason))),
            Action::Send(mut mail) => {
                let kept = mail.copy.take().map(|store| copy(owner, store)).transpose()?;
                sorted.mails.push((*mail, kept));
            }
        }
    }
    for duplicate in outcome.duplicates {
        sorted.seen.push(Entry::new(duplicate.key, duplicate.seconds));
    }
    Ok(Decision::Sorted(Box::new(sorted)))
}

fn copy(owner: &Owner<'_>, store: Store) -> Result<Copy, ReadError> {
    let found = owner.folder(&store.mailbox)?;
    let (mut flags, mut keywords) = (Flags::NONE, Vec::new());
    for name in store.flags {
        match name.strip_prefix('\\') {
            Some(name) => flags |= system_flag(name).unwrap_or_default(),
            None => keywords.push(name),
        }
    }
    let is_missing = found.is_none() && !store.mailbox.create;
    // An attempt that has failed may have left a new folder without its rights.
    let is_unused =
        |name: &String| Ok(folder_by_name(owner.rows, owner.account, name)?.is_some_and(|it| it.row.uidnext == 1));
    let create = store.mailbox.create && found.as_ref().map_or(Ok::<_, ReadError>(true), is_unused)?;
    let folder = match found {
        Some(name) => name,
        None if create => owner.new_folder(&store.mailbox.name)?,
        None => store.mailbox.name,
    };
    let role = store.mailbox.special_use.as_deref().and_then(special_use);
    Ok(Copy { folder, create: create.then_some(store.origin), role, is_missing, flags, keywords, edited: store.edited })
}

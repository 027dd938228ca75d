//! What a reminder does at its time: the sent message comes to the inbox unless somebody else has answered. Pure.
//!
//! In doubt it comes: a needless reminder costs a glance, a missing one is never noticed.

use super::plan::NEW;
use crate::limits::snooze::{REMINDER_LATER_EMAILS_MAX, REMINDER_THREAD_EMAILS_MAX};
use mail_core::automatic::is_automatic;
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, FlagPatch, Patch};
use model::mailbox::lookup::{self, Email};
use model::mailbox::muting::mutes;
use model::mailbox::name::{INBOX, is_within};
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::view;
use model::{AccountId, BodyHash, Flags, FolderId, Read, ReadError};
use protocols_base::mime::{Relations, addresses, fields};
use protocols_jmap::reminder::{AWAITING, UNANSWERED};
use std::collections::BTreeSet;

/// Reads the beginning of a message; empty if that fails.
pub type Heads<'a> = &'a dyn Fn(&BodyHash) -> Vec<u8>;
/// Whether an address is one of the owner's.
pub type IsOwn<'a> = &'a dyn Fn(&str) -> bool;

/// The change that ends a pending reminder that is due.
pub fn end(
    from: &dyn Read,
    heads: Heads<'_>,
    is_own: IsOwn<'_>,
    account: AccountId,
    id: EmailId,
) -> Result<EmailChange, ReadError> {
    let is_wanted = match lookup::email(from, account, id)? {
        Some(sent) => is_kept(from, account, &sent)? && !is_answered(from, heads, is_own, account, &sent)?,
        None => false,
    };
    let (folders, clear, marks) = if is_wanted {
        let inbox = row::folder_id(from, account, INBOX)?.unwrap_or(row::NO_FOLDER);
        (vec![inbox], Flags::SEEN, vec![NEW.to_owned(), UNANSWERED.to_owned()])
    } else {
        (Vec::new(), Flags::NONE, Vec::new())
    };
    Ok(EmailChange::Update {
        id,
        mailboxes: Patch::Change { add: folders, remove: Vec::new() },
        flags: FlagPatch { set: Flags::NONE, clear },
        keywords: Patch::Change { add: marks, remove: vec![AWAITING.to_owned()] },
    })
}

/// Whether it has neither been deleted nor become a draft again.
fn is_kept(from: &dyn Read, account: AccountId, sent: &Email) -> Result<bool, ReadError> {
    let trash = view::special(from, account, Some(SpecialUse::Trash))?;
    for at in &sent.locations {
        let Some(state) = row::state(from, account, at.folder, at.uid)? else { continue };
        let Some(folder) = row::folder(from, account, at.folder)? else { continue };
        let is_in_trash = trash.as_ref().is_some_and(|trash| is_within(&folder.name, &trash.row.name));
        if !is_in_trash && !state.flags.intersects(Flags::DRAFT | Flags::DELETED) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// An answer refers to the message, and is from an address that is neither the owner's nor in their mail of the thread.
fn is_answered(
    from: &dyn Read,
    heads: Heads<'_>,
    is_own: IsOwn<'_>,
    account: AccountId,
    sent: &Email,
) -> Result<bool, ReadError> {
    let folder = |role: SpecialUse| view::special(from, account, Some(role)).map(|found| found.map(|it| it.id));
    let (own_folders, junk) = ([folder(SpecialUse::Sent)?, folder(SpecialUse::Drafts)?], folder(SpecialUse::Junk)?);
    let head = heads(&sent.hash);
    let Some(asked) = ids_in(&head, &["Message-ID"]).into_iter().next() else { return Ok(false) };
    let (mut own, mut answering) = (authors(&head), BTreeSet::<String>::new());
    own.extend(row::account(from, account)?.map(|row| row.address.to_lowercase()));
    let thread = lookup::thread(from, account, sent.thread)?.unwrap_or_default();
    let thread = thread.into_iter().rev().filter(|id| *id != sent.id).take(REMINDER_THREAD_EMAILS_MAX).collect();
    let mut is_among = |ids: Vec<EmailId>| {
        for id in ids {
            let Some(email) = lookup::email(from, account, id)? else { continue };
            let places: Vec<Option<FolderId>> = email.locations.iter().map(|at| Some(at.folder)).collect();
            let head = heads(&email.hash);
            if places.iter().any(|place| own_folders.contains(place)) {
                own.extend(authors(&head));
            } else if places.iter().any(|place| *place != junk)
                && !is_automatic(&head)
                && ids_in(&head, &["In-Reply-To", "References"]).contains(&asked)
                && !is_muted(from, account, &email)?
            {
                answering.extend(authors(&head));
            }
        }
        Ok::<_, ReadError>(answering.difference(&own).any(|author| !is_own(author.as_str())))
    };
    Ok(is_among(thread)? || is_among(later_elsewhere(from, account, sent)?)?)
}

/// Whether it has `$muted`: its owner may never have seen it.
fn is_muted(from: &dyn Read, account: AccountId, email: &Email) -> Result<bool, ReadError> {
    for at in &email.locations {
        let Some(state) = row::state(from, account, at.folder, at.uid)? else { continue };
        let Some(folder) = row::folder(from, account, at.folder)? else { continue };
        if folder.keywords.iter().enumerate().any(|(bit, name)| mutes(name) && state.flags.has_keyword(bit)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The Emails that came next in other threads, where an answer with a changed subject is.
fn later_elsewhere(from: &dyn Read, account: AccountId, sent: &Email) -> Result<Vec<EmailId>, ReadError> {
    let mut later = BTreeSet::new();
    lookup::emails(from, account, &mut |email| {
        if email.created > sent.created && email.thread != sent.thread {
            later.insert((email.created, email.id));
            if later.len() > REMINDER_LATER_EMAILS_MAX {
                later.pop_last();
            }
        }
    })?;
    Ok(later.into_iter().map(|(_, id)| id).collect())
}

fn ids_in(head: &[u8], names: &[&str]) -> Vec<Vec<u8>> {
    let named = fields(head).filter(|field| names.iter().any(|name| field.is(name)));
    named.flat_map(|field| Relations::parse(field.whole).message_ids).collect()
}

fn authors(head: &[u8]) -> BTreeSet<String> {
    let mailboxes = fields(head).filter(|field| field.is("From")).flat_map(|field| addresses(field.value));
    mailboxes.filter_map(|mailbox| mailbox.address().map(|address| address.to_lowercase())).collect()
}

#[cfg(test)]
mod tests {
    use super::super::plan::plan;
    use super::*;
    use mail_mailbox::sample::{Sample, body_of};
    use model::Reply;
    use model::mailbox::email_set::EmailChanges;
    use model::mailbox::journal::Kind;
    use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
    use model::mailbox::{MailboxCommand, Rules};
    use protocols_jmap::reminder::{is_pending, object_id};
    use protocols_jmap::snooze::Snooze;

    const UNTIL: u64 = 5_000;
    const SENT: &str = "From: shop@example.org\r\nSubject: Offer\r\nMessage-ID: <1@x>\r\n\r\n";

    /// Whether the message comes to the inbox, with one more message in the account.
    fn reminds(folder: &str, other: (&str, &str)) -> bool {
        reminds_with(folder, other, &[])
    }

    /// The same if that message has `keywords`.
    fn reminds_with(folder: &str, (other_folder, header): (&str, &str), keywords: &[&str]) -> bool {
        let other = format!("{header}\r\nSubject: Re: Offer\r\nMessage-ID: <2@x>\r\n\r\n");
        let mut sample = Sample::by(Rules::Format19);
        sample.append_threaded(folder, SENT, &[AWAITING]);
        sample.append_threaded(other_folder, &other, keywords);
        let (account, id) = (sample.account, EmailId::of(&body_of(SENT).hash));
        let action = ObjectAction::Create(Snooze { until: UNTIL, mailbox: 0 }.encode());
        let changes = vec![ObjectChange { id: object_id(id), action }];
        let changes = ObjectChanges { kind: Kind::SNOOZE, if_in_state: None, changes };
        sample.apply(MailboxCommand::Objects { account, changes });
        let heads = |hash: &BodyHash| Vec::from(if *hash == body_of(SENT).hash { SENT } else { other.as_str() });
        let is_own = |address: &str| address == "ann+tax@example.org";
        let commands = |sample: &Sample, now: u64| plan(sample.rows(), &heads, &is_own, account, now).unwrap().commands;
        assert!(commands(&sample, UNTIL - 1).is_empty());
        let [command] = <[MailboxCommand; 1]>::try_from(commands(&sample, UNTIL)).unwrap();
        assert!(matches!(sample.apply(command.clone()), Reply::Emails { .. }));
        assert!(!is_pending(sample.rows(), account, id).unwrap());
        let places = lookup::email(sample.rows(), account, id).unwrap().unwrap().locations.len();
        // The owner files it. Neither a former leader's entry nor a new plan brings it back.
        let mailboxes = Patch::Replace(vec![view::folder_id(sample.rows(), account, folder).unwrap().unwrap()]);
        let change = EmailChange::Update { id, mailboxes, flags: FlagPatch::default(), keywords: Patch::default() };
        let changes = EmailChanges { if_in_state: None, changes: vec![change] };
        sample.apply(MailboxCommand::Emails { account, changes });
        assert!(matches!(sample.apply(command), Reply::Refused(_)));
        assert!(commands(&sample, UNTIL + 1).is_empty());
        places == 2
    }

    #[test]
    fn a_muted_answer_does_not_cancel_the_reminder() {
        let answer = ("INBOX", "From: bob@example.net\r\nIn-Reply-To: <1@x>");
        assert!(reminds_with("Sent", answer, &["$Muted"]));
        assert!(!reminds_with("Sent", answer, &["work"]));
    }

    #[test]
    fn neither_another_address_of_the_owner_nor_a_bounce_is_an_answer() {
        assert!(reminds("Sent", ("INBOX", "From: Ann+Tax@example.org\r\nIn-Reply-To: <1@x>")));
        let from = |path: &str| format!("Return-Path: <{path}>\r\nFrom: daemon@example.net\r\nIn-Reply-To: <1@x>");
        assert!(reminds("Sent", ("INBOX", &from(""))));
        assert!(!reminds("Sent", ("INBOX", &from("daemon@example.net"))));
    }

    #[test]
    fn a_sent_message_comes_once_unless_another_person_has_answered() {
        let answer = "From: Bob <bob@example.net>\r\nIn-Reply-To: <1@x>";
        assert!(!reminds("Sent", ("INBOX", answer)));
        assert!(!reminds("Sent", ("INBOX", &format!("Subject: Our order\r\n{answer}"))));
        assert!(reminds("Sent", ("Junk", answer)));
        assert!(reminds("Sent", ("INBOX", &format!("{answer}\r\nAuto-Submitted: auto-replied"))));
        assert!(reminds("Sent", ("INBOX", "From: Shop@example.org\r\nIn-Reply-To: <1@x>")));
        assert!(reminds("Sent", ("Sent", "From: alias@example.org\r\nIn-Reply-To: <1@x>")));
        assert!(reminds("Sent", ("INBOX", "From: bob@example.net")));
        assert!(!reminds("Trash", ("INBOX", "From: bob@example.net")));
    }
}

//! Keeps mail of a muted thread quiet, after the scripts have decided: its copies are read and have `$muted`, and the
//! one for the inbox goes to Archive. Junk stays as it is. After a failure the mail is delivered unmuted (I16).

use crate::recipients::LocalTarget;
use crate::scripts::{Arrival, Copy, Decision, Sorted, is_spam};
use cluster::Bodies;
use mail_core::optional::Step;
use mail_core::threads::keys_of_arriving;
use model::mailbox::muting::{MUTED, is_muted, mutes};
use model::mailbox::name::INBOX;
use model::mailbox::row::SpecialUse;
use model::mailbox::thread::ThreadKeys;
use model::mailbox::view;
use model::{Flags, Read};
use protocols_sieve::{Origin, Purpose};
use std::io;

/// The folder that is taken, or created, if none has the role.
const ARCHIVE: &str = "Archive";

/// Revises the decision for each target. Blocks.
pub fn revise(
    (rows, bodies): (&dyn Read, &Bodies),
    arrival: &Arrival,
    targets: &[LocalTarget],
    decisions: &mut [Decision],
) {
    for (target, decision) in targets.iter().zip(decisions) {
        if let Err(error) = revise_one(rows, || keys_of_arriving(bodies, &arrival.at(target).body), target, decision) {
            Step::Threading.report_failure(arrival.id, error);
        }
    }
}

fn revise_one(
    rows: &dyn Read,
    keys: impl FnOnce() -> io::Result<ThreadKeys>,
    target: &LocalTarget,
    decision: &mut Decision,
) -> io::Result<()> {
    if is_spam(target) || target.is_junk || target.is_unwanted() {
        return Ok(());
    }
    let folders = view::folders(rows, target.account).map_err(io::Error::other)?;
    let has_muted = folders.iter().flat_map(|folder| &folder.row.keywords).any(|name| mutes(name));
    if !has_muted || !is_muted(rows, target.account, &keys()?).map_err(io::Error::other)? {
        return Ok(());
    }
    if *decision == Decision::AsAddressed {
        *decision =
            Decision::Sorted(Box::new(Sorted { copies: vec![Copy::as_addressed(target)], ..Sorted::default() }));
    }
    let Decision::Sorted(sorted) = decision else { return Ok(()) };
    let archive = (folders.iter().find(|folder| folder.row.special_use == Some(SpecialUse::Archive)))
        .or_else(|| folders.iter().find(|folder| folder.row.name == ARCHIVE));
    sorted.mails.retain(|(mail, _)| mail.purpose != Purpose::Notification);
    for copy in &mut sorted.copies {
        quieten(copy, archive.map(|folder| folder.row.name.as_str()));
    }
    Ok(())
}

fn quieten(copy: &mut Copy, archive: Option<&str>) {
    if copy.is_missing || copy.folder.eq_ignore_ascii_case(INBOX) {
        archive.unwrap_or(ARCHIVE).clone_into(&mut copy.folder);
        copy.is_missing = false;
        copy.create = archive.is_none().then_some(Origin { script: 0, line: 1 });
        copy.role = Some(SpecialUse::Archive);
    }
    // A folder that cannot be created is the inbox, where read mail would be overlooked.
    if copy.create.is_none() {
        copy.flags |= Flags::SEEN;
    }
    if !copy.keywords.iter().any(|name| mutes(name)) {
        copy.keywords.push(MUTED.to_owned());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::sample::{Sample, body_of, keys_of};
    use model::mailbox::{LocalRecipient, MailboxCommand, Rules};
    use model::{MessageId, Refusal, Reply};
    use protocols_base::address::Address;

    const FIRST: &str = "Subject: Lunch\r\nMessage-ID: <1@x>\r\n\r\n";
    const REPLY: &str = "Subject: Re: Lunch\r\nMessage-ID: <2@x>\r\nReferences: <1@x>\r\n\r\n";
    const SAME_SUBJECT: &str = "Subject: Re: Lunch\r\nMessage-ID: <3@x>\r\n\r\n";

    fn account(keywords: &[&str]) -> (Sample, LocalTarget) {
        let mut sample = Sample::by(Rules::Format19);
        sample.append_threaded("INBOX", FIRST, keywords);
        let recipient = Address::parse("ann@example.org").unwrap();
        let target = LocalTarget::new(sample.account, "ann@example.org".into(), recipient, None);
        (sample, target)
    }

    /// The copy of a muted message; `None` if the decision stands.
    fn revised(sample: &Sample, target: &LocalTarget, message: &str) -> Option<Copy> {
        let mut decision = Decision::AsAddressed;
        revise_one(sample.rows(), || Ok(keys_of(message)), target, &mut decision).unwrap();
        let Decision::Sorted(sorted) = decision else { return None };
        sorted.copies.into_iter().next()
    }

    #[test]
    fn only_mail_of_the_muted_thread_leaves_the_inbox() {
        let (sample, target) = account(&["$Muted"]);
        let copy = revised(&sample, &target, REPLY).unwrap();
        assert_eq!((copy.folder.as_str(), &copy.keywords[..]), (ARCHIVE, &[MUTED.to_owned()][..]));
        assert_eq!(revised(&sample, &target, SAME_SUBJECT), None);
        assert_eq!(revised(&sample, &LocalTarget { is_junk: true, ..target }, REPLY), None);
        for keywords in [&[][..], &["$muted", "$followed"][..]] {
            let (sample, target) = account(keywords);
            assert_eq!(revised(&sample, &target, REPLY), None);
        }
    }

    #[test]
    fn a_filed_copy_keeps_its_folder_and_a_missing_archive_is_created() {
        let (_, target) = account(&[]);
        let mut filed = Copy { folder: "Lists".into(), ..Copy::as_addressed(&target) };
        quieten(&mut filed, Some(ARCHIVE));
        assert_eq!((filed.folder.as_str(), filed.flags), ("Lists", Flags::SEEN));
        let mut kept = Copy::as_addressed(&target);
        quieten(&mut kept, None);
        assert_eq!((kept.folder.as_str(), kept.create.is_some(), kept.flags), (ARCHIVE, true, Flags::NONE));
    }

    #[test]
    fn the_shortcut_is_refused_for_a_muted_thread_alone() {
        let (mut sample, target) = account(&["$muted"]);
        for (number, text, is_refused) in [(1, REPLY, true), (2, SAME_SUBJECT, false)] {
            let message = MessageId::new(1_000_000_000_000, [number; 10]);
            let recipients = vec![LocalRecipient { account: target.account, folder: None }];
            let command = MailboxCommand::DeliverUnfiltered { message, body: body_of(text), recipients };
            let reply = sample.apply_threaded(text, command);
            assert_eq!(matches!(reply, Reply::Refused(Refusal::Stale)), is_refused, "{reply:?}");
        }
    }
}

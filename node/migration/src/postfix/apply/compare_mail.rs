//! Compares each login's mail on the old host with its account here, and changes neither.
//!
//! The old INBOX has 10 messages and the one here has 7. If the user has moved or deleted 3, nothing is missing. So a
//! folder's count here is that of its messages which an import has brought, wherever they are now ([`Brought`]).
//!
//! The old host is in use. It is counted before the copying, so that new mail is not missing, and again after a
//! shortfall, so that mail which was deleted there meanwhile is not missing either.

use super::super::change::{Change, Store};
use super::super::plan::{Login, Plan};
use super::super::programs::Doveadm;
use super::super::report::{Findings, Status};
use super::old_mail::{self, Unanswered};
use super::{Mode, Node, mail};
use crate::names::{assign_uses, targets};
use crate::record::{Brought, Comparison};
use crate::source::SourceFolder;
use crate::{Owner, Report, Source, Stop};
use model::mailbox::name::INBOX;
use node_server::admin::{ClientError, FolderItem, TransferClient};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// Messages by [`folder_key`].
type Counts = BTreeMap<String, u64>;

/// The old host's mail before the copying.
#[derive(Default)]
pub(super) struct Census {
    doveadm: Option<Doveadm>,
    mailboxes: Vec<Mailbox>,
    /// Logins by what could not be checked for them.
    unchecked: BTreeMap<&'static str, Vec<String>>,
}

struct Mailbox {
    address: String,
    login: String,
    /// Dovecot's comes first.
    stores: Vec<(Store, PathBuf, Owner)>,
    /// `None` if only our own readers count.
    of_dovecot: Option<Counts>,
    before: Counts,
}

const NO_DOVECOT: &str = "POP3 ids, and mail outside the files that the import found, since Dovecot could not be asked";
const MBOX: &str = "Dovecot's own counts, since it writes to the mbox files that it opens, for";
const NO_COUNTS: &str = "Dovecot's own counts and the POP3 ids of";
const NO_IDS: &str = "the POP3 ids of";
const DISABLED: &str = "the mail of disabled users, whose homes Dovecot does not tell:";
const NO_RECORD: &str = "the mail of accounts that this node has no record of importing:";
/// Enough to try one by hand.
const LOGINS_NAMED_MAX: usize = 3;

impl Node {
    /// Before the mail is copied.
    pub(super) fn count_old_mail(&self, plan: &Plan) -> Census {
        let mut stores = BTreeMap::<&String, Vec<_>>::new();
        for step in &plan.steps {
            if let Change::Mail { address, store: store @ (Store::Maildir | Store::Mbox), path, owner } = &step.change {
                stores.entry(address).or_default().push((*store, path.clone(), *owner));
            }
        }

        let mut census = Census { doveadm: plan.doveadm.clone(), ..Census::default() };
        let mut seen = BTreeSet::new();
        for Login { address, login, is_known, has_store } in plan.logins.iter().filter(|it| seen.insert(&it.address)) {
            let stores = stores.remove(address).unwrap_or_default();
            let is_mbox = stores.first().is_some_and(|(store, ..)| *store == Store::Mbox);
            let (address, login) = (address.clone(), login.clone());
            let mut mailbox = Mailbox { address, login, stores, of_dovecot: None, before: Counts::new() };

            // Dovecot would create a store that is missing.
            match plan.doveadm.as_ref().filter(|_| *has_store) {
                Some(_) if is_mbox => census.unchecked.entry(MBOX).or_default().push(mailbox.login.clone()),
                Some(doveadm) => match self.ask(doveadm, &mailbox.login) {
                    Ok(counts) => mailbox.of_dovecot = Some(counts),
                    Err(error) => {
                        census.unchecked.entry(NO_COUNTS).or_default().push(format!("{} ({error})", mailbox.login));
                    }
                },
                None if !is_known && mailbox.stores.is_empty() && self.disabled.contains(&mailbox.address) => {
                    census.unchecked.entry(DISABLED).or_default().push(mailbox.login.clone());
                }
                None => {}
            }
            mailbox.before = mailbox.of_dovecot.clone().unwrap_or_else(|| self.count_files(&mailbox));
            census.mailboxes.push(mailbox);
        }
        census
    }

    /// After the mail is copied, or in its place. Fails only if the node is gone.
    pub(super) fn compare_mail(
        &self,
        mut census: Census,
        mode: Mode,
        findings: &mut Findings,
    ) -> Result<(), ClientError> {
        for mailbox in std::mem::take(&mut census.mailboxes) {
            // An import has given such accounts a line of their own, and a missing one is a dead address.
            let is_here = self.accounts.contains(&mailbox.address) || self.new_accounts.contains(&mailbox.address);
            let doubt = self.refused.get(&mailbox.address);
            match doubt.filter(|_| mode == Mode::Check && mailbox.before.values().any(|count| *count > 0)) {
                Some(_) if self.lacks_record() => {
                    census.unchecked.entry(NO_RECORD).or_default().push(mailbox.login.clone())
                }
                Some(doubt) => {
                    findings.add(Status::Error, &mailbox.address, format!("no mail has come: {}", doubt.text()))
                }
                None => {}
            }
            if !is_here || doubt.is_some() {
                continue;
            }

            match self.compare_mailbox(&mailbox, &mut census, findings) {
                Ok(()) => findings.compared.logins += 1,
                Err(Stop::Node(error)) if !error.is_refusal() => return Err(error),
                Err(stop) => findings.add(Status::Error, &mailbox.login, format!("mail cannot be compared: {stop}")),
            }
        }

        if !self.disabled.is_empty() {
            let text = "a disabled account still gets mail; to refuse that: mailnode route add ADDRESS=reject";
            findings.add(Status::NotCarried, "accounts", text);
        }
        if census.doveadm.is_none() && findings.compared.logins > 0 {
            findings.unchecked(NO_DOVECOT);
        }
        for (text, mut logins) in census.unchecked {
            let more = logins.len().saturating_sub(LOGINS_NAMED_MAX);
            let more = if more == 0 { String::new() } else { format!(" and {more} more") };
            logins.truncate(LOGINS_NAMED_MAX);
            findings.unchecked(format!("{text} {}{more}", logins.join(", ")));
        }
        Ok(())
    }

    fn ask(&self, doveadm: &Doveadm, login: &str) -> Result<Counts, Unanswered> {
        let mut counts = Counts::new();
        for (name, messages) in old_mail::folders(doveadm, &self.folders, login)? {
            *counts.entry(folder_key(&name)).or_default() += messages;
        }
        Ok(counts)
    }

    /// The second count reports a store that cannot be read.
    fn count_files(&self, mailbox: &Mailbox) -> Counts {
        let (mut counts, mut report) = (Counts::new(), Report::default());
        let brought = self.ledger.owner(&mailbox.address).0.and_then(|id| Brought::read(&self.data, id).ok());
        let brought = brought.unwrap_or_default();
        for (store, path, owner) in &mailbox.stores {
            let Ok(mut source) = mail::open(*store, path, *owner, brought.unfinished(), None) else { continue };
            for (at, folder) in source.folders(&mut report).unwrap_or_default().iter().enumerate() {
                let (messages, _) = source.totals(at, &mut report).unwrap_or_default();
                *counts.entry(folder_key(&folder.levels.join("/"))).or_default() += messages;
            }
        }
        counts
    }

    fn compare_mailbox(&self, mailbox: &Mailbox, census: &mut Census, findings: &mut Findings) -> Result<(), Stop> {
        if mailbox.before.values().all(|count| *count == 0) {
            return Ok(());
        }
        let address = self.renames.current(&mailbox.address);
        let id = self.ledger.owner(&mailbox.address).0;
        let mut brought = id.map_or_else(|| Ok(Brought::default()), |id| Brought::read(&self.data, id))?;
        if brought.is_new() {
            brought.adopt(&mut TransferClient::open(&self.data, &address)?)?;
        }

        let (listed, mut found) = count_brought(mailbox, &mut brought)?;
        let here = TransferClient::open(&self.data, &address)?.folders()?;
        self.count_unread(mailbox, &listed, &here, &mut found);
        let found = |name: &String| found.get(name).copied().unwrap_or(0);

        let doveadm = census.doveadm.as_ref().filter(|_| mailbox.of_dovecot.is_some());
        if mailbox.before.iter().any(|(name, count)| found(name) < *count) {
            let after = doveadm.map_or(Ok(listed), |doveadm| self.ask(doveadm, &mailbox.login));
            let after = after.as_ref().unwrap_or(&mailbox.before);
            for (name, before) in &mailbox.before {
                let (there, here) = (after.get(name).map_or(0, |after| *after.min(before)), found(name));
                if here < there {
                    let text = format!(
                        "mail of {} is missing in {name}: the old host has {}, and {} come \
                         here; run the import again, or copy them with `mailnode import imap`",
                        mailbox.login,
                        mail_core::units::count(there, "message", "messages"),
                        mail_core::units::count(here, "has", "have")
                    );
                    findings.add(Status::Error, &address, text);
                }
            }
        }

        let Some(doveadm) = doveadm.filter(|_| self.folders.serves_pop3) else { return Ok(()) };
        if let Err(login) = self.compare_pop3_ids(doveadm, mailbox, &mut brought, findings)? {
            census.unchecked.entry(NO_IDS).or_default().push(login);
        }
        Ok(())
    }

    /// Mail that the import cannot read, as in mdbox, comes by IMAP. Only the folders here can be counted for it.
    fn count_unread(&self, mailbox: &Mailbox, listed: &Counts, here: &[FolderItem], found: &mut Counts) {
        let folder = |(name, messages): (&String, &u64)| SourceFolder {
            levels: name.split('/').map(str::to_owned).collect(),
            messages: *messages,
            ..SourceFolder::default()
        };
        let mut folders = Vec::from_iter(mailbox.before.iter().map(folder));
        assign_uses(&mut folders, &self.folders.uses);

        let total: u64 = here.iter().map(|folder| folder.messages).sum();
        let may_be_moved = mailbox.stores.is_empty() && total >= mailbox.before.values().sum();
        for ((name, there), target) in mailbox.before.iter().zip(targets(&folders, here, None)) {
            if !listed.contains_key(name) {
                let same = here.iter().filter(|it| folder_key(&it.name) == folder_key(&target.name));
                found.insert(name.clone(), if may_be_moved { *there } else { same.map(|it| it.messages).sum() });
            }
        }
    }

    /// The inner error names the login, and why its ids were not compared.
    fn compare_pop3_ids(
        &self,
        doveadm: &Doveadm,
        mailbox: &Mailbox,
        brought: &mut Brought,
        findings: &mut Findings,
    ) -> Result<Result<(), String>, Stop> {
        let (login, address) = (&mailbox.login, self.renames.current(&mailbox.address));
        let Some((store, path, owner)) = mailbox.stores.first() else {
            return Ok(Err(format!("{login} (the import cannot read the mail)")));
        };
        // First, so that a message which is deleted there meanwhile is not among the items.
        let old_ids = match old_mail::pop3_ids(doveadm, &self.folders, login) {
            Ok(ids) => ids,
            Err(error) => return Ok(Err(format!("{login} ({error})"))),
        };

        let (mut source, mut report) =
            (mail::open(*store, path, *owner, brought.unfinished(), None)?, Report::default());
        let Some(at) = source.folders(&mut report)?.iter().position(|it| it.levels == [INBOX]) else {
            return Ok(Ok(()));
        };
        let items = source.items(at, &mut report)?;
        let mut node = TransferClient::open(&self.data, &address)?;
        let Some(inbox) = node.folders()?.into_iter().find(|it| it.name == INBOX) else { return Ok(Ok(())) };
        let pairs = brought.inbox_uids(&mut node, inbox.id, &items)?;

        // Mail from after the first run has another UID here, and an id of the node's own form cannot always be kept.
        let has_uids = source.uids().is_some_and(|(uidvalidity, _)| uidvalidity == inbox.uidvalidity);
        let is_kept = |uid: &u32| brought.pop3_ids(inbox.uidvalidity).is_some_and(|ids| ids.contains_key(uid));
        let is_late = |(there, here): &&(u32, u32)| has_uids && there != here && !is_kept(here);
        let differing = pairs.iter().filter(|(_, uid)| !old_ids.contains(&brought.pop3_id(inbox.uidvalidity, *uid)));
        let (late, wrong): (Vec<_>, Vec<_>) = differing.partition(is_late);

        let again = "a POP3 client that has them will download them once more";
        if let Some((_, uid)) = wrong.first() {
            let text = format!(
                "POP3 ids of {login} differ for {} of {} messages, such as {} here, so {again}; set \
                 `pop3_save_uidl = yes` in Dovecot, let the client connect, and run the import again",
                wrong.len(),
                pairs.len(),
                brought.pop3_id(inbox.uidvalidity, *uid)
            );
            findings.add(Status::Error, &address, text);
        }
        if !late.is_empty() {
            let text = format!("new POP3 ids for mail that came after the first import: {}; {again}", late.len());
            findings.add(Status::NotCarried, &address, text);
        }
        Ok(Ok(()))
    }
}

/// The messages that our readers find now, and those of them that an import has brought.
fn count_brought(mailbox: &Mailbox, brought: &mut Brought) -> Result<(Counts, Counts), Stop> {
    let mut sources = Vec::<Box<dyn Source>>::new();
    for (store, path, owner) in &mailbox.stores {
        sources.push(mail::open(*store, path, *owner, brought.unfinished(), None)?);
    }

    let (mut listed, mut found) = (Counts::new(), Counts::new());
    for (levels, (all, known)) in Comparison::new(brought).tally(&mut sources)? {
        let name = folder_key(&levels.join("/"));
        *listed.entry(name.clone()).or_default() += all;
        *found.entry(name).or_default() += known;
    }
    Ok((listed, found))
}

/// The same for Dovecot's name of a folder and for ours, whichever separator each has, and with `listescape`.
fn folder_key(name: &str) -> String {
    let name = name.replace("\\2e", "/").replace("\\2f", "/").replace('.', "/");
    if name.eq_ignore_ascii_case(INBOX) { INBOX.to_owned() } else { name }
}

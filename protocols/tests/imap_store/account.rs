//! The mailboxes of one account in memory: answers every request of the machine. Keeps the contract of
//! `protocols_imap::store` to the letter, so that it can stand for a real store.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use protocols_base::store::StoreError;
use protocols_imap::fetch::{SectionContent, section_content};
use protocols_imap::store::{
    Absent, AccountChanges, AclAction, Copied, FlagNames, Flags, FolderId, Limited, MailboxInfo, Metadata, ModSeq,
    PartFolder, PartSource, Quotas, Reply, Request, Rights, Selected, SpecialUse, StoreMode, Uid, UidSet,
};

use super::folder::{Arrival, Folder, Message};

/// A message being appended.
pub struct Draft {
    pub flags: FlagNames,
    /// `None`: now.
    pub internaldate: Option<i64>,
    pub body: Vec<u8>,
}

/// The account.
pub struct Account {
    pub folders: BTreeMap<String, Folder>,
    pub subscriptions: BTreeSet<String>,
    /// Names without folder: deleted while they had children.
    pub names: BTreeSet<String>,
    /// Folders changed since the driver last looked.
    pub touched: BTreeSet<FolderId>,
    /// Counts changes of the list of mailboxes and subscriptions.
    pub lists: u64,
    /// The next request fails so.
    pub failure: Option<StoreError>,
    /// There is no quorum: what is here can be read.
    pub alone: bool,
    /// After how many messages the next MOVE loses its quorum.
    pub moves_max: Option<usize>,
    /// Seconds since 1970.
    pub now: i64,
    /// Deleted by another client as soon as the counts of mailboxes are asked for.
    pub vanishing: Option<String>,
    pub metadata: BTreeMap<Option<String>, Metadata>,
    url_keys: u32,
    /// May set quotas.
    pub admin: bool,
    quota: (Option<u64>, Option<u64>),
    /// What the user may do in mailboxes of others; everything where nothing is said.
    pub limited: BTreeMap<String, Rights>,
    /// Rights of others by mailbox and identifier.
    acls: BTreeMap<(String, String), Rights>,
    next_folder: FolderId,
    next_email: u64,
}

/// Seconds since 1970 at which everything begins here.
pub const NOW: i64 = 1_000_000_000;

impl Account {
    /// With INBOX and the usual special folders.
    pub fn new() -> Self {
        let mut account = Self {
            folders: BTreeMap::new(),
            subscriptions: BTreeSet::new(),
            names: BTreeSet::new(),
            touched: BTreeSet::new(),
            lists: 0,
            failure: None,
            alone: false,
            moves_max: None,
            now: NOW,
            vanishing: None,
            metadata: BTreeMap::new(),
            url_keys: 0,
            admin: false,
            quota: (Some(1_024_000), Some(1000)),
            limited: BTreeMap::new(),
            acls: BTreeMap::new(),
            next_folder: FolderId(1),
            next_email: 1,
        };
        account.add_folder("INBOX", None);
        account.add_folder("Sent", Some(SpecialUse::Sent));
        account.add_folder("Trash", Some(SpecialUse::Trash));
        account.subscriptions.insert("INBOX".into());
        account
    }

    fn add_folder(&mut self, name: &str, special_use: Option<SpecialUse>) -> FolderId {
        let id = self.next_folder;
        self.next_folder.0 += 1;
        let folder = Folder {
            id,
            uidvalidity: 1000 + id.0 as u32,
            uidnext: 1,
            modseq: 1,
            messages: BTreeMap::new(),
            keywords: Arc::default(),
            expunged: Vec::new(),
            overtaking: Vec::new(),
            forgotten: 0,
            special_use,
        };
        self.folders.insert(name.to_owned(), folder);
        id
    }

    /// Puts a message into a folder as a delivery would.
    pub fn deliver(&mut self, name: &str, draft: Draft) -> Option<Uid> {
        self.append(name, vec![draft]).ok()?;
        self.folders.get(name).map(|folder| folder.uidnext - 1)
    }

    fn arrival(&mut self, internaldate: Option<i64>, body: Vec<u8>) -> Arrival {
        let email_id = format!("M{}", self.next_email).into();
        self.next_email += 1;
        Arrival { internaldate: internaldate.unwrap_or(self.now), savedate: self.now, email_id, body: Arc::new(body) }
    }

    /// A folder by id.
    pub fn folder(&mut self, id: FolderId) -> Result<&mut Folder, StoreError> {
        self.folders.values_mut().find(|folder| folder.id == id).ok_or(StoreError::NonExistent)
    }

    fn named(&mut self, name: &str) -> Result<&mut Folder, StoreError> {
        self.folders.get_mut(name).ok_or(StoreError::NonExistent)
    }

    /// Answers a request; appends, fetches and searches are the connection's.
    pub fn answer(&mut self, request: Request) -> Result<Reply, StoreError> {
        let is_shown = matches!(
            request,
            Request::OpenAccount { .. }
                | Request::Deselect { .. }
                | Request::CloseAccount
                | Request::Select { .. }
                | Request::Peek { .. }
                | Request::List
                | Request::Status { .. }
        );
        if self.alone && !is_shown {
            return Err(StoreError::NoQuorum);
        }
        if matches!(
            request,
            Request::Create { .. } | Request::Delete { .. } | Request::Rename { .. } | Request::Subscribe { .. }
        ) {
            self.lists += 1;
        }
        match request {
            Request::OpenAccount { authzid: Some(_), .. } => Err(StoreError::NotPermitted),
            Request::OpenAccount { .. } | Request::CloseAccount | Request::Deselect { .. } => Ok(Reply::Done),
            Request::Select { name, since, .. } => self.select(&name, since),
            Request::Changes { folder, since, .. } => self.folder(folder).map(|folder| folder.changes(since)),
            Request::Vanished { folder, since } => Ok(Reply::Vanished(self.folder(folder)?.vanished(since))),
            Request::Peek { name } => self.select(&name, None),
            Request::ForgetAccountChanges => Ok(Reply::Done),
            Request::List => Ok(Reply::Mailboxes(self.list())),
            Request::Metadata { mailbox } => {
                if let Some(name) = &mailbox {
                    self.named(name)?;
                }
                Ok(Reply::Metadata(self.metadata.get(&mailbox).cloned().unwrap_or_default()))
            }
            Request::SetMetadata { mailbox, entries } => {
                if let Some(name) = &mailbox {
                    self.named(name)?;
                }
                let metadata = self.metadata.entry(mailbox).or_default();
                if metadata.len() + entries.len() > 10 {
                    return Err(protocols_base::store::Limit::new(10, "metadata entries of a mailbox").into());
                }
                for (name, value) in entries {
                    match value {
                        Some(value) => metadata.insert(name, value),
                        None => metadata.remove(&name),
                    };
                }
                self.lists += 1;
                Ok(Reply::Done)
            }
            Request::MetadataOf { mailboxes, entries } => {
                let found = |name: String| {
                    self.folders.get(&name)?;
                    let mut found = self.metadata.get(&Some(name)).cloned().unwrap_or_default();
                    found.retain(|entry, _| entries.contains(entry));
                    Some(found)
                };
                Ok(Reply::MetadataOf(mailboxes.into_iter().map(found).collect()))
            }
            // The token is the number of times that keys were reset.
            Request::AuthorizeUrl(url) if url.user != "ann" => Err(StoreError::NotPermitted),
            Request::AuthorizeUrl(url) => {
                self.named(url.message.mailbox.as_deref().unwrap_or_default())?;
                Ok(Reply::UrlAuthorized(format!("{}:internal:{}", url.rump, self.url_keys)))
            }
            Request::FetchUrl(url) if url.token != Some(self.url_keys.to_string()) => Ok(Reply::UrlData(None)),
            Request::FetchUrl(url) => {
                let message = url.message;
                let folder =
                    PartFolder::Named { name: message.mailbox.unwrap_or_default(), uidvalidity: message.uidvalidity };
                let (uid, section, partial) = (message.uid, message.section, message.partial);
                let part = self.part(&PartSource { folder, uid, section, partial, bytes_max: u64::MAX });
                Ok(Reply::UrlData(part.ok()))
            }
            Request::ResetUrlKeys { .. } => {
                self.url_keys += 1;
                Ok(Reply::Done)
            }
            Request::SetQuota { .. } if !self.admin => Err(StoreError::NotPermitted),
            Request::SetQuota { bytes, messages } => {
                self.quota = (bytes, messages);
                Ok(Reply::Done)
            }
            Request::Quota => {
                let messages = self.folders.values().map(|folder| folder.messages.len() as u64).sum();
                let bytes = self.folders.values().map(|folder| folder.status().size_bytes).sum();
                Ok(Reply::Quota(Quotas {
                    storage: self.quota.0.map(|limit| Limited { used: bytes, limit }),
                    messages: self.quota.1.map(|limit| Limited { used: messages, limit }),
                    mailboxes: Limited { used: self.folders.len() as u64, limit: 10_000 },
                }))
            }
            Request::Status { names, .. } => {
                if let Some(name) = self.vanishing.take() {
                    self.delete(&name)?;
                }
                Ok(Reply::Statuses(names.iter().map(|name| self.folders.get(name).map(Folder::status)).collect()))
            }
            Request::Create { name, special_use } => self.create(&name, special_use),
            Request::Delete { name } => self.delete(&name),
            Request::Rename { from, to } => self.rename(&from, &to),
            Request::Subscribe { name, subscribed } => {
                if subscribed {
                    self.subscriptions.insert(name);
                } else {
                    self.subscriptions.remove(&name);
                }
                Ok(Reply::Done)
            }
            Request::AppendStart { mailbox, size_bytes, .. } => {
                self.named(&mailbox)?;
                if size_bytes > 1_000_000 { Err(StoreError::OverQuota) } else { Ok(Reply::Done) }
            }
            Request::Store { folder, uids, action, flags, unchanged_since } => {
                self.touched.insert(folder);
                self.folder(folder)?.store(&uids, action, &flags, unchanged_since)
            }
            Request::Copy { folder, uids, absent, to } => {
                self.check_absent(folder, &uids, absent)?;
                self.copy(folder, &uids, &to)
            }
            Request::Move { folder, uids, absent, to } => {
                self.check_absent(folder, &uids, absent)?;
                let moves_max = self.moves_max.take();
                let uids: UidSet = uids.iter().take(moves_max.unwrap_or(usize::MAX)).collect();
                let mut copied = self.copy(folder, &uids, &to)?;
                if let (Reply::Copied(copied), Some(_)) = (&mut copied, moves_max) {
                    (copied.is_partial, self.alone) = (true, true);
                }
                self.folder(folder)?.expunge(|message| uids.contains(message.state.uid));
                self.touched.insert(folder);
                Ok(copied)
            }
            Request::Acl { mailbox, action } => self.acl(mailbox, action),
            Request::Expunge { folder, .. } if !self.may_expunge(folder) => Err(StoreError::NotPermitted),
            Request::Expunge { folder, uids } => {
                self.touched.insert(folder);
                self.folder(folder)?.expunge(|message| {
                    uids.contains(message.state.uid) && message.state.flags.contains(Flags::DELETED)
                });
                Ok(Reply::Done)
            }
            Request::AccountChanges { .. }
            | Request::AppendPart(_)
            | Request::AppendCommit { .. }
            | Request::Fetch(_)
            | Request::Search(_)
            | Request::Order(_) => Err(StoreError::Internal),
        }
    }

    fn select(&mut self, name: &str, since: Option<(u32, ModSeq)>) -> Result<Reply, StoreError> {
        let (stale, rights) = (self.alone, self.rights(name));
        let folder = self.named(name)?;
        let vanished = since.filter(|since| since.0 == folder.uidvalidity).and_then(|since| folder.vanished(since.1));
        Ok(Reply::Selected(Box::new(Selected {
            folder: folder.id,
            uidvalidity: folder.uidvalidity,
            uidnext: folder.uidnext,
            highest_modseq: folder.modseq,
            messages: Arc::new(folder.messages.values().map(|message| message.state).collect()),
            keywords: folder.keywords.clone(),
            rights,
            has_own_seen: name.starts_with("Other Users/"),
            stale,
            vanished,
        })))
    }

    /// Without MODSEQ, so that each answer has all counts.
    pub fn changes(&self, with_names: bool) -> AccountChanges {
        let counts = self.folders.values().map(Folder::status).collect();
        let mailboxes = with_names.then(|| self.list());
        AccountChanges { modseq: 0, counts, mailboxes, ..AccountChanges::default() }
    }

    /// Names of entries that are other ones than `before`.
    pub fn changed_metadata(
        &self,
        before: &BTreeMap<Option<String>, Metadata>,
    ) -> Vec<(Option<FolderId>, Vec<String>)> {
        let (empty, mut changed) = (Metadata::new(), Vec::new());
        for (mailbox, now) in &self.metadata {
            let before = before.get(mailbox).unwrap_or(&empty);
            let names: BTreeSet<&String> = before.keys().chain(now.keys()).collect();
            let names: Vec<String> =
                names.into_iter().filter(|name| before.get(*name) != now.get(*name)).cloned().collect();
            let folder = mailbox.as_ref().and_then(|name| self.folders.get(name)).map(|folder| folder.id);
            if !names.is_empty() && folder.is_some() == mailbox.is_some() {
                changed.push((folder, names));
            }
        }
        changed
    }

    fn list(&self) -> Vec<MailboxInfo> {
        let mut names: BTreeSet<&String> = self.folders.keys().collect();
        names.extend(&self.subscriptions);
        names.extend(&self.names);
        let info = |name: &String| MailboxInfo {
            name: name.clone(),
            folder: self.folders.get(name).map(|folder| folder.id),
            subscribed: self.subscriptions.contains(name),
            no_select: self.names.contains(name),
            special_use: self.folders.get(name).and_then(|folder| folder.special_use),
            rights: self.rights(name),
        };
        names.into_iter().map(info).collect()
    }

    fn rights(&self, name: &str) -> Rights {
        self.limited.get(name).copied().unwrap_or(Rights::ALL)
    }

    fn may_expunge(&self, id: FolderId) -> bool {
        let named = self.folders.iter().find(|(_, folder)| folder.id == id);
        named.is_none_or(|(name, _)| self.rights(name).contains(Rights::EXPUNGE))
    }

    /// The owner is ann; bob is the only other user.
    fn acl(&mut self, mailbox: String, action: AclAction) -> Result<Reply, StoreError> {
        self.named(&mailbox)?;
        let rights = self.rights(&mailbox);
        if action != AclAction::Mine && !rights.contains(Rights::ADMINISTER) {
            return Err(StoreError::NotPermitted);
        }
        Ok(match action {
            AclAction::Mine => Reply::Rights(rights),
            AclAction::Get => {
                let others = self.acls.iter().filter(|((name, _), _)| *name == mailbox);
                let others = others.map(|((_, identifier), rights)| (identifier.clone(), *rights));
                Reply::Acl([("ann".to_owned(), Rights::ALL)].into_iter().chain(others).collect())
            }
            AclAction::Required(identifier) => {
                Reply::Rights(if identifier == "ann" { Rights::ALL } else { Rights::NONE })
            }
            AclAction::Set { identifier, .. } if identifier != "bob" => return Err(StoreError::Cannot),
            AclAction::Set { identifier, mode, rights } => {
                let key = (mailbox, identifier);
                let before = self.acls.remove(&key).unwrap_or_default();
                let after = match mode {
                    StoreMode::Replace => rights,
                    StoreMode::Add => before | rights,
                    StoreMode::Remove => before & !rights,
                };
                if after != Rights::NONE {
                    self.acls.insert(key, after);
                }
                Reply::Done
            }
        })
    }

    fn create(&mut self, name: &str, special_use: Option<SpecialUse>) -> Result<Reply, StoreError> {
        if self.folders.contains_key(name) {
            return Err(StoreError::AlreadyExists);
        }
        // Each use is given once.
        let is_given = self.folders.values().any(|folder| folder.special_use == special_use);
        if special_use.is_some() && is_given {
            return Err(StoreError::UseAttribute);
        }
        self.names.remove(name);
        for (at, _) in name.match_indices('/') {
            if !self.folders.contains_key(&name[..at]) && !self.names.contains(&name[..at]) {
                self.add_folder(&name[..at], None);
            }
        }
        Ok(Reply::Created { folder: self.add_folder(name, special_use) })
    }

    fn delete(&mut self, name: &str) -> Result<Reply, StoreError> {
        let below = format!("{name}/");
        let has_children = self.folders.keys().chain(&self.names).any(|other| other.starts_with(&below));
        if self.names.contains(name) {
            if has_children {
                return Err(StoreError::Cannot);
            }
            self.names.remove(name);
            return Ok(Reply::Done);
        }
        let folder = self.folders.remove(name).ok_or(StoreError::NonExistent)?;
        if has_children {
            self.names.insert(name.to_owned());
        }
        self.touched.insert(folder.id);
        Ok(Reply::Done)
    }

    fn check_absent(&mut self, folder: FolderId, uids: &UidSet, absent: Absent) -> Result<(), StoreError> {
        let folder = self.folder(folder)?;
        let is_gone = uids.iter().any(|uid| !folder.messages.contains_key(&uid));
        if is_gone && absent == Absent::Refused { Err(StoreError::Gone) } else { Ok(()) }
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<Reply, StoreError> {
        if self.folders.contains_key(to) {
            return Err(StoreError::AlreadyExists);
        }
        if from == "INBOX" {
            self.add_folder(to, None);
            let inbox = self.named("INBOX")?.id;
            self.copy(inbox, &UidSet::range(1, Uid::MAX), to)?;
            self.touched.insert(inbox);
            self.folder(inbox)?.expunge(|_| true);
            return Ok(Reply::Done);
        }
        self.named(from)?;
        let below = format!("{from}/");
        let names: Vec<String> =
            self.folders.keys().filter(|name| *name == from || name.starts_with(&below)).cloned().collect();
        for name in names {
            if let Some(folder) = self.folders.remove(&name) {
                self.folders.insert(format!("{to}{}", &name[from.len()..]), folder);
            }
        }
        Ok(Reply::Done)
    }

    fn copy(&mut self, from: FolderId, uids: &UidSet, to: &str) -> Result<Reply, StoreError> {
        let savedate = self.now;
        let source = self.folder(from)?;
        let keywords = source.keywords.clone();
        let messages: Vec<Message> =
            source.messages.values().filter(|message| uids.contains(message.state.uid)).cloned().collect();
        let target = self.named(to)?;
        let mut copied = Copied { uidvalidity: target.uidvalidity, ..Copied::default() };
        for message in messages {
            let (source, flags) = (message.state.uid, flag_names(message.state.flags, &keywords));
            let Message { internaldate, email_id, body, .. } = message;
            let uid = target.add(&flags, Arrival { internaldate, savedate, email_id, body });
            copied.pairs.push((source, uid));
        }
        let id = target.id;
        self.touched.insert(id);
        Ok(Reply::Copied(copied))
    }

    /// The octets of a part of a message.
    pub fn part(&mut self, source: &PartSource) -> Result<Vec<u8>, StoreError> {
        let PartSource { folder, uid, section, partial, .. } = source;
        let folder = match folder {
            PartFolder::Id(id) => self.folder(*id)?,
            PartFolder::Named { name, uidvalidity } => {
                let folder = self.named(name)?;
                let is_other = uidvalidity.is_some_and(|uidvalidity| uidvalidity != folder.uidvalidity);
                if is_other { Err(StoreError::NonExistent) } else { Ok(folder) }?
            }
        };
        let message = folder.messages.get(uid).ok_or(StoreError::Gone)?;
        let about = (message.body.len() as u64, Some(&message.digest.structure));
        match section_content(section, *partial, about, &mut message.body.as_slice()).expect("no reading error") {
            Some(SectionContent::Range(range)) => Ok(message.body[range.start as usize..range.end as usize].to_vec()),
            Some(SectionContent::Bytes(bytes)) => Ok(bytes),
            None => Err(StoreError::Cannot),
        }
    }

    /// Stores drafts, all or none.
    pub fn append(&mut self, mailbox: &str, drafts: Vec<Draft>) -> Result<Reply, StoreError> {
        self.named(mailbox)?;
        let arrivals: Vec<(FlagNames, Arrival)> =
            drafts.into_iter().map(|draft| (draft.flags, self.arrival(draft.internaldate, draft.body))).collect();
        let folder = self.named(mailbox)?;
        let uids = arrivals.into_iter().map(|(flags, arrival)| folder.add(&flags, arrival)).collect();
        let (id, uidvalidity) = (folder.id, folder.uidvalidity);
        self.touched.insert(id);
        Ok(Reply::Appended { uidvalidity, uids })
    }
}

fn flag_names(flags: Flags, keywords: &[String]) -> FlagNames {
    let set = |index: &usize| flags.has_keyword(*index);
    FlagNames {
        system: Flags(flags.0 & Flags::SYSTEM.0),
        keywords: (0..keywords.len()).filter(set).map(|index| keywords[index].clone()).collect(),
    }
}

//! One folder of the mail store in memory, with its messages.

use std::collections::BTreeMap;
use std::sync::Arc;

use model::limits::KEYWORDS_PER_FOLDER_MAX;
use protocols_base::mime::{Digest, Scanner};
use protocols_base::store::StoreError;
use protocols_imap::store::{
    Changes, FlagNames, Flags, FolderId, MailboxStatus, MessageState, ModSeq, Reply, SpecialUse, StoreMode, Stored,
    Uid, UidSet,
};

/// One message in one folder.
#[derive(Clone)]
pub struct Message {
    pub state: MessageState,
    pub internaldate: i64,
    /// When it came into this folder.
    pub savedate: i64,
    /// Copies have the same.
    pub email_id: Arc<str>,
    pub body: Arc<Vec<u8>>,
    pub digest: Arc<Digest>,
}

/// One folder.
pub struct Folder {
    pub id: FolderId,
    pub uidvalidity: u32,
    pub uidnext: Uid,
    pub modseq: ModSeq,
    pub messages: BTreeMap<Uid, Message>,
    pub keywords: Arc<Vec<String>>,
    pub expunged: Vec<(Uid, ModSeq)>,
    /// Expunges up to here are forgotten.
    pub forgotten: ModSeq,
    pub special_use: Option<SpecialUse>,
    /// What another client marks as drafts as soon as the next STORE is done.
    pub overtaking: Vec<Uid>,
}

/// A message on its way into a folder.
pub struct Arrival {
    pub internaldate: i64,
    pub savedate: i64,
    pub email_id: Arc<str>,
    pub body: Arc<Vec<u8>>,
}

impl Folder {
    /// Puts a message behind the others.
    pub fn add(&mut self, flags: &FlagNames, arrival: Arrival) -> Uid {
        let Arrival { internaldate, savedate, email_id, body } = arrival;
        let known = |keyword: &String| self.keywords.iter().any(|known| known.eq_ignore_ascii_case(keyword));
        let (mut kept, new): (Vec<String>, Vec<String>) = flags.keywords.iter().cloned().partition(known);
        // A message is taken without the keywords for which there is no room.
        kept.extend(new.into_iter().take(KEYWORDS_PER_FOLDER_MAX - self.keywords.len()));
        let flags = self.flags(&FlagNames { keywords: kept, ..*flags }, true).expect("room for keywords");
        let mut scanner = Scanner::new();
        scanner.push(&body);
        let digest = Arc::new(scanner.finish_digest());
        self.modseq += 1;
        let uid = self.uidnext;
        self.uidnext += 1;
        let state = MessageState { uid, modseq: self.modseq, flags };
        self.messages.insert(uid, Message { state, internaldate, savedate, email_id, body, digest });
        uid
    }

    fn flags(&mut self, names: &FlagNames, create: bool) -> Result<Flags, StoreError> {
        let mut flags = names.system;
        for name in &names.keywords {
            let known = self.keywords.iter().position(|known| known.eq_ignore_ascii_case(name));
            let index = match known {
                Some(index) => index,
                None if !create => continue,
                None if self.keywords.len() >= KEYWORDS_PER_FOLDER_MAX => {
                    return Err(
                        protocols_base::store::Limit::new(KEYWORDS_PER_FOLDER_MAX, "keywords in a mailbox").into()
                    );
                }
                None => {
                    Arc::make_mut(&mut self.keywords).push(name.clone());
                    self.keywords.len() - 1
                }
            };
            flags |= Flags::keyword(index);
        }
        Ok(flags)
    }

    pub fn store(
        &mut self,
        uids: &UidSet,
        action: StoreMode,
        names: &FlagNames,
        unchanged_since: Option<ModSeq>,
    ) -> Result<Reply, StoreError> {
        let before = self.keywords.len();
        let flags = self.flags(names, action != StoreMode::Remove)?;
        let mut stored = Stored::default();
        let modseq = self.modseq + 1;
        for message in self.messages.values_mut().filter(|message| uids.contains(message.state.uid)) {
            if unchanged_since.is_some_and(|since| message.state.modseq > since) {
                stored.modified.push(message.state.uid);
                continue;
            }
            let old = message.state.flags;
            let new = match action {
                StoreMode::Replace => flags,
                StoreMode::Add => old | flags,
                StoreMode::Remove => old & !flags,
            };
            if new != old {
                message.state.flags = new;
                message.state.modseq = modseq;
                self.modseq = modseq;
            }
            stored.states.push(message.state);
        }
        for uid in std::mem::take(&mut self.overtaking) {
            let message = self.messages.get_mut(&uid).expect("the message exists");
            message.state.flags = Flags(message.state.flags.0 | Flags::DRAFT.0);
            self.modseq += 1;
            message.state.modseq = self.modseq;
            let found = stored.states.iter_mut().find(|state| state.uid == uid && state.modseq < modseq);
            if let Some(state) = found {
                *state = message.state;
                stored.overtaken.push(uid);
            }
        }
        stored.keywords = (self.keywords.len() > before).then(|| self.keywords.clone());
        Ok(Reply::Stored(stored))
    }

    pub fn expunge(&mut self, goes: impl Fn(&Message) -> bool) {
        let gone: Vec<Uid> = self.messages.values().filter(|message| goes(message)).map(|m| m.state.uid).collect();
        if !gone.is_empty() {
            self.modseq += 1;
        }
        for uid in gone {
            self.messages.remove(&uid);
            self.expunged.push((uid, self.modseq));
        }
    }

    pub fn vanished(&self, since: ModSeq) -> Option<UidSet> {
        let gone = self.expunged.iter().filter(|(_, modseq)| *modseq > since).map(|(uid, _)| *uid);
        (since >= self.forgotten).then(|| gone.collect())
    }

    pub fn changes(&self, since: ModSeq) -> Reply {
        Reply::Changes(Box::new(Changes {
            changed: self.messages.values().map(|m| m.state).filter(|state| state.modseq > since).collect(),
            vanished: self.vanished(since).unwrap_or_default(),
            highest_modseq: self.modseq,
            uidnext: self.uidnext,
            keywords: Some(self.keywords.clone()),
        }))
    }

    pub fn status(&self) -> MailboxStatus {
        let count = |flag, set| self.messages.values().filter(|m| m.state.flags.contains(flag) == set).count() as u32;
        let deleted = self.messages.values().filter(|message| message.state.flags.contains(Flags::DELETED));
        MailboxStatus {
            folder: self.id,
            messages: self.messages.len() as u32,
            uidnext: self.uidnext,
            uidvalidity: self.uidvalidity,
            unseen: count(Flags::SEEN, false),
            deleted: count(Flags::DELETED, true),
            deleted_bytes: deleted.map(|message| message.body.len() as u64).sum(),
            size_bytes: self.messages.values().map(|message| message.body.len() as u64).sum(),
            highest_modseq: self.modseq,
        }
    }
}

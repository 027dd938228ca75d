//! Keywords of a folder: names in its row, bits in the states of its messages.

use super::FolderWriter;
use crate::flags::Flags;
use crate::key;
use crate::limits::{KEYWORD_BYTES_MAX, KEYWORDS_PER_FOLDER_MAX, KEYWORDS_PER_FOLDER_MAX_AT_FIRST};
use crate::mailbox::{Rules, view};
use crate::reply::Refusal;
use crate::txn::{ReadError, Txn};
use std::collections::BTreeSet;

/// How many keywords a folder holds, and the value of the mark that so many are in use.
fn capacity(rules: Rules) -> (usize, &'static [u8]) {
    if rules >= Rules::Format9 { (KEYWORDS_PER_FOLDER_MAX, &[9]) } else { (KEYWORDS_PER_FOLDER_MAX_AT_FIRST, &[]) }
}

impl FolderWriter {
    /// The bits of keywords by name, adding unknown ones to the table.
    pub fn keyword_bits(&mut self, rules: Rules, names: &[String]) -> Result<Flags, Refusal> {
        let mut bits = Flags::NONE;
        for name in names {
            bits |= Flags::keyword(self.keyword(rules, name)?);
        }
        Ok(bits)
    }

    /// As [`Self::keyword_bits`], for a message that is new in the folder: a keyword for which there is no room is left
    /// off, since the message matters more. The first rules refuse it.
    pub fn keyword_bits_of_new(&mut self, rules: Rules, names: &[String]) -> Result<Flags, Refusal> {
        let mut bits = Flags::NONE;
        for name in names {
            match self.keyword(rules, name) {
                Ok(at) => bits |= Flags::keyword(at),
                Err(Refusal::Limit) if rules >= Rules::Format4 => {}
                Err(refusal) => return Err(refusal),
            }
        }
        Ok(bits)
    }

    fn position(&self, name: &str) -> Option<usize> {
        self.row.keywords.iter().position(|known| !known.is_empty() && known.eq_ignore_ascii_case(name))
    }

    fn keyword(&mut self, rules: Rules, name: &str) -> Result<usize, Refusal> {
        if let Some(at) = self.position(name) {
            return Ok(at);
        }
        if name.is_empty() || name.len() > KEYWORD_BYTES_MAX {
            return Err(Refusal::Invalid);
        }
        let free = self.row.keywords.iter().position(String::is_empty).unwrap_or(self.row.keywords.len());
        match self.row.keywords.get_mut(free) {
            Some(slot) => name.clone_into(slot),
            None if free >= capacity(rules).0 => return Err(Refusal::Limit),
            None => self.row.keywords.push(name.to_owned()),
        }
        self.dirty = true;
        Ok(free)
    }

    /// Takes keywords that no message has out of the table when it has no room for all of `names`; their places become
    /// empty names. To be called before any bit is given out. A full table whose keywords are all in use is marked, so
    /// that the messages are not read again before one of them loses a keyword.
    pub fn make_room(&mut self, txn: &mut dyn Txn, rules: Rules, names: &[String]) -> Result<(), ReadError> {
        let taken = self.row.keywords.iter().filter(|keyword| !keyword.is_empty()).count();
        let (keywords_max, full) = capacity(rules);
        if rules < Rules::Format4 || taken + names.len() <= keywords_max {
            return Ok(());
        }
        let new = names.iter().filter(|name| self.position(name).is_none()).map(|name| name.to_ascii_lowercase());
        let new = new.collect::<BTreeSet<String>>().len();
        let mark = key::keywords_in_use(self.account, self.folder);
        if taken + new <= keywords_max || txn.get(&mark)?.is_some_and(|value| value == full) {
            return Ok(());
        }
        let in_use = view::flags_in_use(txn, self.account, self.folder, Flags::KEYWORDS)?;
        for (at, keyword) in self.row.keywords.iter_mut().enumerate() {
            if !in_use.has_keyword(at) {
                keyword.clear();
            }
        }
        while self.row.keywords.pop_if(|keyword| keyword.is_empty()).is_some() {}
        let left = self.row.keywords.iter().filter(|keyword| !keyword.is_empty()).count();
        self.dirty |= left < taken;
        if left == keywords_max {
            txn.put(&mark, full);
        }
        Ok(())
    }

    /// A message loses flags: if a keyword is among them, it may be in use no longer.
    pub(super) fn note_loss(&self, txn: &mut dyn Txn, flags: Flags) {
        let may_be_marked =
            matches!(self.row.keywords.len(), KEYWORDS_PER_FOLDER_MAX | KEYWORDS_PER_FOLDER_MAX_AT_FIRST);
        if may_be_marked && flags.intersects(Flags::KEYWORDS) {
            txn.delete(&key::keywords_in_use(self.account, self.folder));
        }
    }

    /// The bits known for keywords, passing over unknown ones (for removing flags).
    pub fn known_keyword_bits(&self, names: &[String]) -> Flags {
        names.iter().filter_map(|name| self.position(name)).map(Flags::keyword).collect()
    }

    /// The names of the keywords set in `flags`.
    pub fn keyword_names(&self, flags: Flags) -> Vec<String> {
        let set = |at: &usize| flags.has_keyword(*at);
        (0..self.row.keywords.len()).filter(set).map(|at| self.row.keywords[at].clone()).collect()
    }
}

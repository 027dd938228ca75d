//! Named searches (RFC 5466): `FILTER name` stands for a search that a client has stored as metadata of the account.

use super::step::{Finish, Step, call};
use crate::core::Core;
use crate::limits::imap::{COMMAND_BYTES_MAX, FILTER_PASSES_MAX};
use crate::parser::command::Command;
use crate::parser::search::{Charset, SearchArguments, SearchKey, stored_search};
use crate::store::{Limit, Metadata, Reply, Request};

/// Where searches are: a client's own come first.
const PLACES: [&str; 2] = ["/private/filters/values/", "/shared/filters/values/"];

/// Whether a command names such searches.
pub(super) fn has_filters(command: &Command) -> bool {
    arguments(command).is_some_and(|arguments| key_has(&arguments.key))
}

fn arguments(command: &Command) -> Option<&SearchArguments> {
    match command {
        Command::Search(arguments, _) | Command::Esearch(_, arguments) | Command::Order(_, arguments, _) => {
            Some(arguments)
        }
        _ => None,
    }
}

/// As deep as keys may nest.
fn key_has(key: &SearchKey) -> bool {
    match key {
        SearchKey::And(keys) | SearchKey::Or(keys) => keys.iter().any(key_has),
        SearchKey::Not(key) => key_has(key),
        SearchKey::Filter(_) => true,
        _ => false,
    }
}

/// Puts the stored searches into a command, which `then` starts.
pub(super) fn resolve(mut command: Command, then: impl FnOnce(&mut Core, Command) -> Step + Send + 'static) -> Step {
    if arguments(&command).is_some_and(|arguments| arguments.charset == Some(Charset::Unknown)) {
        // RFC 5466 section 3.1: filters are in UTF-8.
        return Finish::bad("Filters require UTF-8").with_code("[BADCHARSET (US-ASCII UTF-8)]").into();
    }
    call(Request::Metadata { mailbox: None }, move |core, reply| {
        let metadata = match reply {
            Ok(Reply::Metadata(metadata)) => metadata,
            Ok(_) => return Finish::internal().into(),
            Err(error) => return Finish::refused(error).into(),
        };
        if let Command::Search(arguments, _) | Command::Esearch(_, arguments) | Command::Order(_, arguments, _) =
            &mut command
        {
            let key = std::mem::replace(&mut arguments.key, SearchKey::All);
            match (Filters { metadata: &metadata, bytes_left: COMMAND_BYTES_MAX }).insert(key, 0) {
                Ok(key) => arguments.key = key,
                Err(refusal) => return refusal.into(),
            }
        }
        then(core, command)
    })
}

struct Filters<'a> {
    metadata: &'a Metadata,
    /// Filters may name others many times: together they are no longer than a command.
    bytes_left: usize,
}

impl Filters<'_> {
    /// `passes`: how many filters this key is inside of. An error names a filter that does not exist, or that cannot be used.
    fn insert(&mut self, key: SearchKey, passes: usize) -> Result<SearchKey, Finish> {
        Ok(match key {
            SearchKey::And(keys) => SearchKey::And(self.insert_all(keys, passes)?),
            SearchKey::Or(keys) => SearchKey::Or(self.insert_all(keys, passes)?),
            SearchKey::Not(key) => SearchKey::Not(Box::new(self.insert(*key, passes)?)),
            SearchKey::Filter(name) => {
                let stored = self.stored(&name, passes);
                let stored = stored.map_err(|refusal| refusal.with_code(format!("[UNDEFINED-FILTER {name}]")))?;
                self.insert(stored, passes + 1)?
            }
            key => key,
        })
    }

    fn insert_all(&mut self, keys: Vec<SearchKey>, passes: usize) -> Result<Vec<SearchKey>, Finish> {
        keys.into_iter().map(|key| self.insert(key, passes)).collect()
    }

    fn stored(&mut self, name: &str, passes: usize) -> Result<SearchKey, Finish> {
        if passes >= FILTER_PASSES_MAX {
            return Err(Finish::exceeded(Limit::new(FILTER_PASSES_MAX, "levels of nested filters")));
        }
        let undefined = || Finish::no("", "No such filter");
        let too_long = || Finish::exceeded(Limit::new(COMMAND_BYTES_MAX, "bytes in the filters of a search"));
        // Names of entries are in lower case.
        let name = name.to_ascii_lowercase();
        let value =
            PLACES.iter().find_map(|place| self.metadata.get(&format!("{place}{name}"))).ok_or_else(undefined)?;
        self.bytes_left = self.bytes_left.checked_sub(value.len()).ok_or_else(too_long)?;
        stored_search(value).map_err(|_| undefined())
    }
}

/// Whether an entry may have this value: that of a filter is a search (section 3.2).
pub(super) fn is_valid(entry: &str, value: &[u8]) -> bool {
    !PLACES.iter().any(|place| entry.starts_with(place)) || stored_search(value).is_ok()
}

//! Allow and block lists: how a sender is written, changing entries, and which entry applies to a message.

pub use model::directory::spam::{Listing as ListAction, Scope as ListScope};

use super::sender::{Sender, normalised};
use crate::spam::FilterNode;
use cluster::runtime::blocking;
use mail_core::accounts::Account;
use mail_core::directory::{local_domain, normalise_new_address, unquoted};
use model::directory::domain_of;
use model::directory::spam::{SpamCommand, list, listing};
use model::{Read, ReadError, Refusal, Reply};
use spam::Author;
use spam::reason::{Cause, Reason};
use spam::rules::with_parents;
use std::fmt::Display;
use std::sync::Arc;

/// Reads and changes the lists of allowed and blocked senders.
#[derive(Clone)]
pub struct SenderLists {
    pub(super) node: Arc<FilterNode>,
}

/// An entry of a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListEntry {
    /// Whose mail it applies to.
    pub scope: ListScope,
    /// As [`parse_sender`] returns it.
    pub sender: String,
    /// Where the sender's mail goes.
    pub action: ListAction,
}

/// Why a list was not read or changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ListError {
    /// The request is wrong.
    #[error("{0}")]
    Refused(String),
    /// It may succeed later.
    #[error("{0}")]
    Unavailable(String),
}

fn unavailable(error: impl Display) -> ListError {
    ListError::Unavailable(error.to_string())
}

fn invalid(error: impl Display) -> ListError {
    ListError::Refused(format!("{error}; expected one address or domain, such as ann@example.org or example.org"))
}

/// The stored form of an address, or of a domain, which includes its subdomains. Also takes `Name <address>`, and the
/// forms that other filters have for a domain: `@domain`, `*@domain`, `*.domain` and `.domain`.
///
/// # Errors
/// Says what is wrong, without repeating the text.
pub fn parse_sender(text: &str) -> Result<String, ListError> {
    let text = text.trim();
    let bracketed = text.strip_suffix('>').and_then(|rest| rest.split_once('<'));
    let text = bracketed.filter(|(name, _)| !name.contains('@')).map_or(text, |(_, address)| address);
    let text = text.strip_suffix('.').unwrap_or(text);
    let (local, domain) = text.rsplit_once('@').unwrap_or(("", text));
    if matches!(local, "" | "*") {
        let domain = domain.strip_prefix("*.").or_else(|| domain.strip_prefix('.')).unwrap_or(domain);
        let domain = local_domain(domain).map_err(invalid)?;
        // A bare word is more often a name than a top-level domain, which is written `.example`.
        return if domain.contains('.') {
            Ok(domain)
        } else if text.contains('.') {
            Ok(format!(".{domain}"))
        } else {
            Err(invalid("the domain name has no dot"))
        };
    }
    if text.contains('*') {
        return Err(invalid("wildcards in addresses are not supported"));
    }
    let address = unquoted(text).and_then(|address| normalise_new_address(&address)).map_err(invalid)?;
    let is_special = |character: char| character.is_whitespace() || "\"(),:;<>@[\\]".contains(character);
    if address.rsplit_once('@').is_some_and(|(local, _)| local.contains(is_special)) {
        return Err(invalid("the address contains spaces or special characters"));
    }
    Ok(address)
}

impl SenderLists {
    /// Adds or replaces an entry; `None` removes it. Returns the sender as it is stored.
    ///
    /// # Errors
    /// `Refused` for an invalid sender, a full list, and a missing scope or entry.
    pub async fn set_list_entry(
        &self,
        scope: ListScope,
        sender: &str,
        action: Option<ListAction>,
    ) -> Result<String, ListError> {
        let (sender, limit) = (parse_sender(sender)?, scope.entries_max());
        let command = SpamCommand::SetListing { scope, sender: sender.clone(), listing: action };
        let Reply::Refused(refusal) = self.node.propose(command).await.map_err(unavailable)? else {
            // So that the next message on this node finds it.
            self.node.directory.catch_up().await;
            return Ok(sender);
        };
        Err(ListError::Refused(match refusal {
            Refusal::Limit => format!("the list is full: at most {limit} senders can be allowed or blocked"),
            Refusal::NotFound if action.is_none() => format!("{sender} is not on this list"),
            Refusal::NotFound => "no such account or domain".into(),
            _ => "the sender is not valid".into(),
        }))
    }

    /// The entries of one scope, sorted by sender. Without a quorum they are this node's.
    ///
    /// # Errors
    /// `Unavailable` when the directory cannot be read.
    pub async fn list_entries(&self, scope: ListScope) -> Result<Vec<ListEntry>, ListError> {
        self.node.directory.catch_up().await;
        let (directory, wanted) = (self.node.directory.clone(), scope.clone());
        let rows = blocking(move || directory.with_rows(|rows| list(rows, &wanted))).await.map_err(unavailable)?;
        let entry = |(sender, action)| ListEntry { scope: scope.clone(), sender, action };
        Ok(rows.map_err(unavailable)?.into_iter().map(entry).collect())
    }
}

/// The first entry that applies: account before domain before cluster, and within each the most specific. Allow entries
/// are skipped unless the sender is authenticated. One blocked author among several is enough.
pub(super) fn reason(
    rows: &dyn Read,
    account: Option<&Account>,
    authors: &[Author],
    sender: &Sender,
) -> Result<Option<Reason>, ReadError> {
    let own = account.map(|to| [ListScope::Account(to.id), ListScope::Domain(domain_of(&to.address).to_owned())]);
    reason_in(rows, own.into_iter().flatten().chain([ListScope::Cluster]), authors, sender)
}

/// As [`reason`], in these lists.
pub(super) fn reason_in(
    rows: &dyn Read,
    scopes: impl IntoIterator<Item = ListScope>,
    authors: &[Author],
    sender: &Sender,
) -> Result<Option<Reason>, ReadError> {
    let addresses = authors.iter().filter_map(|author| normalised(&author.address));
    let candidates: Vec<String> = addresses.flat_map(|address| matching_senders(&address)).collect();
    let mut skipped = None;
    for scope in scopes {
        for candidate in &candidates {
            match listing(rows, &scope, candidate)? {
                Some(ListAction::Block) => return Ok(Some(Reason::decisive(Cause::Blocked))),
                Some(ListAction::Allow) if sender.is_authenticated => {
                    return Ok(Some(Reason::decisive(Cause::Allowed)));
                }
                Some(ListAction::Allow) => skipped = Some(Reason::new(Cause::AllowSkipped, 0)),
                None => {}
            }
        }
    }
    Ok(skipped)
}

/// `None` unless the address has a `+tag`.
pub(super) fn without_tag(address: &str) -> Option<String> {
    address.split_once('+').map(|(user, _)| format!("{user}@{}", domain_of(address)))
}

/// The stored forms that cover an address, the most specific first.
fn matching_senders(address: &str) -> Vec<String> {
    let domain = domain_of(address);
    let domains =
        with_parents(domain).map(|name| if name.contains('.') { name.to_owned() } else { format!(".{name}") });
    [address.to_owned()].into_iter().chain(without_tag(address)).chain(domains).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn senders_have_one_stored_form_that_can_be_typed_again() {
        for (stored, typed) in [
            ("ann@bücher.example", [" Ann@BÜCHER.example.", "Lee, Ann <ann@xn--bcher-kva.example>"]),
            ("shop.example", ["@Shop.example", "*@*.shop.example"]),
            (".example", ["*.example", "*@*.EXAMPLE"]),
        ] {
            for text in typed.into_iter().chain([stored]) {
                assert_eq!(parse_sender(text).as_deref(), Ok(stored), "{text}");
            }
        }
    }

    #[test]
    fn what_would_never_match_is_refused() {
        let words = ["", "*", "@", "ann", "ann@", "a*@x.example", "192.0.2.1", "https://x.example", "a\n@x.example"];
        let lists = ["a@x.example, b@x.example", "<a@x.example>, <b@x.example>", "a@x.example, <b@x.example>"];
        for text in words.into_iter().chain(lists).chain(["a.".repeat(200).as_str()]) {
            assert!(matches!(parse_sender(text), Err(ListError::Refused(_))), "{text}");
        }
    }

    #[test]
    fn an_address_is_covered_without_its_tag_and_by_its_parent_domains() {
        let expected = ["a+b@m.x.example", "a@m.x.example", "m.x.example", "x.example", ".example"];
        assert_eq!(matching_senders(expected[0]), expected);
    }
}

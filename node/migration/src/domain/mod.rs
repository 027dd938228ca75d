//! A domain's configuration as a file: what `account export` and `export` leave out. It has no secrets and creates no
//! accounts. It is read and applied through admin commands, so each change is checked and audited like a typed one.

mod audience;
mod export;
mod import;
mod shares;

pub use export::export;
pub use import::import;

use mail_api::admin::{
    CollectionKind, CollectionRights, Command, FolderShare, Forwarding, GroupItem, MaskItem, Vacation,
};
use model::directory::domain_of;
use node_server::admin::{Client, ClientError};
use serde::{Deserialize, Serialize};

const VERSION: u32 = 1;
/// As a grantee, and as the senders of an open list.
const ANYONE: &str = "anyone";

/// The file. Unknown fields are refused: a mistyped one could leave a list open.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct DomainFile {
    version: u32,
    domain: String,
    tenant: Option<String>,
    /// The other domains of its tenant, and so whom `anyone` includes.
    neighbours: Vec<String>,
    directory_off: bool,
    accounts_max: Option<u64>,
    bytes_max: Option<u64>,
    quota: Option<Quota>,
    catch_all: Option<String>,
    /// The domain whose addresses it has too.
    alias_of: Option<String>,
    alias_domains: Vec<String>,
    /// With their members of other domains.
    groups: Vec<GroupItem>,
    aliases: Vec<Alias>,
    accounts: Vec<Account>,
    /// What the domain has and the file lacks. The import names it again.
    left_out: Vec<LeftOut>,
}

/// `None` is no limit.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Quota {
    bytes: Option<u64>,
    messages: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Alias {
    address: String,
    targets: Vec<String>,
    senders: Vec<String>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Account {
    address: String,
    disabled: bool,
    shared: bool,
    quota: Option<Quota>,
    forward: Option<Forwarding>,
    vacation: Option<Vacation>,
    masks: Vec<MaskItem>,
    folder_shares: Vec<FolderShare>,
    collection_shares: Vec<CollectionShare>,
}

/// A grant on a calendar or an address book. Their ids differ between clusters.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct CollectionShare {
    kind: CollectionKind,
    /// `None` for the one that every account has.
    name: Option<String>,
    grantee: String,
    rights: CollectionRights,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct LeftOut {
    of: String,
    what: String,
}

/// Why a file is refused whole.
#[derive(Debug, thiserror::Error)]
pub enum InvalidFile {
    /// Its syntax or its fields.
    #[error("not a file of `mailnode domain export`: {0}")]
    Json(#[from] serde_json::Error),
    /// It is of a later release, or names no version.
    #[error("expected \"version\": {VERSION} and a \"domain\", as `mailnode domain export` writes them")]
    Version,
    /// It would change another domain.
    #[error("{address:?} is not an address of {domain}")]
    Foreign {
        /// Of an account or an alias.
        address: String,
        /// That of the file.
        domain: String,
    },
}

impl DomainFile {
    /// Reads a file.
    ///
    /// # Errors
    /// When it is no export of one domain.
    pub fn parse(bytes: &[u8]) -> Result<DomainFile, InvalidFile> {
        let file: DomainFile = serde_json::from_slice(bytes)?;
        if file.version != VERSION || file.domain.is_empty() {
            return Err(InvalidFile::Version);
        }

        let accounts = file.accounts.iter().map(|account| &account.address);
        let mut addresses = accounts.chain(file.aliases.iter().map(|alias| &alias.address));
        if let Some(address) = addresses.find(|address| domain_of(address) != file.domain) {
            return Err(InvalidFile::Foreign { address: address.clone(), domain: file.domain.clone() });
        }
        Ok(file)
    }

    /// What it has, in a line.
    pub fn summary(&self) -> String {
        let sum = |count: fn(&Account) -> usize| self.accounts.iter().map(count).sum::<usize>();
        let counts = [
            ("aliases and lists", self.aliases.len()),
            ("groups", self.groups.len()),
            ("forwardings", sum(|it| it.forward.iter().len())),
            ("quotas", sum(|it| it.quota.iter().len()) + self.quota.iter().len()),
            ("shares", sum(|it| it.folder_shares.len() + it.collection_shares.len())),
            ("masked addresses", sum(|it| it.masks.len())),
            ("vacation replies", sum(|it| it.vacation.iter().len())),
        ];
        counts.map(|(what, count)| format!("{what}: {count}")).join(", ")
    }

    /// Names what it lacks.
    pub fn report_left_out(&self, report: &mut super::Report) {
        self.left_out.iter().for_each(|LeftOut { of, what }| report.leave_out(of, what));
    }

    /// Whom its shares name.
    fn grantees(&self) -> impl Iterator<Item = &str> {
        self.accounts.iter().flat_map(|account| {
            let of_folders = account.folder_shares.iter().map(|share| share.grantee.as_str());
            of_folders.chain(account.collection_shares.iter().map(|share| share.grantee.as_str()))
        })
    }
}

/// A whole listing whose pages begin at an offset.
fn pages<T, C: Command<Reply = Vec<T>>>(client: &mut Client, ask: impl Fn(usize) -> C) -> Result<Vec<T>, ClientError> {
    let mut all = Vec::new();
    loop {
        let page = client.call(ask(all.len()))?;
        if page.is_empty() {
            return Ok(all);
        }
        all.extend(page);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_is_no_export_of_one_domain_is_refused() {
        let parse = |rest: &str| DomainFile::parse(format!(r#"{{"domain": "a.example"{rest}}}"#).as_bytes());
        assert!(parse(r#", "version": 1"#).is_ok());
        assert!(matches!(parse(""), Err(InvalidFile::Version)));
        assert!(matches!(parse(r#", "version": 1, "tennant": "x""#), Err(InvalidFile::Json(_))));

        let open = parse(r#", "version": 1, "aliases": [{"address": "all@a.example", "targets": []}]"#);
        assert!(matches!(open, Err(InvalidFile::Json(_))), "a list must say who may write to it");
        let foreign = parse(r#", "version": 1, "accounts": [{"address": "boss@b.example"}]"#);
        assert!(matches!(foreign, Err(InvalidFile::Foreign { .. })));
    }
}

//! Where addresses lead and who lives here, answered from this node's own copy of the directory.
//! Changes nothing: that is the admin service's duty.
//!
//! Answers are positive-cached: an address found is remembered until the directory changes; an unknown one is looked up
//! each time, so that an account is known from the moment it was made. Domains, settings and host names are kept for one state of the
//! directory (`known.rs`).

pub mod claims;
mod known;
mod local_replica;
mod names;
mod own_addresses;
mod reference_index;
pub mod references;
pub mod routing;
pub mod stored_names;

pub use local_replica::LocalDirectory;
pub use names::{
    AddressError, fold, is_single, local_domain, login_name, normalise_address, normalise_domain,
    normalise_new_address, normalise_target, parse_new_address, unquoted,
};

use crate::limits::{ADMIN_PROPOSE_TIMEOUT, DIRECTORY_CATCH_UP_TIMEOUT, READ_AGAIN_WAIT, TARGETS_REMEMBERED_MAX};
use crate::live::Live;
use crate::replication::index::Follower;
use cluster::runtime::{Instant, sleep};
use cluster::{Cluster, DirectoryState, ProposeError};
use futures::FutureExt;
use futures::future::BoxFuture;
use known::Known;
use model::directory::registry::SettingKey;
use model::directory::row::AccountRow;
use model::directory::view::{self, Expansion, NoTarget, Target};
use model::directory::visitor::Visitor;
use model::directory::{domain_aliases, domain_of, forward};
use model::{AccountId, GroupId, ReadError};
use names::older_form;
use parking_lot::Mutex;
use reference_index::ReferenceIndex;
use routing::{Renamed, Routing};
use std::collections::HashMap;
use std::sync::Arc;

/// Gives the rows of the directory group as this node has them.
pub trait DirectorySource: Send + Sync + 'static {
    /// The rows now. A read is a few microseconds: the directory's blocks stay in memory.
    ///
    /// # Errors
    /// When the group cannot be read on this node.
    fn rows(&self) -> Result<Box<dyn model::Read + '_>, ReadError>;

    /// In which state they are; `None` when that cannot be known.
    fn state(&self) -> Option<DirectoryState> {
        None
    }

    /// Waits until the rows here have everything that was acknowledged anywhere before the call. False when that cannot
    /// be known. A copy that nothing is ahead of needs no waiting.
    fn catch_up(&self) -> BoxFuture<'_, bool> {
        std::future::ready(true).boxed()
    }
}

/// The directory. Clones share the memory of answers.
#[derive(Clone)]
pub struct Directory {
    shared: Arc<Shared>,
    routing: Live<Arc<Routing>>,
}

struct Shared {
    source: Box<dyn DirectorySource>,
    found: Mutex<Found>,
    is_local: Known<DirectoryState, bool>,
    settings: Known<DirectoryState, Option<String>>,
    hostnames: Known<DirectoryState, Arc<[String]>>,
    oldest_domain: Known<DirectoryState, Option<String>>,
    main_domains: Known<DirectoryState, Option<String>>,
    renamed: Known<(DirectoryState, Arc<Routing>), Renamed>,
    aliases: Known<DirectoryState, Arc<own_addresses::Aliases>>,
    references: Follower<ReferenceIndex>,
}

#[derive(Default)]
struct Found {
    /// Counts the changes, so that an answer read before a change is not kept after it.
    generation: u64,
    targets: HashMap<String, Arc<[Target]>>,
    expansions: HashMap<String, Arc<Expansion>>,
    /// The targets in both maps. Every sub-address of a list is an answer of its own.
    size: usize,
}

impl Found {
    fn clear(&mut self) {
        *self = Found { generation: self.generation, ..Found::default() };
    }
}

/// Where an address leads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Resolution {
    /// To these mailboxes and outside addresses: unique, sorted, at least one.
    Targets(Arc<[Target]>),
    /// Nowhere.
    Nowhere(NoTarget),
}

impl Directory {
    /// A directory over `source`.
    pub fn new(source: impl DirectorySource) -> Directory {
        let shared = Shared {
            source: Box::new(source),
            found: Mutex::default(),
            is_local: Known::default(),
            settings: Known::default(),
            hostnames: Known::default(),
            oldest_domain: Known::default(),
            main_domains: Known::default(),
            renamed: Known::default(),
            aliases: Known::default(),
            references: Follower::default(),
        };
        Directory { shared: Arc::new(shared), routing: Arc::new(Routing::default()).into() }
    }

    /// Whom `address` (as it came, not yet normalised) stands for. An impossible address is [`NoTarget::NotLocal`]
    /// or, under a local domain, [`NoTarget::Unknown`].
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn resolve(&self, address: &str) -> Result<Resolution, ReadError> {
        let found = self.look_up(address, |found| &mut found.targets, <[Target]>::len, view::resolve)?;
        Ok(found.map_or_else(Resolution::Nowhere, Resolution::Targets))
    }

    /// As [`Self::resolve`], for a message that is being accepted: see [`view::expand_routed`].
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn expand(&self, address: &str) -> Result<Result<Arc<Expansion>, NoTarget>, ReadError> {
        let expand = |rows: &dyn model::Read, address: &str| view::expand_routed(rows, address, &*self.routing());
        self.look_up(address, |found| &mut found.expansions, |all: &Expansion| all.targets.len(), expand)
    }

    /// As [`Self::expand`], for mail that is meant for an account: see [`view::expand_account`].
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn expand_account(&self, address: &str) -> Result<Result<Arc<Expansion>, NoTarget>, ReadError> {
        let found = self.expand(address)?;
        if let Ok(all) = &found
            && let [Target::Waiting { address, folder }] = all.targets.as_slice()
            && let Some(address) = view::with_subaddress(address, folder.as_deref())
        {
            return Ok(self.with_rows(|rows| view::expand_account(rows, &address, &*self.routing()))?.map(Arc::new));
        }
        Ok(found)
    }

    /// Shows the walk of [`Self::expand`] to a visitor. Nothing is remembered.
    ///
    /// # Errors
    /// When the rows cannot be read, and those of the visitor.
    pub fn trace(&self, address: &str, visitor: &mut dyn Visitor) -> Result<(), ReadError> {
        let Ok(normalised) = normalise_address(address) else { return Ok(()) };
        let rows = self.shared.source.rows()?;
        view::trace(&*rows, &stored_names::recipient(&*rows, address, &normalised)?, &*self.routing(), visitor)
    }

    /// Whether `address` may lead to many members, also by forwarding or a catch-all, without expanding it.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn may_be_list(&self, address: &str) -> Result<bool, ReadError> {
        let Ok(address) = normalise_address(address) else { return Ok(false) };
        if let Some(known) = self.shared.found.lock().expansions.get(&address) {
            return Ok(known.targets.len() > 1);
        }
        if !self.has_domain(domain_of(&address))? {
            return Ok(false);
        }
        self.with_rows(|rows| match view::named_by(rows, &address)? {
            Some((name, _)) => match view::account_id(rows, &name)? {
                Some(account) => Ok(forward::of(rows, account)?.is_some()),
                None => Ok(true),
            },
            None => {
                let domain = domain_of(&address);
                let has_catch_all = view::domain(rows, domain)?.is_some_and(|row| row.catch_all.is_some());
                Ok(has_catch_all || domain_aliases::target(rows, domain)?.is_some())
            }
        })
    }

    fn look_up<T: ?Sized, R: Into<Arc<T>>>(
        &self,
        address: &str,
        cache: impl Fn(&mut Found) -> &mut HashMap<String, Arc<T>>,
        size: impl Fn(&T) -> usize,
        read: impl Fn(&dyn model::Read, &str) -> Result<Result<R, NoTarget>, ReadError>,
    ) -> Result<Result<Arc<T>, NoTarget>, ReadError> {
        let Ok(normalised) = normalise_address(address) else { return Ok(Err(NoTarget::NotLocal)) };
        // Two spellings of one normalised address can be two accounts.
        let older = older_form(address);
        let generation = {
            let mut found = self.shared.found.lock();
            if let Some(answer) = cache(&mut found).get(older.as_ref().unwrap_or(&normalised)) {
                return Ok(Ok(Arc::clone(answer)));
            }
            found.generation
        };
        if !self.has_domain(domain_of(&normalised))? {
            return Ok(Err(NoTarget::NotLocal));
        }
        let rows = self.shared.source.rows()?;
        let answer = read(&*rows, &stored_names::recipient(&*rows, address, &normalised)?)?.map(Into::into);
        let mut found = self.shared.found.lock();
        if let Ok(answer) = &answer
            && found.generation == generation
        {
            if found.size + size(answer) > TARGETS_REMEMBERED_MAX {
                found.clear();
            }
            found.size += size(answer);
            cache(&mut found).insert(older.unwrap_or(normalised), Arc::clone(answer));
        }
        Ok(answer)
    }

    /// The account with this address, as a person types it, quoted or not; aliases and sub-addresses are not followed.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn account(&self, address: &str) -> Result<Option<(AccountId, AccountRow)>, ReadError> {
        let rows = self.shared.source.rows()?;
        let find = |key: &String| view::account_by_address(&*rows, key).transpose();
        stored_names::candidates(address).iter().find_map(find).transpose()
    }

    /// The address under which the account or alias that a person means by `typed` is stored. It differs from the
    /// normalised one for some names that the release of format 2 made.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn stored_address(&self, typed: &str) -> Result<Option<String>, ReadError> {
        stored_names::find(&*self.shared.source.rows()?, typed)
    }

    /// An account by id.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn account_by_id(&self, account: AccountId) -> Result<Option<AccountRow>, ReadError> {
        view::account(&*self.shared.source.rows()?, account)
    }

    /// Whether an account exists and is disabled.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn is_disabled(&self, account: AccountId) -> Result<bool, ReadError> {
        Ok(self.account_by_id(account)?.is_some_and(|row| !row.enabled))
    }

    /// Whether mail for this domain is ours.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn is_local_domain(&self, domain: &str) -> Result<bool, ReadError> {
        normalise_domain(domain).map_or(Ok(false), |domain| self.has_domain(&domain))
    }

    fn has_domain(&self, normalised: &str) -> Result<bool, ReadError> {
        let read = || Ok(view::domain(&*self.shared.source.rows()?, normalised)?.is_some());
        self.shared.is_local.get(self.state(), normalised, read)
    }

    /// The host names of all full nodes that have ever been members; some may be empty.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn hostnames(&self) -> Result<Arc<[String]>, ReadError> {
        let read = || Ok(self.with_rows(view::full_nodes)?.into_values().map(|row| row.facts.hostname).collect());
        self.shared.hostnames.get(self.state(), "", read)
    }

    /// The state of the rows, to be asked for before they are read: what was read then holds until there is another one.
    pub fn state(&self) -> Option<DirectoryState> {
        self.shared.source.state()
    }

    /// A cluster-wide setting.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn setting(&self, name: &SettingKey) -> Result<Option<String>, ReadError> {
        self.shared.settings.get(self.state(), name.as_str(), || view::setting(&*self.shared.source.rows()?, name))
    }

    /// To be asked before a "no" that cannot be taken back: this node's copy may be some milliseconds behind an account
    /// that was made on another node. False when nobody can tell, as in a minority (I10).
    pub async fn catch_up(&self) -> bool {
        let caught_up = cluster::runtime::timeout(DIRECTORY_CATCH_UP_TIMEOUT, self.shared.source.catch_up());
        caught_up.await.unwrap_or(false)
    }

    /// As [`Self::catch_up`], before a change that depends on what is read here: waits through elections as a proposal does.
    ///
    /// # Errors
    /// `Unavailable` when the directory has no quorum, or no leader in time.
    pub async fn catch_up_for_change(&self, cluster: &Cluster) -> Result<(), ProposeError> {
        let deadline = Instant::now() + ADMIN_PROPOSE_TIMEOUT;
        while !self.catch_up().await {
            if cluster.has_lost_quorum(GroupId::DIRECTORY) || Instant::now() >= deadline {
                return Err(ProposeError::Unavailable);
            }
            sleep(READ_AGAIN_WAIT).await;
        }
        Ok(())
    }

    /// Reads more than these narrow questions allow; for the admin service. `read` must be quick.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn with_rows<T>(&self, read: impl FnOnce(&dyn model::Read) -> Result<T, ReadError>) -> Result<T, ReadError> {
        read(&*self.shared.source.rows()?)
    }

    /// Frees the index behind [`references`] if it is no longer read. Blocks.
    pub fn drop_idle_index(&self) {
        self.shared.references.drop_if_idle();
    }

    /// To be called when the directory has changed.
    pub fn forget_answers(&self) {
        let mut found = self.shared.found.lock();
        found.generation += 1;
        found.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::Outcome;
    use model::directory::row::{Credentials, ScramKeys};
    use model::directory::{DirectoryCommand, apply};
    use model::memory::MemoryTxn;

    struct Rows(Arc<Mutex<MemoryTxn>>);

    impl DirectorySource for Rows {
        fn rows(&self) -> Result<Box<dyn model::Read + '_>, ReadError> {
            Ok(Box::new(self.0.lock().clone()))
        }
    }

    fn change(rows: &Mutex<MemoryTxn>, command: DirectoryCommand) {
        apply(&mut *rows.lock(), 1, &command, &mut Outcome::default()).unwrap();
    }

    fn with_ann() -> (Arc<Mutex<MemoryTxn>>, Directory) {
        let rows = Arc::new(Mutex::new(MemoryTxn::new()));
        change(&rows, DirectoryCommand::AddDomain { name: "bücher.example".into() });
        let scram = ScramKeys { salt: vec![], iterations: 1, stored_key: [0; 32], server_key: [0; 32] };
        let credentials = Credentials { argon2: String::new(), scram };
        let address = "ann@bücher.example".into();
        change(&rows, DirectoryCommand::AddAccount { address, shard: GroupId(1), credentials, admin: false });
        (Arc::clone(&rows), Directory::new(Rows(rows)))
    }

    #[test]
    fn addresses_are_found_in_any_case_and_any_form_of_the_domain() {
        let (_, directory) = with_ann();
        for address in ["ann@bücher.example", "Ann@BÜCHER.example.", "ANN@xn--bcher-kva.example"] {
            let (account, row) = directory.account(address).unwrap().unwrap();
            assert_eq!((account, row.address.as_str()), (AccountId(1), "ann@bücher.example"));
            assert!(matches!(directory.resolve(address).unwrap(), Resolution::Targets(_)), "{address}");
        }
        assert!(directory.is_local_domain("XN--BCHER-KVA.EXAMPLE").unwrap());
        assert_eq!(directory.resolve("bob@bücher.example").unwrap(), Resolution::Nowhere(NoTarget::Unknown));
        assert_eq!(directory.resolve("bob@example.net").unwrap(), Resolution::Nowhere(NoTarget::NotLocal));
    }

    #[test]
    fn a_catch_all_or_a_forwarding_may_lead_to_a_list() {
        let (rows, directory) = with_ann();
        let answers = || ["ann@bücher.example", "nobody@bücher.example"].map(|to| directory.may_be_list(to).unwrap());
        assert_eq!(answers(), [false, false]);
        let list = "all@bücher.example".to_owned();
        change(&rows, DirectoryCommand::SetCatchAll { domain: "bücher.example".into(), target: Some(list.clone()) });
        let forward = Some(forward::Forward { targets: vec![list], keeps_copy: false });
        change(&rows, DirectoryCommand::SetForward { account: AccountId(1), forward });
        assert_eq!(answers(), [true, true]);
    }

    #[test]
    fn accents_that_look_alike_are_one_account() {
        let (rows, directory) = with_ann();
        let scram = ScramKeys { salt: vec![], iterations: 1, stored_key: [0; 32], server_key: [0; 32] };
        let credentials = Credentials { argon2: String::new(), scram };
        // Made by a release that kept what was typed.
        let address = "rene\u{301}@bücher.example".into();
        change(&rows, DirectoryCommand::AddAccount { address, shard: GroupId(1), credentials, admin: false });
        assert!(directory.account("rene\u{301}@bücher.example").unwrap().is_some());
        assert!(matches!(directory.resolve("rene\u{301}@bücher.example").unwrap(), Resolution::Targets(_)));
    }

    #[test]
    fn names_stored_as_typed_log_in_and_take_mail_despite_twins_and_a_catch_all() {
        let (rows, directory) = with_ann();
        let at = |local: &str| format!("{local}@bücher.example");
        change(&rows, DirectoryCommand::SetCatchAll { domain: "bücher.example".into(), target: Some(at("ann")) });
        for local in [r#""odd two""#, r#""ann""#, r#""a\"b""#, "rene\u{301}", "ren\u{e9}", "zoe\u{308}"] {
            let scram = ScramKeys { salt: vec![], iterations: 1, stored_key: [0; 32], server_key: [0; 32] };
            let credentials = Credentials { argon2: String::new(), scram };
            let (address, shard) = (at(local), GroupId(1));
            change(&rows, DirectoryCommand::AddAccount { address, shard, credentials, admin: false });
            assert_eq!(directory.account(&at(local)).unwrap().unwrap().1.address, at(local));
            assert_eq!(directory.stored_address(&at(&local.to_uppercase())).unwrap(), Some(at(local)));
        }
        assert_eq!(directory.account(&at("odd two")).unwrap().unwrap().1.address, at(r#""odd two""#));
        for (recipient, stored, in_folder) in [
            ("Odd Two", r#""odd two""#, None),
            ("odd two+Work", r#""odd two""#, Some("work")),
            (r#"a"b"#, r#""a\"b""#, None),
            ("ann", "ann", None),
            ("ren\u{e9}", "ren\u{e9}", None),
            ("rene\u{301}", "rene\u{301}", None),
            ("zoe\u{308}", "zoe\u{308}", None),
            ("nobody", "ann", None),
        ] {
            let Resolution::Targets(targets) = directory.resolve(&at(recipient)).unwrap() else {
                panic!("{recipient}")
            };
            let [Target::Account { address, folder, .. }] = &targets[..] else { panic!("{targets:?}") };
            assert_eq!((address, folder.as_deref()), (&at(stored), in_folder), "{recipient}");
        }
    }

    #[test]
    fn answers_are_remembered_until_the_directory_changes() {
        let (rows, directory) = with_ann();
        assert!(matches!(directory.resolve("ann@bücher.example").unwrap(), Resolution::Targets(_)));
        change(&rows, DirectoryCommand::RemoveAccount { address: "ann@bücher.example".into() });
        assert!(matches!(directory.resolve("ann@bücher.example").unwrap(), Resolution::Targets(_)));
        directory.forget_answers();
        assert_eq!(directory.resolve("ann@bücher.example").unwrap(), Resolution::Nowhere(NoTarget::Unknown));
    }
}

//! Accounts from another server: checks them, makes them in batches, and gives accounts out for another cluster.
//!
//! Makes entries of the directory only: a session or the first delivery makes the mailbox. The client sends batches, so
//! that one request is one log entry at most.

use super::reuse;
use crate::admin::addresses::other_names;
use crate::admin::addresses::send_as::parse_grants;
use crate::admin::errors::{accepted, blocking, refusal_words, transient, unreadable};
use crate::admin::paging::fitting;
use crate::admin::{Admin, Services};
use crate::limits::admin::{IMPORT_BATCH_ACCOUNTS_MAX, IMPORT_BATCH_BYTES_MAX, SHARD_COUNT_LIFETIME};
use cluster::runtime::Instant;
use futures::StreamExt;
use mail_api::admin::{AddressChange, AdminError, AliasItem, Caller, ExportPage, ImportItem, ImportOutcome, Note};
use mail_api::execute;
use mail_core::directory::{Directory, parse_new_address, references};
use mail_logins::auth::passwords::hashes::foreign::{self, Given};
use mail_logins::auth::passwords::{Passwords, prepared, strength};
use model::directory::caps::Room;
use model::directory::import::NewAccount;
use model::directory::row::Credentials;
use model::directory::{DirectoryCommand, access, domain_of, send_as, view};
use model::limits::ALIASES_PER_IMPORTED_MAX;
use model::{AccountId, GroupId, Imported, Read, ReadError, Refusal, Reply};
use protocols_base::sasl::Password;
use std::collections::{BTreeMap, BTreeSet};

execute! { admin: Admin, caller: Caller;
    AccountCheck { accounts } => check(admin, caller, &accounts).await,
    AccountImport { accounts } => import(admin, caller, &accounts).await,
    AccountReferences { addresses } => inherited(admin, addresses).await,
    AccountExport { after } => export(admin, after),
    AliasExport { after } => export_aliases(admin, after.as_deref()),
}

/// Accounts per shard, so that a batch need not count all of them.
#[derive(Default)]
pub struct ShardCounts(tokio::sync::Mutex<Option<(Instant, BTreeMap<GroupId, u64>)>>);

/// An account that can be made, as far as its own line tells.
pub struct Checked {
    address: String,
    name: String,
    secret: Secret,
    weakness: Option<strength::Weak>,
    admin: bool,
    disabled: bool,
    aliases: Vec<String>,
    send_as: BTreeSet<String>,
}

enum Secret {
    Password(Password),
    Hash(String),
}

impl Checked {
    /// Its normalised address.
    pub fn address(&self) -> &str {
        &self.address
    }

    /// Its normalised aliases, each once.
    pub fn aliases(&self) -> &[String] {
        &self.aliases
    }

    /// Why its password is easy to guess; it is imported all the same.
    pub fn weakness(&self) -> Option<strength::Weak> {
        self.weakness
    }

    /// Why its hash is easy to break; it is imported all the same.
    pub fn hash_weakness(&self) -> Option<&'static str> {
        if let Secret::Hash(hash) = &self.secret { foreign::weakness(hash) } else { None }
    }

    /// Whether a password is to be hashed.
    pub fn has_password(&self) -> bool {
        matches!(self.secret, Secret::Password(_))
    }
}

/// What can be said about an account without looking at any other.
///
/// # Errors
/// Says what is wrong with it, and nothing of the password or hash.
pub fn check_alone(item: &ImportItem) -> Result<Checked, String> {
    let address = parse_new_address(&item.address).map_err(|error| error.to_string())?;
    super::rename::check_display_name(&item.name)?;
    let mut weakness = None;
    let mut plain = |password: &str| {
        weakness = strength::check(&address, password).err();
        prepared(password).map(Secret::Password).map_err(|error| error.to_string())
    };
    let secret = match (&item.password, &item.hash) {
        (Some(_), Some(_)) => return Err("specify either a password or a hash, not both".to_owned()),
        (None, None) => return Err("a password or a hash is required".to_owned()),
        (Some(password), None) => plain(password)?,
        (None, Some(hash)) if *hash == no_password() => Secret::Hash(hash.clone()),
        (None, Some(hash)) => match foreign::given(hash).map_err(|error| error.to_string())? {
            Given::Plain(password) => plain(&password)?,
            Given::Hash(hash) => Secret::Hash(hash),
        },
    };
    let mut aliases = Vec::new();
    for alias in &item.aliases {
        let alias = parse_new_address(alias).map_err(|error| format!("alias {alias:?}: {error}"))?;
        // Postfix's maps often list an address as its own alias.
        if alias != address && !aliases.contains(&alias) {
            aliases.push(alias);
        }
        if aliases.len() > ALIASES_PER_IMPORTED_MAX {
            return Err(format!("more than {ALIASES_PER_IMPORTED_MAX} aliases; set them with: mailnode alias add"));
        }
    }
    let (name, admin, disabled) = (item.name.clone(), item.admin, item.disabled);
    let send_as = parse_grants(&item.send_as).map_err(|reason| format!("send_as: {reason}"))?;
    Ok(Checked { address, name, secret, weakness, admin, disabled, aliases, send_as })
}

/// What would become of these accounts. Writes nothing.
async fn check(admin: &Admin, caller: &Caller, items: &[ImportItem]) -> Result<Vec<ImportOutcome>, AdminError> {
    Ok(checked(admin, caller, items).await?.into_iter().map(|(outcome, _)| outcome).collect())
}

/// What new accounts or aliases with these addresses would inherit. An import leaves those that exist as they are.
async fn inherited(admin: &Admin, typed: Vec<String>) -> Result<AddressChange, AdminError> {
    if typed.iter().map(String::len).sum::<usize>() > IMPORT_BATCH_BYTES_MAX {
        return Err(AdminError::refused(format!("one request can have at most {IMPORT_BATCH_BYTES_MAX} bytes")));
    }
    let directory = admin.refreshed().await.services.directory.clone();
    let cluster = admin.services.cluster.clone();
    let found = blocking(move || {
        let mut free = Vec::new();
        for address in typed.iter().filter_map(|name| parse_new_address(name).ok()) {
            let is_alias = directory.with_rows(|rows| view::alias(rows, &address))?.is_some();
            if !is_alias && directory.account(&address)?.is_none() {
                free.push(address);
            }
        }
        references::inherited(&directory, &cluster, &free).map(|found| (found, free))
    });
    let (found, free) = found.await?;
    let scripts = crate::admin::addresses::redirects::warnings(admin, &free, "already").await;
    let separate = admin.read_directory(move |rows| in_domain_aliases(rows, &free)).await?;
    let warnings = fitting(found.into_iter().map(|(_, note)| note).chain(scripts).chain(separate));
    Ok(AddressChange { warnings, ..AddressChange::default() })
}

/// A file that has an address in both domains means what it says.
fn in_domain_aliases(rows: &dyn Read, new: &[String]) -> Result<Vec<Note>, ReadError> {
    let mut warnings = Vec::new();
    for address in new {
        if other_names::in_main_domain(rows, address)?.is_some_and(|twin| !new.contains(&twin)) {
            warnings.extend(other_names::separate(rows, address)?);
        }
    }
    Ok(warnings)
}

/// Makes those of these accounts that can be made.
async fn import(admin: &Admin, caller: &Caller, items: &[ImportItem]) -> Result<Vec<ImportOutcome>, AdminError> {
    let mut outcomes = Vec::with_capacity(items.len());
    let mut fresh = Vec::new();
    for (at, (outcome, checked)) in checked(admin, caller, items).await?.into_iter().enumerate() {
        if outcome == ImportOutcome::Made {
            fresh.extend(checked.map(|checked| (at, checked)));
        }
        outcomes.push(outcome);
    }
    let (disabled, enabled): (Vec<_>, Vec<_>) = fresh.into_iter().partition(|(_, checked)| checked.disabled);
    for fresh in [enabled, disabled] {
        let (places, fresh): (Vec<usize>, Vec<Checked>) = fresh.into_iter().unzip();
        for (at, outcome) in places.into_iter().zip(make(admin, fresh).await?) {
            if let Some(place) = outcomes.get_mut(at) {
                *place = outcome;
            }
        }
    }
    Ok(outcomes)
}

async fn checked(
    admin: &Admin,
    caller: &Caller,
    items: &[ImportItem],
) -> Result<Vec<(ImportOutcome, Option<Checked>)>, AdminError> {
    let bytes: usize = items.iter().map(ImportItem::bytes).sum();
    if items.len() > IMPORT_BATCH_ACCOUNTS_MAX || bytes > IMPORT_BATCH_BYTES_MAX {
        return Err(AdminError::refused(format!(
            "one request can have at most {IMPORT_BATCH_ACCOUNTS_MAX} accounts and {IMPORT_BATCH_BYTES_MAX} bytes"
        )));
    }
    let directory = &admin.services.directory;
    if !directory.catch_up().await {
        return Err(AdminError::unavailable("a majority of the nodes is unreachable"));
    }
    let addresses = items.iter().filter_map(|item| parse_new_address(&item.address).ok()).collect();
    let obstacles = reuse::obstacles(admin, caller, addresses).await?;
    let mut room = Room::default();
    let outcome = |item: &ImportItem| match check_alone(item) {
        Err(reason) => Ok((ImportOutcome::Wrong(reason), None)),
        Ok(checked) => match obstacles.get(&checked.address) {
            Some(reason) => Ok((ImportOutcome::Wrong(reason.clone()), None)),
            None => Ok((standing(directory, &checked, &mut room)?, Some(checked))),
        },
    };
    items.iter().map(outcome).collect::<Result<_, ReadError>>().map_err(unreadable)
}

/// What the directory says to an account that is to be made.
fn standing(directory: &Directory, new: &Checked, room: &mut Room) -> Result<ImportOutcome, ReadError> {
    if directory.account(&new.address)?.is_some() {
        return Ok(ImportOutcome::AlreadyThere);
    }
    directory.with_rows(|rows| {
        if let Some(reason) = not_local(rows, &new.address)? {
            return Ok(ImportOutcome::Wrong(reason));
        }
        if view::alias(rows, &new.address)?.is_some() {
            return Ok(ImportOutcome::Wrong("already exists as an alias".to_owned()));
        }
        for alias in &new.aliases {
            if let Some(reason) = alias_obstacle(rows, alias, &new.address)? {
                return Ok(ImportOutcome::Wrong(format!("alias {alias}: {reason}")));
            }
        }
        if let Some(excess) = room.claim(rows, &new.address)? {
            return Ok(ImportOutcome::Wrong(mail_core::quota::cap_refusal(&excess)));
        }
        Ok(ImportOutcome::Made)
    })
}

/// Stands in a file for the hash of an account without a local password.
fn no_password() -> String {
    Credentials::external("").argon2
}

fn alias_obstacle(rows: &dyn Read, alias: &str, target: &str) -> Result<Option<String>, ReadError> {
    if let Some(reason) = not_local(rows, alias)? {
        return Ok(Some(reason));
    }
    if view::account_id(rows, alias)?.is_some() {
        return Ok(Some("already exists as an account".to_owned()));
    }
    let other = view::alias(rows, alias)?.is_some_and(|row| row.targets != [target]);
    Ok(other.then(|| "already exists with a different target".to_owned()))
}

fn not_local(rows: &dyn Read, address: &str) -> Result<Option<String>, ReadError> {
    let domain = domain_of(address);
    let local = view::domain(rows, domain)?.is_some();
    Ok((!local).then(|| format!("{domain} is not a local domain; see: mailnode domain add")))
}

/// Proposes accounts in one entry: all of them disabled, or none.
async fn make(admin: &Admin, fresh: Vec<Checked>) -> Result<Vec<ImportOutcome>, AdminError> {
    if fresh.is_empty() {
        return Ok(Vec::new());
    }
    let disabled = fresh.iter().any(|new| new.disabled);
    let shards = admin.shard_counts.place(&admin.services, fresh.len()).await?;
    let passwords = &admin.services.passwords;
    let grants: Vec<_> = fresh.iter().map(|new| new.send_as.clone()).collect();
    let derived = fresh.into_iter().zip(shards).map(|(new, shard)| account(passwords, new, shard));
    let derived: Vec<_> = futures::stream::iter(derived).buffered(admin.services.processors).collect().await;
    let accounts: Vec<NewAccount> = derived.into_iter().collect::<Result<_, AdminError>>()?;
    let addresses: Vec<String> = accounts.iter().map(|account| account.address.clone()).collect();
    let command = match disabled {
        _ if grants.iter().any(|grants| !grants.is_empty()) => {
            let accounts = accounts.into_iter().zip(grants).collect();
            DirectoryCommand::ImportAccountsWithSendAs { accounts, enabled: !disabled }
        }
        true => DirectoryCommand::ImportDisabledAccounts { accounts },
        false => DirectoryCommand::ImportAccounts { accounts },
    };
    let reply = admin.try_to_change_directory(command).await?;
    let Reply::Imported(results) = accepted(reply)? else {
        return Err(AdminError::unavailable("unexpected reply from the directory"));
    };
    let outcome = |(address, result): (String, Imported)| match result {
        Imported::Made(_) => ImportOutcome::Made,
        // Another import of the same file, or an operator, was faster.
        Imported::Refused(Refusal::Exists) if matches!(admin.services.directory.account(&address), Ok(Some(_))) => {
            ImportOutcome::AlreadyThere
        }
        Imported::Refused(Refusal::Exists) => {
            ImportOutcome::Wrong("the account or one of its aliases already exists, or is withheld".to_owned())
        }
        Imported::Refused(refusal) => ImportOutcome::Wrong(refusal_words(refusal).to_owned()),
    };
    Ok(addresses.into_iter().zip(results).map(outcome).collect())
}

async fn account(passwords: &Passwords, new: Checked, shard: GroupId) -> Result<NewAccount, AdminError> {
    let Checked { address, name, secret, admin, aliases, disabled: _, send_as: _, weakness: _ } = new;
    let credentials = match secret {
        Secret::Hash(hash) => Credentials::foreign(hash),
        Secret::Password(password) => passwords
            .hashes
            .derive_in_turn(password)
            .await
            .map_err(|error| AdminError::unavailable(format!("{address}: {error}")))?,
    };
    Ok(NewAccount { address, name, shard, credentials, admin, aliases })
}

impl ShardCounts {
    /// Shards for so many new accounts, each time the one with the fewest. Counts all accounts about once a minute.
    pub(in crate::admin) async fn place(
        &self,
        services: &Services,
        accounts: usize,
    ) -> Result<Vec<GroupId>, AdminError> {
        let mut counted = self.0.lock().await;
        if counted.as_ref().is_none_or(|(at, _)| at.elapsed() > SHARD_COUNT_LIFETIME) {
            let (directory, shards): (_, Vec<GroupId>) =
                (services.directory.clone(), services.cluster.shards().collect());
            let count = cluster::runtime::blocking(move || directory.with_rows(|rows| count(rows, &shards))).await;
            let count = count.map_err(transient)?.map_err(unreadable)?;
            *counted = Some((Instant::now(), count));
        }
        let Some((_, counts)) = counted.as_mut() else { return Ok(vec![GroupId(1); accounts]) };
        Ok((0..accounts).map(|_| emptiest(counts)).collect())
    }
}

fn count(rows: &dyn Read, shards: &[GroupId]) -> Result<BTreeMap<GroupId, u64>, ReadError> {
    let mut counts: BTreeMap<GroupId, u64> = shards.iter().map(|shard| (*shard, 0)).collect();
    let mut after = AccountId(0);
    loop {
        let page = view::accounts_after(rows, after, IMPORT_BATCH_ACCOUNTS_MAX)?;
        let Some((last, _)) = page.last() else { return Ok(counts) };
        after = *last;
        page.iter().for_each(|(_, row)| *counts.entry(row.shard).or_default() += 1);
    }
}

/// The shard with the fewest accounts, the first of them; one more is counted for it.
fn emptiest(counts: &mut BTreeMap<GroupId, u64>) -> GroupId {
    let emptiest = counts.iter_mut().min_by_key(|(shard, count)| (**count, **shard));
    emptiest.map_or(GroupId(1), |(shard, count)| {
        *count += 1;
        *shard
    })
}

/// Accounts with ids above `after`, in the form in which they can be imported; without their aliases.
fn export(admin: &Admin, after: u64) -> Result<ExportPage, AdminError> {
    let page = |rows: &dyn Read| {
        let accounts = view::accounts_after(rows, AccountId(after), IMPORT_BATCH_ACCOUNTS_MAX)?.into_iter();
        let whole = |(id, row)| Ok((id, row, send_as::grants(rows, id)?, access::second_factor(rows, id)?.is_some()));
        accounts.map(whole).collect::<Result<Vec<_>, ReadError>>()
    };
    let page = admin.with_rows(page)?;
    let page = fitting(page.into_iter().map(|(id, row, grants, has_second_factor)| {
        let foreign = row.credentials.is_foreign();
        let hash = if row.credentials.is_external() { no_password() } else { row.credentials.argon2 };
        let item = ImportItem {
            address: row.address,
            name: row.name,
            password: None,
            hash: Some(if foreign { hash } else { format!("{{ARGON2ID}}{hash}") }),
            aliases: Vec::new(),
            admin: row.admin,
            // An export has no second factors, so the password alone would log in at the destination.
            disabled: !row.enabled || has_second_factor,
            send_as: Vec::from_iter(grants),
        };
        (id.0, item)
    }));
    let next = page.last().map(|(id, _)| *id);
    Ok(ExportPage { items: page.into_iter().map(|(_, item)| item).collect(), next })
}

/// A page of aliases, behind `after`. Lists and restricted aliases come without targets: no account can take them along.
fn export_aliases(admin: &Admin, after: Option<&str>) -> Result<Vec<AliasItem>, AdminError> {
    let page = |rows: &dyn Read| {
        let mut items = Vec::new();
        for (address, row) in view::aliases_after(rows, after, IMPORT_BATCH_ACCOUNTS_MAX)? {
            let is_plain = matches!(&row.targets[..], [target] if target.contains('@'))
                && model::directory::aliases::senders(rows, &address)?.is_none();
            let targets = if is_plain { row.targets } else { Vec::new() };
            items.push(AliasItem { address, targets, ..AliasItem::default() });
        }
        Ok(items)
    };
    admin.with_rows(page)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_export_has_a_field_for_all_that_the_inventory_promises() {
        use model::directory::inventory::{Export, Holding};
        // A new field does not compile without a place here.
        let ImportItem { address: _, name: _, disabled: _, password: _, hash: _, aliases: _, admin: _, send_as: _ } =
            item(None, None);
        let fields = [Holding::Password, Holding::Alias, Holding::Role, Holding::SendAs, Holding::SendAsByOthers];
        for holding in Holding::ALL {
            assert_eq!(fields.contains(holding), holding.decisions().export == Export::Accounts, "{holding:?}");
        }
    }

    fn item(password: Option<&str>, hash: Option<&str>) -> ImportItem {
        ImportItem {
            address: "Ann@Example.org".into(),
            name: "Ann".into(),
            password: password.map(str::to_owned),
            hash: hash.map(str::to_owned),
            aliases: vec!["A@example.org".into(), "a@EXAMPLE.org".into(), "ann@example.org".into()],
            admin: false,
            disabled: false,
            send_as: Vec::new(),
        }
    }

    #[test]
    fn what_is_right_is_normalised() {
        let checked = check_alone(&item(None, Some("{SSHA}1XLy9pJZ6jlWxSsFNi4DjewXw0Pq7gZ1"))).unwrap();
        assert_eq!((checked.address(), checked.aliases()), ("ann@example.org", &["a@example.org".to_owned()][..]));
        assert!(!checked.has_password());
        assert!(check_alone(&item(None, Some("{PLAIN}secret-word"))).unwrap().has_password());
        assert!(check_alone(&item(Some("secret-word"), None)).unwrap().has_password());
    }

    #[test]
    fn what_is_wrong_is_said_without_the_secret() {
        for (password, hash) in [(Some("secret-word"), Some("{SSHA}x")), (None, None), (Some(""), None)] {
            let error = check_alone(&item(password, hash)).err().unwrap();
            assert!(!error.contains("secret-word"), "{error}");
        }
        for hash in ["secret-word", "{MD5}secret-word", "{SSHA512}secret-word", "{}secret-word", "{x y}secret-word"] {
            let error = check_alone(&item(None, Some(hash))).err().unwrap();
            assert!(!error.contains("secret-word"), "{error}");
        }
        let aliases = (0..=ALIASES_PER_IMPORTED_MAX).map(|n| format!("a{n}@example.org")).collect();
        assert!(check_alone(&ImportItem { aliases, ..item(Some("secret-word"), None) }).is_err());
        assert!(check_alone(&ImportItem { name: "a\nb".into(), ..item(Some("secret-word"), None) }).is_err());
        assert!(!format!("{:?}", item(Some("secret-word"), Some("{PLAIN}secret-word"))).contains("secret-word"));
    }

    #[test]
    fn accounts_are_spread_over_the_shards_with_the_fewest() {
        let mut counts = BTreeMap::from([(GroupId(1), 2), (GroupId(2), 0), (GroupId(3), 1)]);
        let placed: Vec<u32> = (0..6).map(|_| emptiest(&mut counts).0).collect();
        assert_eq!(placed, [2, 2, 3, 1, 2, 3]);
    }
}

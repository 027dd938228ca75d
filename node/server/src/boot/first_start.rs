//! What a new cluster starts with: a domain with its DKIM keys, an administrator, its defaults, a secret for made-up
//! SCRAM salts. Every step may be repeated, so a start that was cut short is finished by the next.

use crate::config::SetupFile;
use crate::context::Services;
use crate::dkim::key_manager;
use crate::limits::DIRECTORY_WAIT;
use cluster::{Clock, Cluster};
use mail_api::admin::{Caller, command};
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_core::ids;
use mail_core::limits::ADMIN_PROPOSE_TIMEOUT;
use mail_core::replication::propose::propose_until;
use mail_core::settings::founding_defaults;
use mail_logins::auth::passwords::Hashes;
use mail_logins::auth::passwords::generated;
use mail_operations::admin::Admin;
use mail_operations::admin::setup::begin_first_run;
use model::directory::registry;
use model::directory::{DirectoryCommand, domain_of};
use model::{Command, GroupId, Refusal, Reply, hex};
use std::path::{Path, PathBuf};
use storage::disk::{RealDisk, replace_durably};

/// The file of the first password, in the data directory.
pub const PASSWORD_FILE: &str = "initial-password";

/// The administrator made at the first start.
pub struct FirstAccount {
    /// Its address.
    pub address: String,
    /// Its password, which the node itself does not keep.
    pub password: Password,
    /// Whether the binary was built with the web page.
    pub has_wizard: bool,
    /// The link to the setup wizard.
    pub setup_link: Option<String>,
}

impl FirstAccount {
    /// The link is as secret as the password, so there is one only where the password is printed.
    pub async fn add_setup_link(&mut self, admin: &Admin) {
        if self.has_wizard && matches!(self.password, Password::Plain(_)) {
            // A failure is logged, and is no reason to take no mail.
            let link = mail_api::call(admin, Caller::local("first start"), command::SetupLink).await;
            self.setup_link = link.ok().map(|link| link.url);
        }
    }
}

/// Where the first password is.
pub enum Password {
    /// Here: to be printed, once.
    Plain(String),
    /// In this file.
    In(PathBuf),
}

/// How the first password is given to the operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shown {
    /// Printed.
    Printed,
    /// In a file of the data directory that its owner alone can read.
    InFile,
}

/// Makes domain and administrator in a new cluster.
pub async fn prepare(services: &Services, domain: &str, shown: Shown) -> Result<Option<FirstAccount>, String> {
    let done = services.directory.setting(&registry::FIRST_START_DONE).map_err(|error| error.to_string())?;
    if done.is_some() {
        return Ok(None);
    }
    change(services, DirectoryCommand::SwapSettings { swaps: vec![founding_defaults()] }).await?;
    // Before the domain, so that none of its mail leaves unsigned.
    key_manager(services).ensure(domain).await.map_err(|error| format!("DKIM keys for {domain}: {error}"))?;
    let name = domain.to_owned();
    match change(services, DirectoryCommand::AddDomain { name }).await? {
        Reply::Done | Reply::Refused(Refusal::Exists) => {}
        reply => return Err(format!("cannot create domain {domain}: {reply:?}")),
    }
    let address = first_address(services.config.data.clone(), domain).await;
    let password = add_administrator(services, address.clone()).await?;
    // Before the next step: a start that is cut short here makes another password.
    let password = match shown {
        Shown::Printed => Password::Plain(password),
        Shown::InFile => {
            let (data, secret) = (services.config.data.clone(), password);
            let written = tokio::task::spawn_blocking(move || write_down(&data, &secret)).await;
            let path = written.map_err(|error| error.to_string())??;
            tracing::info!(address, "the administrator's password is in {}", path.display());
            Password::In(path)
        }
    };
    change(
        services,
        DirectoryCommand::SetSetting { name: registry::FIRST_START_DONE, value: Some("1".to_owned().into()) },
    )
    .await?;
    services.directory.forget_answers();
    Ok(Some(FirstAccount { address, password, has_wizard: web::HAS_PAGE, setup_link: None }))
}

/// The account that `setup` has asked for, else `admin`.
async fn first_address(data: PathBuf, domain: &str) -> String {
    let wanted = tokio::task::spawn_blocking(move || SetupFile::read(&data).ok()?.account).await.ok().flatten();
    wanted.filter(|address| domain_of(address) == domain).unwrap_or_else(|| format!("admin@{domain}"))
}

/// Writes the password where its owner alone can read it; what is there is replaced, a link not followed. Blocks.
fn write_down(data: &Path, password: &str) -> Result<PathBuf, String> {
    let line = format!("{password}\n");
    let written = RealDisk::open(data).and_then(|disk| replace_durably(&disk, PASSWORD_FILE, line.as_bytes()));
    let path = data.join(PASSWORD_FILE);
    written.map_err(|error| format!("{}: {error}", path.display()))?;
    Ok(path)
}

/// The cluster's secret for made-up SCRAM salts, made once. A node that has just joined waits here until it has its
/// copy of the directory; one that has a copy serves with it, whoever else is up.
pub async fn fake_salt_key(cluster: &Cluster, clock: &dyn Clock, directory: &Directory) -> Result<[u8; 32], String> {
    let read = || directory.setting(&registry::FAKE_SALT_KEY).ok().flatten().as_deref().and_then(hex::decode);
    if let Some(key) = read() {
        return Ok(key);
    }
    while !directory.catch_up().await {
        tracing::info!("waiting for the cluster directory");
        tokio::time::sleep(DIRECTORY_WAIT).await;
    }
    if let Some(key) = read() {
        return Ok(key);
    }
    let key: [u8; 32] = ids::random();
    let value = Some(hex::encode(&key).into());
    let command = DirectoryCommand::SetSetting { name: registry::FAKE_SALT_KEY, value };
    propose(cluster, clock, GroupId::DIRECTORY, Command::Directory(command)).await?;
    Ok(key)
}

/// Makes the account, or gives one that a start cut short had made a new password: nobody has seen the old one.
async fn add_administrator(services: &Services, address: String) -> Result<String, String> {
    let password = generated::password();
    let (secret, shard) = (password.clone(), GroupId(1));
    let derived = tokio::task::spawn_blocking(move || Hashes::derive(&secret)).await;
    let credentials = derived.map_err(|error| error.to_string())?.map_err(|error| error.to_string())?;
    let add = DirectoryCommand::AddAccount { address: address.clone(), shard, credentials, admin: true };
    let account = match change(services, add.clone()).await? {
        Reply::Account(account) => account,
        Reply::Refused(Refusal::Exists) => {
            let DirectoryCommand::AddAccount { address, credentials, .. } = add else { return Err(String::new()) };
            change(services, DirectoryCommand::SetCredentials { address: address.clone(), credentials }).await?;
            let found = services.directory.account(&address).map_err(|error| error.to_string())?;
            found.map(|(account, _)| account).ok_or("the administrator's address is already in use")?
        }
        reply => return Err(format!("cannot create {address}: {reply:?}")),
    };
    let (owner, operation) = (Account { id: account, shard, address }, ids::operation(services.clock.now()));
    let made = owner.make(&services.cluster, operation, ADMIN_PROPOSE_TIMEOUT).await;
    made.map_err(|error| error.to_string())?;
    change(services, begin_first_run(&services.cluster, account)).await?;
    Ok(password)
}

/// Proposes to the directory until the outcome is known; a refusal is a reply.
async fn change(services: &Services, command: DirectoryCommand) -> Result<Reply, String> {
    propose(&services.cluster, &*services.clock, GroupId::DIRECTORY, Command::Directory(command)).await
}

async fn propose(cluster: &Cluster, clock: &dyn Clock, group: GroupId, command: Command) -> Result<Reply, String> {
    let operation = ids::operation(clock.now());
    let reply = propose_until(cluster, group, operation, command, ADMIN_PROPOSE_TIMEOUT).await;
    reply.map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_password_is_written_for_its_owner_alone_and_over_what_a_start_cut_short_left() {
        use std::os::unix::fs::PermissionsExt;
        let directory = tempfile::tempdir().unwrap();
        write_down(directory.path(), "first").unwrap();
        std::fs::set_permissions(directory.path().join(PASSWORD_FILE), PermissionsExt::from_mode(0o644)).unwrap();
        let path = write_down(directory.path(), "second").unwrap();
        assert_eq!(std::fs::read_to_string(&path).unwrap(), "second\n");
        assert_eq!(std::fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
    }
}

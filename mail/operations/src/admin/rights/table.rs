//! Who besides administrators may run each command.

use mail_api::admin::RoleName::{self, DomainAdmin, HelpDesk, ReadOnly};
use mail_api::admin::{
    AccessChange, AddressCommand, AdminCommand, AuthCommand, BackupCommand, ConsoleCommand, DkimChange, ImportItem,
    QuotaChange, SpamCommand, SpamScope,
};
use mail_api::password_link::LinkCommand;
use mail_api::undelete::UndeleteAction;
use model::directory::groups::TARGET_PREFIX;

const ALL: &[RoleName] = &[DomainAdmin, HelpDesk, ReadOnly];

/// The rights to one command.
#[derive(Default)]
pub struct Rule<'a> {
    pub roles: &'static [RoleName],
    /// Addresses and domains, as typed. A domain administrator needs the domain of each.
    pub subjects: Vec<&'a String>,
    /// Whether only administrators may run it on an account that has a role: others could take that role over.
    pub protects_roles: bool,
}

fn allow<'a>(roles: &'static [RoleName], subjects: impl IntoIterator<Item = &'a String>) -> Rule<'a> {
    Rule { roles, subjects: subjects.into_iter().collect(), protects_roles: false }
}

fn allow_on_users<'a>(roles: &'static [RoleName], subjects: impl IntoIterator<Item = &'a String>) -> Rule<'a> {
    Rule { protects_roles: true, ..allow(roles, subjects) }
}

/// A command that a domain administrator may run without a subject must confine its reply to the caller's domains.
pub fn rule(command: &AdminCommand) -> Rule<'_> {
    use AdminCommand::*;
    match command {
        AccountShow { address: name }
        | Access { address: name, change: AccessChange::List | AccessChange::ListPasskeys }
        | SieveFailures { address: name }
        | UndeleteOwners { address: name }
        | Quota { of: name, change: QuotaChange::Show }
        | DnsRecords { domain: name, .. }
        | Dkim { domain: name, change: DkimChange::List } => allow(ALL, [name]),
        Trace { .. } | UndeleteRemoved | UndeleteRetention { seconds: None } => allow(ALL, []),
        ReportList { domain } => allow(&[DomainAdmin, ReadOnly], domain),
        Audit(_) => allow(&[DomainAdmin, ReadOnly], []),
        DomainList(_) | AccountList(_) | AliasList(_) | QueueList { .. } | QueueShow { .. } => {
            allow(&[HelpDesk, ReadOnly], [])
        }

        Access { address, change: AccessChange::AddAppPassword { .. } | AccessChange::SetSecondFactor }
        | AccountAccess { address, .. }
        | AccountRemove { address }
        | AccountEnable { address, .. }
        | AccountShare { address, .. } => allow_on_users(&[DomainAdmin], [address]),
        Access { address, .. }
        | AccountPassword { address, .. }
        | PasswordLink(LinkCommand::Create { address, .. } | LinkCommand::Revoke { address }) => {
            allow_on_users(&[DomainAdmin, HelpDesk], [address])
        }
        Quota { of, .. } if of.contains('@') => allow_on_users(&[DomainAdmin], [of]),
        AccountSendAs { address, senders, .. } => allow_on_users(&[DomainAdmin], senders.iter().chain([address])),
        // Groups span domains.
        AliasAdd { targets, .. } | Address(AddressCommand::Members { members: targets, add: true, .. })
            if targets.iter().any(|target| target.starts_with(TARGET_PREFIX)) =>
        {
            Rule::default()
        }
        AccountAdd { address: name, admin: false, .. }
        | AliasAdd { address: name, .. }
        | AliasRemove { address: name }
        | CatchAll { domain: name, .. }
        | Dkim { domain: name, .. } => allow(&[DomainAdmin], [name]),
        AccountCheck { accounts } | AccountImport { accounts } => import(accounts),
        Console(command) => allow(console(command), []),
        Address(command) => address(command),
        Spam(command) => spam(command),
        Undelete { address, removed, action, .. } => match action {
            UndeleteAction::List => allow(ALL, [address]),
            UndeleteAction::Restore(into) if removed.is_none() => {
                allow_on_users(&[DomainAdmin, HelpDesk], [address, into])
            }
            UndeleteAction::Restore(into) => allow_on_users(&[DomainAdmin], [address, into]),
            UndeleteAction::Purge => allow_on_users(&[DomainAdmin], [address]),
        },
        UndeleteAccount { address, new_address, .. } => allow(&[DomainAdmin], [address, new_address]),

        AccountAdd { address: name, .. }
        | AccountRole { address: name, .. }
        | Auth(AuthCommand::Link { address: name, .. } | AuthCommand::Unlink { address: name, .. })
        | Transfer { address: name }
        | Quota { of: name, .. }
        | DomainAdd { name }
        | DomainRemove { name } => allow(&[], [name]),
        Backup(BackupCommand::List(None) | BackupCommand::Poll { .. }) => allow(&[ReadOnly], []),
        Doctor(request) if !request.outside_checks => allow(&[ReadOnly], []),
        Auth(AuthCommand::List | AuthCommand::Show(_)) => allow(&[ReadOnly], []),
        Auth(_) | Setup(_) => Rule::default(),
        // A dry run would confirm a guessed secret.
        Settings(mail_api::admin::SettingsCommand::Change(_)) => Rule::default(),
        Backup(_)
        | Doctor(_)
        | AccountExport { .. }
        | AliasExport { .. }
        | ShardRepair { .. }
        | ClusterSalvage { .. }
        | SetAside { .. } => Rule::default(),

        Status
        | Certificate(_)
        | Settings(_)
        | Alert(_)
        | ApiToken(_)
        | AccountLeft { .. }
        | FromCheck { .. }
        | Group { .. }
        | GroupList
        | QuotaList
        | UndeleteRetention { .. }
        | SieveSet { .. }
        | SieveList
        | QueueChange { .. }
        | SendingLimit { .. }
        | SendingLimitList
        | TokenCreate { .. }
        | TokenList
        | TokenRevoke { .. }
        | NodeList
        | NodeAddress { .. }
        | NodeDrain { .. }
        | NodeUndrain { .. }
        | NodeRemove { .. }
        | NodeReplace { .. }
        | ShardList
        | ShardMove { .. }
        | ShardRebalance { .. }
        | Verify { .. } => allow(if command.changes() { &[] } else { &[ReadOnly] }, []),
    }
}

fn address(command: &AddressCommand) -> Rule<'_> {
    use AddressCommand::*;
    match command {
        Rename { old, new } => allow_on_users(&[DomainAdmin], [old, new]),
        Name { address, .. } | Forward { address, .. } | VacationShow { address } | VacationSet { address, .. } => {
            allow_on_users(&[DomainAdmin], [address])
        }
        Members { address, .. } | Senders { address, .. } => allow(&[DomainAdmin], [address]),
        DomainAlias { .. } => Rule::default(),
    }
}

fn spam(command: &SpamCommand) -> Rule<'_> {
    use SpamCommand::*;
    match command {
        Status => allow(&[ReadOnly], []),
        Held => allow(ALL, []),
        Lists { scope, .. } => allow(ALL, scope.as_ref().and_then(SpamScope::owner)),
        // The reasons reveal an account's contacts.
        Test { account, .. } => allow_on_users(&[DomainAdmin], account),
        SetEntry { scope: SpamScope::Domain(domain), .. } => allow(&[DomainAdmin], [domain]),
        LearnAccount { account }
        | Learn { account: Some(account), .. }
        | Unlearn { account: Some(account), .. }
        | Forget { account: Some(account) }
        | SetEntry { scope: SpamScope::Account(account), .. }
        | Release { account, .. } => allow_on_users(&[DomainAdmin], [account]),
        Learn { .. } | Unlearn { .. } | Forget { .. } | SetEntry { .. } => Rule::default(),
    }
}

fn console(command: &ConsoleCommand) -> &'static [RoleName] {
    use ConsoleCommand::*;
    match command {
        Detach(_) | Job(_) => &[],
        Overview | Cluster | History(_) => &[ReadOnly],
        Domains(_) | Accounts(_) | Aliases(_) => ALL,
        Queue(_) | Queued(_) => &[HelpDesk, ReadOnly],
        // Each line is then checked as an import.
        Table(_) => &[DomainAdmin],
    }
}

fn import(accounts: &[ImportItem]) -> Rule<'_> {
    let names = accounts.iter().flat_map(|item| item.aliases.iter().chain(&item.send_as).chain([&item.address]));
    let has_admin = accounts.iter().any(|item| item.admin);
    // What is no address is reported with its line.
    allow(if has_admin { &[] } else { &[DomainAdmin] }, names.filter(|name| name.contains('@')))
}

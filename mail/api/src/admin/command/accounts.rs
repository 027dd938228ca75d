//! Accounts, their groups and quotas, and their import and export.

use super::prelude::*;

commands! { Accounts:
    /// Without a password, the node generates one and replies it.
    "account-add" AccountAdd { address: String, password: Option<String>, admin: bool } -> "password?" Option<String> {
        text: format!("account add {address}{}", flag("admin", *admin)),
        rights: assigning(allow(if *admin { &[] } else { &[DomainAdmin] }, [address])),
        effect: Changes(Directory, Atomic), risk: dangerous_if(*admin), redact: nothing,
    }

    /// Removes an account with the aliases that lead to it alone, then its mail in the background.
    "account-remove" AccountRemove { address: String } -> "removed" RemovedAccount {
        text: format!("account remove {address}"),
        rights: assigning(on_others(&[DomainAdmin], [address])), effect: Changes(Directory, Steps), risk: Dangerous,
        redact: foreign_ties,
    }

    /// As [`AccountRemove`], which the previous release still sends, with options. To cancel meetings, the account leaves
    /// first.
    "account-removal" AccountRemoval {
        address: String, cancel_meetings: bool, keep_references: bool, dry_run: bool,
    } -> "removed" RemovedAccount {
        text: format!(
            "account remove {address}{}{}{}", flag("cancel-meetings", *cancel_meetings),
            flag("keep-references", *keep_references), flag("dry-run", *dry_run),
        ),
        rights: assigning(on_others(&[DomainAdmin], [address])),
        effect: if *dry_run { Rehearses } else { Changes(DirectoryAndShard, Steps) }, risk: dangerous_if(!*dry_run),
        redact: foreign_ties,
    }

    /// How many messages of a removed account are still on disk; `None` when nothing of it is.
    "account-left" AccountLeft { account: u64, shard: u32 } -> "left" Option<u64> {
        text: "account remove --wait",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Says whether an account may log in. Enabling first ends the hand-over and the reply of [`AccountLeave`].
    "account-enable" AccountEnable { address: String, enabled: bool } -> "changed?" Option<ChangeReport> {
        text: format!("account {} {address}", if *enabled { "enable" } else { "disable" }),
        rights: if *enabled { on_users(&[DomainAdmin], [address]) } else { on_others(&[DomainAdmin], [address]) },
        effect: if *enabled { Changes(DirectoryAndShard, Steps) } else { Changes(Directory, Atomic) },
        risk: Harmless, redact: any_foreign_changes,
    }

    /// A command of its own, as a running node of the previous release expects it.
    "account-enable-dry-run" AccountEnableDryRun { address: String, enabled: bool } -> "changed" ChangeReport {
        text: format!("account {} {address} --dry-run", if *enabled { "enable" } else { "disable" }),
        rights: if *enabled { on_users(&[DomainAdmin], [address]) } else { on_others(&[DomainAdmin], [address]) },
        effect: Rehearses, risk: Harmless, redact: |report, viewer| foreign_notes(&mut report.change, viewer),
    }

    /// Ends a person's access, and stops what they set up to send mail. The account and its mail stay.
    ///
    /// `hand_to` gets rights in all folders and `take_from` loses them. They are no subjects, since each may have a
    /// role or be the caller; the execution checks their domains.
    "account-leave" AccountLeave {
        address: String, hand_to: Option<String>, take_from: Option<String>, reply: Option<String>,
        #[serde(default)] keep_forwarding: bool, #[serde(default)] cancel_meetings: bool, dry_run: bool,
    } -> "leave-report" LeaveReport {
        text: format!(
            "account leave {address}{}{}{}{}{}{}",
            option("hand-to", hand_to.as_ref()), option("take-from", take_from.as_ref()),
            flag("reply", reply.is_some()), flag("keep-forwarding", *keep_forwarding),
            flag("cancel-meetings", *cancel_meetings), flag("dry-run", *dry_run),
        ),
        rights: on_others(&[DomainAdmin], [address]),
        effect: if *dry_run { Rehearses } else { Changes(DirectoryAndShard, Steps) },
        risk: if hand_to.is_some() && !*dry_run { Opens(address) } else { dangerous_if(!*dry_run) },
        redact: |report, viewer| notes(&mut report.warnings, viewer),
    }

    /// Says whether an account belongs to no person: others see its mailboxes as shared ones.
    "account-share" AccountShare { address: String, shared: bool } -> "done" () {
        text: format!("account share {address}{}", flag("off", !shared)),
        rights: on_users(&[DomainAdmin], [address]),
        effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    "account-show" AccountShow { address: String } -> "account" AccountDetails {
        text: format!("account show {address}"),
        rights: allow(ALL, [address]), effect: Reads, risk: Harmless,
        redact: |account, viewer| notes(&mut account.warnings, viewer),
    }

    /// What hangs on an account. With `references_only` just what names its address, which needs no shard.
    "account-inventory" AccountInventory { address: String, references_only: bool } -> "inventory" Inventory {
        text: format!("account show {address} (inventory)"),
        rights: allow(ALL, [address]), effect: Reads, risk: Harmless, redact: foreign_items,
    }

    "account-list" AccountList(page: Page) -> "accounts" Vec<AccountItem> {
        text: "account list",
        rights: allow(&[HelpDesk, ReadOnly], []), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Changes the addresses and domains that an account may send as besides its own: all or nothing.
    "account-send-as" AccountSendAs { address: String, senders: Vec<String>, add: bool } -> "done" () {
        text: format!("account send-as {} {address}{}", add_or_remove(*add), words(senders)),
        rights: on_users(if grants_any(senders) { &[] } else { &[DomainAdmin] }, senders.iter().chain([address])),
        effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// The lists that an account may send as because it is a member.
    "account-send-as-lists" AccountSendAsLists { address: String } -> "lists" Vec<String> {
        text: format!("account send-as list {address}"),
        rights: allow(ALL, [address]), effect: Reads, risk: Harmless,
        redact: |lists, viewer| lists.retain(|list| viewer.owns(list)),
    }

    /// Shows or sets whether the members of an alias may send as it.
    "alias-send-as" AliasSendAs { address: String, allowed: Option<bool> } -> "allowed" bool {
        text: format!("alias send-as {address}{}", allowed.map_or("", |allowed| if allowed { " on" } else { " off" })),
        rights: allow(if allowed.is_some() { &[DomainAdmin] } else { ALL }, [address]),
        effect: if allowed.is_some() { Changes(Directory, Atomic) } else { Reads }, risk: Harmless, redact: nothing,
    }

    /// Shows or sets whether mail with a `From` address that the account may not use is rejected or only logged.
    /// Replies `enforce` or `log`.
    "from-check" FromCheck { enforce: Option<bool> } -> "from-check" String {
        text: format!("account from-check{}", enforce.map_or("", |enforce| if enforce { " enforce" } else { " log" })),
        rights: if enforce.is_some() { admins() } else { readers() },
        effect: if enforce.is_some() { Changes(Directory, Atomic) } else { Reads }, risk: Harmless, redact: nothing,
    }

    /// What would become of at most `IMPORT_BATCH_ACCOUNTS_MAX` accounts of another server, in their order.
    "account-check" AccountCheck { accounts: Vec<ImportItem> } -> "imported" Vec<ImportOutcome> {
        text: format!("account import --dry-run (batch of {})", accounts.len()),
        rights: to_import(accounts), effect: Plans, risk: Harmless, redact: nothing,
    }

    /// Warns of what already names these addresses, and would apply to new accounts. At most one batch of an import.
    "account-references" AccountReferences { addresses: Vec<String> } -> "changed" AddressChange {
        text: format!("account import (references to {} addresses)", addresses.len()),
        rights: allow(&[DomainAdmin], addresses.iter().filter(|name| name.contains('@'))),
        effect: Reads, risk: Harmless, redact: foreign_notes,
    }

    /// Creates those of these accounts that can be created.
    "account-import" AccountImport { accounts: Vec<ImportItem> } -> "imported" Vec<ImportOutcome> {
        text: format!("account import (batch of {})", accounts.len()),
        rights: to_import(accounts),
        effect: Changes(Directory, Batch), risk: dangerous_if(has_admin(accounts)), redact: nothing,
    }

    /// Accounts with their hashes, by id. `after` is 0, or `next` of the previous page.
    "account-export" AccountExport { after: u64 } -> "exported" ExportPage {
        text: "account export",
        rights: admins(), effect: Exports, risk: Dangerous, redact: nothing,
    }

    /// Copies mail into or out of a mailbox: the connection then carries [`TransferRequest`]s.
    "transfer" Transfer { address: String } -> "done" () {
        text: format!("import or export {address}"),
        rights: allow(&[], [address]), effect: Changes(Node, Atomic), risk: Opens(address), redact: nothing,
    }

    /// Adds accounts to a group, or removes them from it. To remove none removes all. Only with `reuse` may a new group
    /// have a name that shares or lists use.
    "group" Group {
        name: String, members: Vec<String>, add: bool,
        #[serde(default, skip_serializing_if = "std::ops::Not::not")] reuse: bool,
        #[serde(default, skip_serializing_if = "std::ops::Not::not")] with_effects: bool,
    } -> "changed?" Option<ChangeReport> {
        text: format!("group {} {name}{}{}", add_or_remove(*add), words(members), flag("reuse", *reuse)),
        rights: admins(), effect: Changes(Directory, Steps), risk: Harmless, redact: nothing,
    }

    "group-dry-run" GroupDryRun {
        name: String, members: Vec<String>, add: bool, #[serde(default)] reuse: bool,
    } -> "changed" ChangeReport {
        text: format!("group {} {name}{}{} --dry-run", add_or_remove(*add), words(members), flag("reuse", *reuse)),
        rights: admins(), effect: Rehearses, risk: Harmless, redact: nothing,
    }

    "group-list" GroupList -> "groups" Vec<GroupItem> {
        text: "group list",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// `of` is an account, a domain, or `default`.
    "quota/{of}/show" QuotaShow { of: String } -> "quotas" [QuotaItem; 1] {
        text: format!("quota show {of}"),
        rights: allow(ALL, [of]), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// `None` is no limit.
    "quota/{of}/set" QuotaSet { of: String, bytes: Option<u64>, messages: Option<u64> } -> "done" () {
        text: match (bytes, messages) {
            (None, None) => format!("quota set {of} --unlimited"),
            (None, _) => format!("quota set {of}{}", option("messages", *messages)),
            (Some(bytes), _) => format!("quota set {of} {bytes}{}", option("messages", *messages)),
        },
        rights: to_quota([of]), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// The domain's quota, or else the default, counts again.
    "quota/{of}/remove" QuotaRemove { of: String } -> "done" () {
        text: format!("quota remove {of}"),
        rights: to_quota([of]), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// The quotas that are set.
    "quota-list" QuotaList -> "quotas" Vec<QuotaItem> {
        text: "quota list",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }
}

fn foreign_ties(removed: &mut RemovedAccount, viewer: &dyn Viewer) {
    removed.aliases.retain(|alias| !is_hidden(alias, viewer));
    notes(&mut removed.left, viewer);
    notes(&mut removed.still_there, viewer);
}

fn any_foreign_changes(reply: &mut Option<ChangeReport>, viewer: &dyn Viewer) {
    reply.iter_mut().for_each(|report| foreign_notes(&mut report.change, viewer));
}

fn has_admin(accounts: &[ImportItem]) -> bool {
    accounts.iter().any(|item| item.admin)
}

/// Whether a grant reaches beyond every domain, and so beyond a domain's administrator.
fn grants_any(senders: &[String]) -> bool {
    senders.iter().any(|sender| sender == "*")
}

fn to_import(accounts: &[ImportItem]) -> Rights<'_> {
    let names = accounts.iter().flat_map(|item| item.aliases.iter().chain(&item.send_as).chain([&item.address]));
    let needs_admin = has_admin(accounts) || accounts.iter().any(|item| grants_any(&item.send_as));
    // What is no address is reported with its line.
    assigning(allow(if needs_admin { &[] } else { &[DomainAdmin] }, names.filter(|name| name.contains('@'))))
}

fn to_quota([of]: [&String; 1]) -> Rights<'_> {
    if of.contains('@') { on_users(&[DomainAdmin], [of]) } else { allow(&[], [of]) }
}

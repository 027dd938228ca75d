//! What an address is called, where it leads and what it answers.

use super::prelude::*;

commands! { Addresses:
    /// The old address becomes an alias. Repeating it completes an interrupted rename.
    "address/rename" AccountRename {
        old: String, new: String, #[serde(default)] end_archiving: bool,
    } -> "changed" ChangeReport {
        text: format!("account rename {old} {new}{}", flag("end-archiving", *end_archiving)),
        rights: moving(on_users(&[DomainAdmin], [old, new])), effect: Changes(Directory, Steps), risk: Harmless,
        redact: |report, viewer| foreign_notes(&mut report.change, viewer),
    }

    "address/rename-dry-run" AccountRenameDryRun {
        old: String, new: String, #[serde(default)] end_archiving: bool,
    } -> "changed" ChangeReport {
        text: format!("account rename {old} {new}{} --dry-run", flag("end-archiving", *end_archiving)),
        rights: moving(on_users(&[DomainAdmin], [old, new])), effect: Rehearses, risk: Harmless,
        redact: |report, viewer| foreign_notes(&mut report.change, viewer),
    }

    /// Sets the display name, which may be empty.
    "address/name" AccountName { address: String, name: String } -> "changed" AddressChange {
        text: format!("account name {address} {name}"),
        rights: on_users(&[DomainAdmin], [address]),
        effect: Changes(Directory, Steps), risk: Harmless, redact: foreign_notes,
    }

    "address/forward" AccountForward { address: String, forward: Option<Forwarding> } -> "changed" AddressChange {
        text: match forward {
            Some(Forwarding { targets, keeps_copy }) => {
                format!("account forward {address} {}{}", targets.join(" "), flag("no-copy", !keeps_copy))
            }
            None => format!("account forward {address} --off"),
        },
        rights: on_users(&[DomainAdmin], [address]), effect: Changes(Directory, Atomic),
        risk: if forward.is_some() { Opens(address) } else { Harmless }, redact: foreign_notes,
    }

    "address/vacation-show" VacationShow { address: String } -> "vacation" Vacation {
        text: format!("account vacation {address}"),
        rights: on_users(&[DomainAdmin], [address]), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// While a reply is on, its fields that are not given stay. `None` turns it off and keeps its text.
    "address/vacation-set" VacationSet { address: String, vacation: Option<Vacation> } -> "vacation" Vacation {
        text: format!("account vacation {address} --{}", if vacation.is_some() { "text" } else { "off" }),
        rights: on_users(&[DomainAdmin], [address]),
        effect: Changes(DirectoryAndShard, Atomic), risk: Harmless, redact: nothing,
    }

    /// How long each folder of an account keeps its mail, by name.
    "retention-list" RetentionList { address: String } -> "folder-retentions" Vec<FolderRetention> {
        text: format!("account retention {address}"),
        rights: on_users(&[DomainAdmin], [address]), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// 0 days keep the folder's mail, and `None` leaves it to the site's default.
    "retention-set" RetentionSet { address: String, folder: String, days: Option<u32> }
    -> "folder-retention" FolderRetention {
        text: match days {
            None => format!("account retention {address} {folder} default"),
            Some(0) => format!("account retention {address} {folder} never"),
            Some(days) => format!("account retention {address} {folder} {days}d"),
        },
        rights: on_users(&[DomainAdmin], [address]),
        effect: Changes(DirectoryAndShard, Atomic),
        risk: dangerous_if(days.is_some_and(|days| days > 0)), redact: nothing,
    }

    /// Creates or replaces an alias.
    "alias-add" AliasAdd { address: String, targets: Vec<String> } -> "changed" AddressChange {
        text: format!("alias add {address} {}", targets.join(" ")),
        rights: if has_group(targets) { admins() } else { assigning(allow(&[DomainAdmin], [address])) },
        effect: Changes(Directory, Atomic), risk: Harmless, redact: foreign_notes,
    }

    /// As [`AliasAdd`], but refused if an existing alias would lose a member.
    "alias-create" AliasCreate { address: String, targets: Vec<String> } -> "changed" AddressChange {
        text: format!("alias add {address} {}", targets.join(" ")),
        rights: if has_group(targets) { admins() } else { assigning(allow(&[DomainAdmin], [address])) },
        effect: Changes(Directory, Atomic), risk: Harmless, redact: foreign_notes,
    }

    "alias-remove" AliasRemove { address: String } -> "changed" AddressChange {
        text: format!("alias remove {address}"),
        rights: allow(&[DomainAdmin], [address]),
        effect: Changes(Directory, Atomic), risk: Harmless, redact: foreign_notes,
    }

    "address/members" AliasMembers { address: String, members: Vec<String>, add: bool } -> "changed" AddressChange {
        text: format!("alias member {} {address} {}", add_or_remove(*add), members.join(" ")),
        rights: if *add && has_group(members) { admins() } else { allow(&[DomainAdmin], [address]) },
        effect: Changes(Directory, Atomic), risk: Harmless, redact: foreign_notes,
    }

    /// Says who may write to an alias: `anyone` alone, or any of `members`, `accounts`, addresses and `@domain`s.
    "address/senders" AliasSenders { address: String, senders: Vec<String> } -> "changed" AddressChange {
        text: format!("alias senders {address} {}", senders.join(" ")),
        rights: allow(&[DomainAdmin], [address]),
        effect: Changes(Directory, Atomic), risk: Harmless, redact: foreign_notes,
    }

    "alias-list" AliasList(page: Page) -> "aliases" Vec<AliasItem> {
        text: "alias list",
        rights: allow(&[HelpDesk, ReadOnly], []), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// The aliases after this one, for an export; those with several targets come without targets.
    "alias-export" AliasExport { after: Option<String> } -> "aliases" Vec<AliasItem> {
        text: "account export",
        rights: admins(), effect: Reads, risk: Harmless, redact: nothing,
    }
}

/// Groups span domains.
fn has_group(targets: &[String]) -> bool {
    targets.iter().any(|target| target.starts_with(GROUP_PREFIX))
}

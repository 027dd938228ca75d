//! What opens an account or the administration: passwords, sessions, second factors, roles and API tokens.

use super::prelude::*;
use crate::password_link::LinkItem;

commands! { Credentials:
    /// Without a password, the node generates one and replies it. Other credentials end, unless they are kept.
    "account-password" AccountPassword {
        address: String, password: Option<String>, #[serde(default)] keep_credentials: bool,
    } -> "password?" Option<String> {
        text: format!("account password {address}{}", flag("keep-credentials", *keep_credentials)),
        rights: on_users(&[DomainAdmin, HelpDesk], [address]),
        effect: Changes(Directory, Atomic), risk: Opens(address), redact: nothing,
    }

    /// Replies a temporary password that opens a mailbox by IMAP on this node; the owner's stays.
    "account-access" AccountAccess { address: String, valid_seconds: u64 } -> "password" String {
        text: format!("account access {address}"),
        rights: on_users(&[DomainAdmin], [address]),
        effect: Changes(Node, Atomic), risk: Opens(address), redact: nothing,
    }

    /// Creates a link that sets the password. It replaces the account's previous one.
    "password-link/create" LinkCreate {
        address: String, valid_seconds: u64, #[serde(default)] keep_credentials: bool,
    } -> "password-link" LinkItem {
        text: format!(
            "account password-link {address} --valid {}m{}",
            valid_seconds / 60, flag("keep-credentials", *keep_credentials),
        ),
        rights: on_users(&[DomainAdmin, HelpDesk], [address]),
        effect: Changes(Directory, Atomic), risk: Opens(address), redact: nothing,
    }

    "password-link/revoke" LinkRevoke { address: String } -> "done" () {
        text: format!("account password-link {address} --revoke"),
        rights: on_users(&[DomainAdmin, HelpDesk], [address]),
        effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// Sessions and app passwords.
    "access/{address}/list" AccessList { address: String } -> "accesses" Vec<AccessItem> {
        text: format!("session list or app-password list {address}"),
        rights: allow(ALL, [address]), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Ends a session, or removes an app password.
    "access/{address}/remove" AccessRemove { address: String, id: u64 } -> "done" () {
        text: format!("session revoke or app-password remove {address} {id}"),
        rights: on_users(&[DomainAdmin, HelpDesk], [address]),
        effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    "access/{address}/end-sessions" SessionsEnd { address: String } -> "done" () {
        text: format!("session revoke {address} --all"),
        rights: on_users(&[DomainAdmin, HelpDesk], [address]),
        effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// `protocols` are `imap`, `pop3`, `submission`, `managesieve`, `jmap` and `dav`; none stands for all.
    "access/{address}/add-app-password" AppPasswordAdd { address: String, name: String, protocols: Vec<String> }
    -> "password" String {
        text: format!("app-password add {address} {name:?}{}", options("protocol", protocols)),
        rights: on_users(&[DomainAdmin], [address]),
        effect: Changes(Directory, Atomic), risk: Opens(address), redact: nothing,
    }

    "access/{address}/set-second-factor" SecondFactorSet { address: String } -> "second-factor" SecondFactorItem {
        text: format!("second-factor on {address}"),
        rights: on_users(&[DomainAdmin], [address]),
        effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    "access/{address}/remove-second-factor" SecondFactorRemove { address: String } -> "done" () {
        text: format!("second-factor off {address}"),
        rights: on_users(&[DomainAdmin, HelpDesk], [address]),
        effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    "access/{address}/list-passkeys" PasskeyList { address: String } -> "accesses" Vec<AccessItem> {
        text: format!("passkey list {address}"),
        rights: allow(ALL, [address]), effect: Reads, risk: Harmless, redact: nothing,
    }

    "access/{address}/remove-passkey" PasskeyRemove { address: String, id: u64 } -> "done" () {
        text: format!("passkey remove {address} {id}"),
        rights: on_users(&[DomainAdmin, HelpDesk], [address]),
        effect: Changes(Shard, Steps), risk: Dangerous, redact: nothing,
    }

    /// Says what an account may administer; `None` makes it a plain user.
    "account-role" AccountRole { address: String, role: Option<Role> } -> "changed?" Option<AddressChange> {
        text: format!("account role {address} {}", role.as_ref().map_or("--remove".to_owned(), Role::to_string)),
        rights: on_others(&[], [address]), effect: Changes(Directory, if role.is_some() { Steps } else { Atomic }),
        risk: Dangerous, redact: any_foreign_notes,
    }

    /// Only this reply has the token's secret.
    "api-token/create" ApiTokenCreate { name: String, role: Role, valid_seconds: u64 }
    -> "api-tokens" [ApiTokenItem; 1] {
        text: format!("api-token create {name} --role {role}"),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    "api-token/list" ApiTokenList -> "api-tokens" Vec<ApiTokenItem> {
        text: "api-token list",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    "api-token/revoke" ApiTokenRevoke { name: String } -> "done" () {
        text: format!("api-token revoke {name}"),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }
}

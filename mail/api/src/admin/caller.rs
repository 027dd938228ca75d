//! Who asks for an admin command, and with which rights.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::net::IpAddr;
use utoipa::ToSchema;

/// The kinds of [`Role`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RoleName {
    /// Everything.
    Admin,
    /// Accounts, aliases, DNS records and DKIM keys of certain domains.
    DomainAdmin,
    /// Passwords, trace and undelete; never the content of mail.
    HelpDesk,
    /// Sees everything but secrets and the content of mail, and changes nothing.
    ReadOnly,
}

/// What an account or a token may do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Role {
    /// Which role.
    pub name: RoleName,
    /// The domains of a `domain-admin`; empty for the other roles.
    #[serde(default)]
    pub domains: Vec<String>,
}

impl From<RoleName> for Role {
    fn from(name: RoleName) -> Role {
        Role { name, domains: Vec::new() }
    }
}

impl fmt::Display for Role {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.name {
            RoleName::Admin => out.write_str("admin"),
            RoleName::DomainAdmin => write!(out, "domain-admin of {}", self.domains.join(", ")),
            RoleName::HelpDesk => out.write_str("help-desk"),
            RoleName::ReadOnly => out.write_str("read-only"),
        }
    }
}

/// How a caller reached the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Interface {
    /// The admin socket.
    CommandLine,
    /// HTTP with a token.
    Api,
    /// HTTP from a browser.
    Console,
}

impl Interface {
    /// As the audit log has it.
    pub fn name(self) -> &'static str {
        match self {
            Interface::CommandLine => "cli",
            Interface::Api => "api",
            Interface::Console => "console",
        }
    }
}

/// What [`crate::AdminAccess::identify`] takes.
#[derive(Clone, Copy)]
pub enum Credential<'a> {
    /// The secret of an API token.
    Token(&'a str),
    /// The address of an account whose web session has been checked.
    Session(&'a str),
}

/// The sender of one request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    /// An address, `token NAME`, or a user of the machine.
    pub name: String,
    /// Its rights.
    pub role: Role,
    /// How it came.
    pub interface: Interface,
    /// From where.
    pub peer: Option<IpAddr>,
    /// A change that this caller has made under this key is not made again: see [`super::AdminReply::Replayed`].
    pub idempotency_key: Option<String>,
}

impl Caller {
    /// A user of the node's machine who can open the admin socket, or the node itself.
    pub fn local(name: &str) -> Caller {
        let role = RoleName::Admin.into();
        Caller { name: name.to_owned(), role, interface: Interface::CommandLine, peer: None, idempotency_key: None }
    }

    /// The domains that it is confined to; `None` for the whole cluster.
    pub fn domains(&self) -> Option<&[String]> {
        (self.role.name == RoleName::DomainAdmin).then_some(&self.role.domains)
    }
}

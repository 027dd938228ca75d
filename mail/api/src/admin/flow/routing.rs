//! The routing table, which is the list setting `route`, and explanations of where mail goes.

use crate::admin::{SECRET_MASK, SettingOverride, SettingSource};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The routing table as the answering node sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RouteTable {
    /// This node's own rules, then those of the cluster. The most specific pattern wins, whatever the order.
    pub rules: Vec<RouteItem>,
    /// Further rules that do not fit into the reply. The settings have them all.
    pub omitted: usize,
    /// The next hop of remote mail that no rule matches. Without one, MX records decide.
    pub relay: Option<String>,
    /// The nodes that have their own `route` or `relay`.
    pub overrides: Vec<SettingOverride>,
}

/// One rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RouteItem {
    /// As `MATCH=ACTION`.
    pub rule: String,
    /// What it does.
    pub kind: RouteKind,
    /// An address, a domain, `*.domain` or `*`.
    pub pattern: String,
    /// The next hop, `mx`, `discard`, `reject`, the level of TLS, or the address of an archive.
    pub target: Option<String>,
    /// Only rules of the cluster can be removed.
    pub source: SettingSource,
    /// False for a rule of the cluster if this node has its own table.
    pub in_force: bool,
    /// Sentences about consequences that may not be meant.
    pub notes: Vec<String>,
}

/// What a rule does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RouteKind {
    /// Names the next hop of recipients.
    Recipient,
    /// Names the next hop of the unknown addresses of a local domain.
    SplitDomain,
    /// Accepts recipients from anybody, and names their next hop.
    Relay,
    /// Names the next hop of mail from senders.
    Sender,
    /// Names the next hop of domains by their MX hosts.
    Exchange,
    /// Says whether mail for recipients needs TLS.
    Tls,
    /// Refuses senders.
    Reject,
    /// Exempts senders from a wider `reject`.
    Accept,
    /// Leaves the client out of the Received field.
    HideClient,
    /// Copies mail in both directions.
    Archive,
    /// Copies mail from senders.
    ArchiveFrom,
    /// Copies mail to recipients.
    ArchiveTo,
}

/// What would happen to a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RouteExplanation {
    /// In the order in which they apply.
    pub steps: Vec<RouteStep>,
}

/// One decision about a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RouteStep {
    /// What is decided.
    pub kind: RouteStepKind,
    /// The address that it is about.
    pub address: String,
    /// A sentence for people.
    pub text: String,
    /// The rule that decides, as `MATCH=ACTION`.
    pub rule: Option<String>,
}

/// What a step decides. Later releases can add kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RouteStepKind {
    /// For own clients, a name of this machine or of a system user means another address.
    MachineName,
    /// A rule refuses the sender, unless the client is logged in or trusted.
    SenderRejected,
    /// A client that is neither logged in nor trusted may send there.
    StrangerAccepted,
    /// Such a client is refused or deferred.
    StrangerRefused,
    /// A client that is logged in or trusted may send there.
    OwnClientAccepted,
    /// Such a client is refused or deferred.
    OwnClientRefused,
    /// The next hop is asked whether it has the recipient.
    Callout,
    /// The Received field leaves out an own client.
    HiddenClient,
    /// The address is found in the domain of which its own is an alias.
    DomainAlias,
    /// An alias or list is expanded.
    Alias,
    /// An account forwards its mail.
    Forwarding,
    /// A catch-all takes the address.
    CatchAll,
    /// The address is an unknown one of a split domain.
    SplitDomain,
    /// The address is `postmaster` or `abuse`, which every domain has.
    Postmaster,
    /// Delivered to an account.
    Mailbox,
    /// Sent to the host that a rule names.
    NextHop,
    /// Sent to the host of the setting `relay`.
    Relay,
    /// Sent to the MX hosts of its domain.
    Mx,
    /// Rules by MX may choose another next hop.
    Exchange,
    /// The connection to the next hop needs TLS.
    Tls,
    /// A rule refuses this target.
    Refused,
    /// Accepted and dropped.
    Discard,
    /// Copied to an archive.
    Archive,
    /// Further steps are left out.
    Omitted,
}

/// A typed rule for logs and errors: `USER:PASSWORD@HOST` is no valid action, but people try it.
pub fn masked_rule(typed: &str) -> String {
    let (matched, action) = typed.split_at(typed.find('=').map_or(0, |at| at + 1));
    match action.rsplit_once('@') {
        Some((login, host)) if !matched.is_empty() && login.contains(':') => format!("{matched}{SECRET_MASK}@{host}"),
        _ => typed.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::masked_rule;

    #[test]
    fn only_a_login_is_masked() {
        assert_eq!(masked_rule("from:ann@a.test=ann:p=@w@b.test:587"), "from:ann@a.test=(secret)@b.test:587");
        for rule in ["from:ann@a.test", "from:ann@a.test=b.test:587", "archive:*=all@a.test"] {
            assert_eq!(masked_rule(rule), rule);
        }
    }
}

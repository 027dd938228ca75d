//! What proves that mail is from a domain: its DKIM keys and DNS records. Plain data; a field is only ever added with a default.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A DKIM key; its secret is not known.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct DkimKeyItem {
    /// Its name below `_domainkey`.
    pub selector: String,
    /// `rsa` or `ed25519`.
    pub kind: String,
    /// `unpublished`, `waiting`, `signing` or `retired`.
    pub state: String,
    /// When one that waits begins to sign, and when the record of a retired one may be removed; RFC 3339.
    pub until: Option<String>,
    /// What publishes it.
    pub record: DnsRecordItem,
}

/// A DNS record that a domain needs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct DnsRecordItem {
    /// Its name, with the final dot.
    pub name: String,
    /// `MX`, `TXT` or another type.
    pub kind: String,
    /// Its value as a zone file has it.
    pub value: String,
    /// What it is for; may be empty.
    pub comment: String,
    /// What the DNS has now, when that was asked for.
    pub check: Option<DnsCheckItem>,
}

/// How a record compares with what the DNS has.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct DnsCheckItem {
    /// `ok`, `missing`, `wrong`, `optional` (absent and not needed), or `unknown` (the DNS gave no answer that can be compared).
    pub result: String,
    /// What is wrong and what to do; may be empty.
    pub remark: String,
    /// What the DNS has instead or as well: texts, host names or addresses.
    pub found: Vec<String>,
}

//! The audit record of a first login, which creates or adopts an account.

use super::Sources;
use super::sync::link_kind;
use mail_api::admin::Source;
use mail_core::ids;
use model::audit::{Record, Row, Subjects};
use model::directory::{domain_of, links, view};
use model::{Read, ReadError};

impl Sources {
    /// For the entries of a login by the user `id`. `None` if that user has an account.
    pub(super) fn login_record(&self, source: &Source, id: &str, address: &str) -> Result<Option<Row>, ReadError> {
        let command = self.directory.with_rows(|rows| command(rows, source, id, address))?;
        let Some(command) = command else { return Ok(None) };
        let domain = domain_of(address).to_owned();
        let record = Record {
            id: ids::operation(self.clock.now()),
            actor: format!("source {}", source.name),
            interface: "login".to_owned(),
            peer: None,
            node: self.cluster.status().node_name,
            action: format!("{command} {address} (first login of the user {id:?})"),
            domain: Some(domain.clone()),
            opened: None,
            idempotency_key: None,
            is_unfinished: false,
        };
        let subjects = Subjects { domains: vec![domain], is_password_link: false };
        Ok(Some(Row { record, subjects: Some(subjects) }))
    }
}

/// The command that would do what the login does.
fn command(rows: &dyn Read, source: &Source, id: &str, address: &str) -> Result<Option<&'static str>, ReadError> {
    let kind = link_kind(source);
    if links::account(rows, kind, &source.name, id)?.is_some() {
        return Ok(None);
    }
    let is_adoption = match view::account_id(rows, address)? {
        // The account of another user of the source is moved aside.
        Some(account) => links::of(rows, account, kind)?.is_none_or(|link| link.source != source.name),
        None => false,
    };
    Ok(Some(if is_adoption { "auth link" } else { "account add" }))
}

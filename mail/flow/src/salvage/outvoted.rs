//! An event or a contact that cannot return is retained for undelete. The audit log names it (I17).

use super::{Result, Salvage};
use crate::limits::jobs::SALVAGE_RETAINED_LOOKBACK_MS;
use mail_core::accounts::Account;
use model::audit::{Record, Row};
use model::directory::undelete::retention_seconds;
use model::mailbox::dav::{self, Version};
use model::mailbox::journal::Kind;
use model::mailbox::retained::{self, Item, first_id_at};
use model::{AccountId, Command, GroupId, MessageId, Read, ReadError, UnixMillis};
use std::ops::ControlFlow;

/// Where a salvaged item is.
enum Whereabouts {
    Live,
    Retained(Kind, MessageId),
    /// It has expired, or a client has changed it at once.
    Unknown,
}

impl Salvage {
    /// For an item that has just been proposed. Returns false if it must stay set aside, since undelete is off.
    pub(super) async fn report_if_outvoted(&self, account: &Account, item: Box<Item>) -> Result<bool> {
        let (id, address) = (account.id, account.address.as_str());
        let since = self.0.clock.now().saturating_sub(SALVAGE_RETAINED_LOOKBACK_MS);
        let whereabouts = self.read(account.shard, move |rows| locate(rows, id, &item, since)).await?;
        if matches!(whereabouts, Whereabouts::Live) {
            return Ok(true);
        }
        if self.read(GroupId::DIRECTORY, retention_seconds).await? == 0 {
            tracing::warn!(account = address, "a salvaged event or contact stays set aside until undelete is on");
            return Ok(false);
        }
        let Whereabouts::Retained(kind, retained) = whereabouts else { return Ok(true) };
        let (what, kind) = if kind == Kind::EVENT { ("an event", "events") } else { ("a contact", "contacts") };
        let command = format!("mailnode undelete {address} --kind {kind} --id {}", retained.to_hex());
        tracing::warn!(account = address, remedy = command, "a salvaged event or contact is retained for undelete");
        let record = Record {
            id: self.0.operation(),
            actor: "mailnode".to_owned(),
            interface: "job".to_owned(),
            peer: None,
            node: self.0.cluster.status().node_name,
            action: format!("salvage: an outvoted version of {what} is kept; to restore it: {command}"),
            domain: None,
            opened: None,
            idempotency_key: None,
            is_unfinished: false,
        };
        let entry = Command::audited(Row { record, subjects: None }, None);
        self.propose(GroupId::DIRECTORY, self.0.operation(), entry).await?;
        Ok(true)
    }
}

fn locate(
    rows: &dyn Read,
    account: AccountId,
    item: &Item,
    since: UnixMillis,
) -> std::result::Result<Whereabouts, ReadError> {
    let Some(version) = Version::of(item) else { return Ok(Whereabouts::Live) };
    if dav::item(rows, account, version.kind, version.id)?.is_some_and(|present| version.is_in(&present)) {
        return Ok(Whereabouts::Live);
    }
    let mut found = Whereabouts::Unknown;
    retained::visit(rows, account, first_id_at(since), &mut |id, retained| {
        if Version::of(&retained.item).is_some_and(|other| other.id == version.id) && version.is_in(&retained.item) {
            found = Whereabouts::Retained(version.kind, id);
        }
        ControlFlow::Continue(())
    })?;
    Ok(found)
}

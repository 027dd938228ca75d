//! Ends what `account leave` has arranged for a person's absence, when the account is enabled again (I23).
//!
//! Ann shares her folder Plans with Bob. She leaves, and Bob gets all her folders. If she returns, he must lose those
//! and keep Plans. So a hand-over first records the rights that the colleague has, and enabling puts these back.

use super::leaver_calendars::{self, Collections};
use super::vacation;
use crate::admin::Admin;
use crate::admin::errors::{interrupted, unreadable};
use mail_api::admin::AdminError;
use mail_core::accounts::Account;
use model::directory::inventory::departure;
use model::mailbox::sharing::{Grant, Grantee};
use model::{Feature, FolderId};
use protocols_dav::{Rights, Service};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;

/// A colleague's rights before a hand-over. It is stored as JSON.
#[derive(Default, Serialize, Deserialize)]
struct Earlier {
    folders: Vec<(FolderId, Grant)>,
    /// By the calendar's id.
    calendars: BTreeMap<String, Rights>,
}

fn has_records(admin: &Admin) -> Result<bool, AdminError> {
    admin.with_rows(|rows| model::directory::view::supports(rows, Feature::EndingAccess))
}

/// Precedes a hand-over. A repeated one keeps the first record.
pub(in crate::admin) async fn record_hand_over(
    admin: &Admin,
    owner: &Account,
    colleague: &Account,
) -> Result<(), AdminError> {
    let name = departure::hand_over(owner.id, colleague.id);
    if !has_records(admin)? || admin.services.directory.setting(&name).map_err(unreadable)?.is_some() {
        return Ok(());
    }

    let folders = admin.services.mailboxes.grants_to(owner, colleague.id).await.map_err(interrupted)?;
    let earlier = Earlier {
        folders: folders.into_iter().map(|(id, _, grant)| (id, grant)).collect(),
        calendars: Collections::read(admin, owner).await?.calendar_rights(colleague.id),
    };
    admin.set_setting(name, Some(json!(earlier).to_string().into())).await.map(drop)
}

/// Follows `--take-from`, which also ends the earlier rights.
pub(in crate::admin) async fn forget_hand_over(
    admin: &Admin,
    owner: &Account,
    colleague: &Account,
) -> Result<(), AdminError> {
    admin.set_setting(departure::hand_over(owner.id, colleague.id), None).await.map(drop)
}

/// Precedes the reply.
pub(in crate::admin) async fn record_reply(admin: &Admin, owner: &Account) -> Result<(), AdminError> {
    if has_records(admin)? {
        admin.set_setting(departure::leaving_reply(owner.id), Some("yes".to_owned().into())).await?;
    }
    Ok(())
}

/// Each record goes last, so that a repeated command finishes the work. Without records it needs no shard.
pub(in crate::admin) async fn end_arrangements(admin: &Admin, owner: &Account) -> Result<(), AdminError> {
    let (directory, account) = (&admin.services.directory, owner.id);
    for (id, record) in admin.read_directory(move |rows| departure::hand_overs(rows, account)).await? {
        if let Some(row) = directory.account_by_id(id).map_err(unreadable)? {
            let (colleague, earlier) = (Account::of(id, row), serde_json::from_str(&record).unwrap_or_default());
            let Earlier { folders, calendars } = earlier;
            take_folders(admin, (owner, &colleague), BTreeMap::from_iter(folders)).await?;
            take_calendars(admin, (owner, &colleague), &calendars).await?;
        }
        admin.set_setting(departure::hand_over(account, id), None).await?;
    }

    if directory.setting(&departure::leaving_reply(account)).map_err(unreadable)?.is_some() {
        match admin.rehearsal() {
            Some(rehearsal) => rehearsal.edit(account, |holdings| holdings.has_reply = false),
            None => drop(vacation::store(admin, &owner.address, &json!({ "isEnabled": false })).await?),
        }
        admin.set_setting(departure::leaving_reply(account), None).await?;
    }
    Ok(())
}

async fn take_folders(
    admin: &Admin,
    (owner, colleague): (&Account, &Account),
    earlier: BTreeMap<FolderId, Grant>,
) -> Result<(), AdminError> {
    let mailboxes = &admin.services.mailboxes;
    let Some(rehearsal) = admin.rehearsal() else {
        return mailboxes.take_back(owner, colleague, &earlier).await.map_err(interrupted);
    };

    let present = mailboxes.grants_to(owner, colleague.id).await.map_err(interrupted)?;
    let kept = BTreeMap::from_iter(present.into_iter().filter_map(|(id, name, _)| Some((name, *earlier.get(&id)?))));
    rehearsal.edit(owner.id, |holdings| {
        for (name, acl) in &mut holdings.folders {
            acl.set(Grantee::Account(colleague.id), kept.get(name).copied().unwrap_or_default());
        }
    });
    Ok(())
}

/// A hand-over gives the right to write. Any other was set by somebody else.
async fn take_calendars(
    admin: &Admin,
    (owner, colleague): (&Account, &Account),
    earlier: &BTreeMap<String, Rights>,
) -> Result<(), AdminError> {
    let present = Collections::read(admin, owner).await?.calendar_rights(colleague.id);
    for (id, _) in present.into_iter().filter(|(_, rights)| *rights == Rights::Write) {
        let rights = earlier.get(&id).map(|rights| Rights::Write.min(*rights));
        let calendar = (Service::Calendars, id);
        match admin.rehearsal() {
            Some(rehearsal) => rehearsal.edit(owner.id, |all| all.share(&[calendar], colleague.id, rights)),
            None => leaver_calendars::share(admin, (owner, colleague), calendar, rights).await?,
        }
    }
    Ok(())
}

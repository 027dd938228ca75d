//! Lists and sets the shares of folders and masked addresses, for `domain export` and `domain import`.

use crate::admin::Admin;
use crate::admin::arguments;
use crate::admin::errors::interrupted;
use crate::admin::paging::fitting;
use crate::admin::people::accounts::{existing, owner};
use chrono::DateTime;
use mail_api::admin::{AdminError, FolderShare, GROUP_PREFIX, MaskItem};
use mail_api::execute;
use mail_core::accounts::Account;
use mail_core::time::rfc3339;
use mail_mailbox::sharing::Other;
use model::directory::masks::{self, Mask, Note, State};
use model::directory::{DirectoryCommand, tenants};
use model::limits::MASKS_PER_ACCOUNT_MAX;
use model::mailbox::sharing::{self, Acl, Grant, Rights};
use model::mailbox::{row, view};
use model::{AccountId, Read, ReadError};
use protocols_imap::rights;
use protocols_jmap::limits::jmap::MASK_TEXT_BYTES_MAX;

const ANYONE: &str = "anyone";

execute! { admin: Admin;
    FolderShareList { address, from } => list_shares(admin, &address, from).await,
    FolderShareSet { address, share } => set_share(admin, &address, share).await,
    MaskList { address, from } => list_masks(admin, &address, from).await,
    MaskImport { address, mask } => import_mask(admin, &address, mask).await,
}

/// Leaves out the entries of removed accounts.
async fn list_shares(admin: &Admin, address: &str, from: usize) -> Result<Vec<FolderShare>, AdminError> {
    let (owner, mailboxes) = (owner(admin, address)?, &admin.services.mailboxes);
    let account = owner.id;
    mailboxes.know(&owner).await.map_err(interrupted)?;
    let read = move |rows: &dyn Read| -> Result<Vec<(String, Acl)>, ReadError> {
        let folders = view::folders(rows, account)?.into_iter();
        folders.map(|folder| Ok((folder.row.name, sharing::acl(rows, account, folder.id)?))).collect()
    };

    let mut shares = Vec::new();
    for (folder, acl) in mailboxes.read(owner.shard, read).await.map_err(interrupted)? {
        for (grantee, grant) in acl.shown().0 {
            let Some(grantee) = crate::admin::people::calendars::name_of(admin, grantee)? else { continue };
            let (allowed, denied) = (letters(grant.allowed), letters(grant.denied));
            shares.push(FolderShare { folder: folder.clone(), grantee, allowed, denied });
        }
    }
    Ok(fitting(shares.into_iter().skip(from)))
}

/// Without the obsolete ones: `c` is shown for `k` alone, and would be read back as `kx`.
fn letters(rights: Rights) -> String {
    rights::letters(rights).replace(['c', 'd'], "")
}

async fn set_share(admin: &Admin, address: &str, share: FolderShare) -> Result<(), AdminError> {
    let parse = |text: &str| {
        rights::parse(text).ok_or_else(|| AdminError::refused(format!("{text:?}: expected letters of lrswipkxtea")))
    };
    let grant = Grant { allowed: parse(&share.allowed)?, denied: parse(&share.denied)? };
    let (owner, mailboxes) = (owner(admin, address)?, &admin.services.mailboxes);
    let other = grantee(admin, &owner, &share.grantee, grant).await?;

    mailboxes.know(&owner).await.map_err(interrupted)?;
    let (account, name) = (owner.id, share.folder);
    let folder = mailboxes.read(owner.shard, move |rows| row::folder_id(rows, account, &name)).await;
    let missing = || AdminError::not_found("no such folder").remedy("import the account's mail first");
    let folder = folder.map_err(interrupted)?.ok_or_else(missing)?;

    match mailboxes.change_grant(&owner, account, folder, &other, |_| grant).await {
        Err(protocols_base::store::StoreError::Limit) => {
            Err(AdminError::refused("the folder's list of shares is full"))
        }
        changed => changed.map_err(interrupted),
    }
}

/// Only a denial can name an account of another tenant.
async fn grantee(admin: &Admin, owner: &Account, name: &str, grant: Grant) -> Result<Other, AdminError> {
    if name == ANYONE {
        return Ok(Other::Anyone);
    }
    if let Some(group) = name.strip_prefix(GROUP_PREFIX) {
        return Ok(Other::Group(arguments::group(group)?));
    }

    let guest = crate::admin::people::accounts::owner(admin, name)?;
    let may_share = admin.with_rows(|rows| tenants::accounts_may_share(rows, owner.id, guest.id))?;
    if guest.id == owner.id || (!may_share && grant.allowed != Rights::NONE) {
        return Err(AdminError::refused(format!("{name} is the owner, or of another tenant")));
    }
    admin.services.mailboxes.know(&guest).await.map_err(interrupted)?;
    Ok(Other::Account(guest))
}

async fn list_masks(admin: &Admin, address: &str, from: usize) -> Result<Vec<MaskItem>, AdminError> {
    let (account, _) = existing(admin, address)?;
    let item = |(mask, note): (Mask, Note)| MaskItem {
        email: mask.address,
        state: if mask.state == State::Pending { State::Enabled } else { mask.state }.name().to_owned(),
        created_at: rfc3339(mask.created_at),
        created_by: note.created_by,
        for_domain: note.for_domain,
        description: note.description,
        url: Some(note.url).filter(|url| !url.is_empty()),
    };
    admin.read_directory(move |rows| Ok(fitting(masks::of(rows, account)?.into_iter().skip(from).map(item)))).await
}

async fn import_mask(admin: &Admin, address: &str, item: MaskItem) -> Result<bool, AdminError> {
    let (account, row) = existing(admin, address)?;
    let (mask, note) = parse_mask(arguments::new_address(admin, &item.email)?, account, item)?;

    let plan = move |rows: &dyn Read| plan_mask(rows, &row.address, &mask, &note);
    let Some(command) = admin.read_directory(plan).await?? else { return Ok(false) };
    admin.change_directory(command).await.map(|_| true)
}

fn parse_mask(address: String, creator: AccountId, item: MaskItem) -> Result<(Mask, Note), AdminError> {
    let MaskItem { state, created_at, created_by, for_domain, description, url, .. } = item;
    if !masks::has_shape(&address) || address.contains('+') {
        return Err(AdminError::refused("it does not end like a masked address; make an alias for it"));
    }
    let state = State::parse(&state).ok_or_else(|| AdminError::refused(format!("{state:?}: unknown state")))?;
    let millis = DateTime::parse_from_rfc3339(&created_at).ok().and_then(|at| at.timestamp_millis().try_into().ok());
    let created_at = millis.ok_or_else(|| AdminError::refused(format!("{created_at:?}: expected a time")))?;

    let note = Note { created_by, for_domain, url: url.unwrap_or_default(), description };
    let lines = [&note.created_by, &note.for_domain, &note.url];
    if lines.iter().any(|line| line.contains(char::is_control))
        || lines.into_iter().chain([&note.description]).any(|text| text.len() > MASK_TEXT_BYTES_MAX)
    {
        let limit =
            format!("its texts are limited to {MASK_TEXT_BYTES_MAX} bytes, and all but the description to a line");
        return Err(AdminError::refused(limit));
    }
    Ok((Mask { address, creator, state, created_at }, note))
}

/// `None` if the account has the mask already.
fn plan_mask(
    rows: &dyn Read,
    holder: &str,
    mask: &Mask,
    note: &Note,
) -> Result<Result<Option<DirectoryCommand>, AdminError>, ReadError> {
    let own = masks::of(rows, mask.creator)?;
    if own.iter().any(|(other, _)| other.address == mask.address) {
        return Ok(Ok(None));
    }

    Ok(if model::directory::view::named_by(rows, &mask.address)?.is_some() {
        Err(AdminError::exists("the address is taken here"))
    } else if !mask.is_served(rows, holder)? {
        Err(AdminError::refused("its domain is not local, or of another tenant"))
    } else if own.len() >= MASKS_PER_ACCOUNT_MAX {
        Err(AdminError::refused(format!("an account can have {MASKS_PER_ACCOUNT_MAX} masked addresses in all")))
    } else {
        Ok(Some(masks::store(rows, mask.creator, mask, note)?))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rights_are_read_back_as_they_were() {
        for bits in 0..=Rights::ALL.0 {
            assert_eq!(rights::parse(&letters(Rights(bits))), Some(Rights(bits)));
        }
    }
}

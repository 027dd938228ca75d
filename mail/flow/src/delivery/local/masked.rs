//! Marks the targets whose mail came through a masked address, and records that it came.

use crate::delivery::commit::{Shards, unread};
use crate::recipients::LocalTarget;
use futures::FutureExt as _;
use mail_core::directory::Directory;
use mail_core::masks::{self, Masked};
use model::{GroupId, ReadError};
use protocols::jmap::masked_email::record_message;
use protocols::smtp::Reply;
use std::borrow::Cow;

/// The record comes before the message, so a pending mask that has had mail never expires.
pub async fn with_masks<'a>(
    shards: &Shards,
    directory: Option<&Directory>,
    shard: GroupId,
    targets: &'a [LocalTarget],
) -> Result<Cow<'a, [LocalTarget]>, Reply> {
    let Some(directory) = directory else { return Ok(Cow::Borrowed(targets)) };
    let (mut targets, mut recorded, now) = (targets.to_vec(), Vec::new(), shards.clock.now());
    // Without a quorum of the directory the mail is still delivered, by what this node knows.
    mark(directory, &mut targets).boxed().await.map_err(unread)?;
    for target in &targets {
        if let Some(Masked::Known(mask)) = &target.mask
            && !recorded.contains(&mask.address)
        {
            recorded.push(mask.address.clone());
            shards.change_in(shard, record_message(target.account, mask, now)).boxed().await?;
        }
    }
    Ok(Cow::Owned(targets))
}

/// Sets [`LocalTarget::mask`]. Returns whether it is certain that no other recipient is a mask.
pub async fn mark(directory: &Directory, targets: &mut [LocalTarget]) -> Result<bool, ReadError> {
    let is_current = directory.catch_up().await;
    for target in targets.iter_mut() {
        target.mask = masks::find(directory, &target.recipient)?;
    }
    Ok(is_current || targets.iter().all(|target| target.mask != Some(Masked::Possible)))
}

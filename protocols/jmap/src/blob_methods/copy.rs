//! Blob/copy (RFC 8620 section 6.3).

use super::{Budget, check_size, check_writable, find, not_stored};
use crate::arguments::{check_set_size, copy_target, read};
use crate::compose::Composition;
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Done, Step, Work};
use crate::ids::BlobId;
use crate::standard::or_null;
use crate::store::Store;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    from_account_id: String,
    account_id: String,
    blob_ids: BTreeSet<String>,
}

/// Begins in the account of the originals.
pub fn copy(from: &dyn Store, arguments: Map<String, Value>, _: &Created) -> Result<Step, MethodError> {
    let Arguments { from_account_id, account_id, blob_ids } = read(arguments)?;
    let target = copy_target(from, &from_account_id, &account_id)?;
    check_set_size(blob_ids.len())?;
    let (mut ids, mut blobs, mut failed, mut budget) = (Vec::new(), Vec::new(), Map::new(), Budget::default());
    for id in blob_ids {
        let Some(source) = find(from, &id)? else {
            failed.insert(id, SetError::new("notFound", "no such blob").to_json());
            continue;
        };
        let stored = source.range.end.saturating_sub(source.range.start);
        budget.spend(stored)?;
        // An encoded part may still fit once it is decoded.
        let size = if stored > from.message_bytes_max() { budget.measure(from, &source)? } else { stored };
        if let Err(error) = check_size(from, size) {
            failed.insert(id, error.to_json());
            continue;
        }
        ids.push(id);
        blobs.push(Composition::of(source));
    }
    let finish = move |_: &dyn Store, done: Done, _: &mut Created| {
        let mut copied = Map::new();
        for (id, upload) in ids.into_iter().zip(done.uploads()) {
            match upload {
                Ok((upload, _)) => copied.insert(id, json!(BlobId::upload(upload).to_string())),
                Err(error) => failed.insert(id, not_stored(error).to_json()),
            };
        }
        Ok(Step::Answer(json!({
            "fromAccountId": from_account_id,
            "accountId": account_id,
            "copied": or_null(copied),
            "notCopied": or_null(failed),
        })))
    };
    Ok(Step::in_account(target, move |store, _| {
        check_writable(store)?;
        Ok(Step::Do(Work::Uploads(blobs), Box::new(finish)))
    }))
}

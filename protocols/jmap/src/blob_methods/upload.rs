//! Blob/upload (RFC 9404 section 4.1): blobs out of text, base64 and ranges of other blobs.

use super::{Budget, check_size, check_writable, find, not_stored};
use crate::arguments::{check_account, check_set_size, read};
use crate::compose::{Composition, Piece};
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Done, Step, Work};
use crate::ids::BlobId;
use crate::limits::jmap::DATA_SOURCES_MAX;
use crate::standard::or_null;
use crate::store::Store;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    account_id: String,
    create: BTreeMap<String, Value>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct NewBlob {
    data: Vec<DataSource>,
    #[serde(rename = "type")]
    media_type: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct DataSource {
    #[serde(rename = "data:asText")]
    text: Option<String>,
    #[serde(rename = "data:asBase64")]
    base64: Option<String>,
    blob_id: Option<String>,
    offset: Option<u64>,
    length: Option<u64>,
}

/// Blobs are stored in rounds, because one may be made of others of the same call.
#[derive(Default)]
struct Progress {
    account_id: String,
    waiting: BTreeMap<String, NewBlob>,
    created: Map<String, Value>,
    failed: Map<String, Value>,
    budget: Budget,
}

pub fn upload(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    let Arguments { account_id, create } = read(arguments)?;
    check_account(store, &account_id)?;
    check_writable(store)?;
    check_set_size(create.len())?;
    let mut progress = Progress { account_id, ..Progress::default() };
    for (name, value) in create {
        match parse(value) {
            Ok(blob) => drop(progress.waiting.insert(name, blob)),
            Err(error) => drop(progress.failed.insert(name, error.to_json())),
        }
    }
    Ok(progress.round(store, created))
}

fn invalid(text: impl Into<String>) -> SetError {
    SetError::invalid_properties(["data"], text)
}

fn parse(value: Value) -> Result<NewBlob, SetError> {
    let blob: NewBlob = serde_json::from_value(value).map_err(|error| invalid(error.to_string()))?;
    if blob.data.len() > DATA_SOURCES_MAX {
        return Err(SetError::new("tooLarge", format!("a blob is limited to {DATA_SOURCES_MAX} data sources")));
    }
    Ok(blob)
}

impl Progress {
    fn round(mut self, store: &dyn Store, names: &Created) -> Step {
        let waits = |source: &DataSource| {
            let name = source.blob_id.as_deref().and_then(|id| id.strip_prefix('#'));
            name.is_some_and(|name| self.waiting.contains_key(name))
        };
        let ready = self.waiting.iter().filter(|(_, blob)| !blob.data.iter().any(waits));
        let ready: Vec<String> = ready.map(|(name, _)| name.clone()).collect();
        if ready.is_empty() {
            let circular = invalid("the blobs refer to each other").to_json();
            self.failed.extend(self.waiting.into_keys().map(|name| (name, circular.clone())));
            let (created, failed) = (or_null(self.created), or_null(self.failed));
            return Step::Answer(json!({ "accountId": self.account_id, "created": created, "notCreated": failed }));
        }
        let (mut storing, mut blobs) = (Vec::new(), Vec::new());
        for (name, blob) in ready.iter().filter_map(|name| self.waiting.remove_entry(name)) {
            match compose(store, blob.data, names, &mut self.budget) {
                Ok(composition) => {
                    storing.push((name, blob.media_type));
                    blobs.push(composition);
                }
                Err(error) => drop(self.failed.insert(name, error.to_json())),
            }
        }
        let next = move |store: &dyn Store, done: Done, names: &mut Created| {
            for ((name, media_type), upload) in storing.into_iter().zip(done.uploads()) {
                match upload {
                    Ok((upload, size)) => {
                        let id = BlobId::upload(upload).to_string();
                        self.created.insert(name.clone(), json!({ "id": id, "type": media_type, "size": size }));
                        names.insert(name, id);
                    }
                    Err(error) => drop(self.failed.insert(name, not_stored(error).to_json())),
                }
            }
            Ok(self.round(store, names))
        };
        Step::Do(Work::Uploads(blobs), Box::new(next))
    }
}

fn compose(
    store: &dyn Store,
    data: Vec<DataSource>,
    names: &Created,
    budget: &mut Budget,
) -> Result<Composition, SetError> {
    let (mut pieces, mut size) = (Vec::new(), 0);
    for DataSource { text, base64, blob_id, offset, length } in data {
        let held = |bytes: Vec<u8>| (bytes.len() as u64, Piece::Bytes(bytes));
        let (length, piece) = match (text, base64, blob_id, offset.or(length)) {
            (Some(text), None, None, None) => held(text.into_bytes()),
            (None, Some(text), None, None) => held(STANDARD.decode(text).map_err(|_| invalid("invalid base64"))?),
            (None, None, Some(id), _) => {
                let id = id.strip_prefix('#').and_then(|name| names.get(name)).unwrap_or(&id);
                let source = find(store, id)?.ok_or_else(|| SetError::blob_not_found(id))?;
                let (start, whole) = (offset.unwrap_or(0), budget.measure(store, &source)?);
                let end = length.map_or(whole, |length| start.saturating_add(length));
                if start.max(end) > whole {
                    return Err(invalid(format!("the range exceeds the {whole} octets of {id}")));
                }
                (end - start, Piece::Slice { source: source.parked(), range: start..end })
            }
            _ => return Err(invalid("a data source must have exactly one of data:asText, data:asBase64 and blobId")),
        };
        size += length;
        pieces.push(piece);
    }
    check_size(store, size)?;
    budget.spend(size)?;
    Ok(Composition { pieces })
}

//! Blob/get (RFC 9404 section 4.2): the size of blobs, and data and digests of a range.

use super::{Budget, find};
use crate::arguments::{check_account, read};
use crate::compose::{Composer, Composition, Piece};
use crate::error::MethodError;
use crate::limits::jmap::BLOB_DATA_BYTES_MAX;
use crate::standard::{self, Wanted};
use crate::store::Store;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use sha2::digest::DynDigest;

const TEXT: &str = "data:asText";
const BASE64: &str = "data:asBase64";
const DATA: [&str; 3] = ["data", TEXT, BASE64];
const DIGESTS: [&str; 2] = ["digest:sha-256", "digest:sha"];
const OTHERS: [&str; 4] = ["id", "size", "isTruncated", "isEncodingProblem"];

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    account_id: String,
    ids: Vec<String>,
    properties: Option<Vec<String>>,
    offset: Option<u64>,
    length: Option<u64>,
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let Arguments { account_id, ids, properties, offset, length } = read(arguments)?;
    check_account(store, &account_id)?;
    let properties = properties.unwrap_or_else(|| vec!["data".into(), "size".into()]);
    let wanted = Wanted::new(Some(properties), &[DATA.as_slice(), &DIGESTS, &OTHERS].concat())?;
    let wants_data = DATA.iter().any(|name| wanted.has(name));
    let (mut list, mut not_found, mut budget, mut data_bytes) = (Vec::new(), Vec::new(), Budget::default(), 0);
    for id in standard::ids(ids)? {
        let Some(source) = find(store, &id)? else {
            not_found.push(id);
            continue;
        };
        let (start, size) = (offset.unwrap_or(0), budget.measure(store, &source)?);
        let end = length.map_or(size, |length| start.saturating_add(length));
        let mut shown = wanted.of(json!({ "id": id, "size": size }));
        if start.max(end) > size {
            shown["isTruncated"] = json!(true);
        }
        let range = start.min(size)..end.min(size);
        data_bytes += range.end - range.start;
        if wants_data && data_bytes > BLOB_DATA_BYTES_MAX {
            let text = format!("a call is limited to {BLOB_DATA_BYTES_MAX} octets of data; download larger blobs");
            return Err(MethodError::new("requestTooLarge", text));
        }
        if wants_data || DIGESTS.iter().any(|name| wanted.has(name)) {
            budget.spend(range.end - range.start)?;
            add_content(store, Piece::Slice { source, range }, &wanted, &mut shown)?;
        }
        list.push(shown);
    }
    Ok(json!({ "accountId": account_id, "list": list, "notFound": not_found }))
}

fn add_content(store: &dyn Store, piece: Piece, wanted: &Wanted, shown: &mut Value) -> Result<(), MethodError> {
    let hashers: [Box<dyn DynDigest>; 2] = [Box::new(sha2::Sha256::default()), Box::new(sha1::Sha1::default())];
    let mut digests: Vec<_> = DIGESTS.into_iter().zip(hashers).filter(|(name, _)| wanted.has(name)).collect();
    let (mut data, mut composer) = (Vec::new(), Composer::new(Composition { pieces: vec![piece] }));
    while let Some(chunk) = composer.next(store)? {
        digests.iter_mut().for_each(|(_, hasher)| hasher.update(&chunk));
        if DATA.iter().any(|name| wanted.has(name)) {
            data.extend(chunk);
        }
    }
    for (name, hasher) in digests {
        shown[name] = json!(STANDARD.encode(hasher.finalize()));
    }
    let text = std::str::from_utf8(&data).ok();
    if wanted.has(TEXT) || wanted.has("data") && text.is_some() {
        shown[TEXT] = json!(text);
    }
    if wanted.has(BASE64) || wanted.has("data") && text.is_none() {
        shown[BASE64] = json!(STANDARD.encode(&data));
    }
    if text.is_none() && (wanted.has(TEXT) || wanted.has("data")) {
        shown["isEncodingProblem"] = json!(true);
    }
    Ok(())
}

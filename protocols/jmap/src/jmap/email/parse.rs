//! Email/parse (RFC 8621 section 4.9): blobs shown as messages, such as one that is attached to another.

use super::get::{Asked, Bytes, OF_MESSAGE, Wanted, show};
use crate::jmap::arguments::{check_account, read};
use crate::jmap::blob;
use crate::jmap::error::MethodError;
use crate::jmap::ids::BlobId;
use crate::jmap::standard;
use crate::jmap::store::Store;
use crate::limits::jmap::BODY_VALUES_BYTES_MAX;
use serde::Deserialize;
use serde_json::{Map, Value, json};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Arguments {
    account_id: String,
    blob_ids: Vec<String>,
    #[serde(flatten)]
    asked: Asked,
}

pub fn parse(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let mut arguments: Arguments = read(arguments)?;
    check_account(store, &arguments.account_id)?;
    arguments.asked.properties.get_or_insert_with(|| OF_MESSAGE.into_iter().map(str::to_owned).collect());
    let wanted = Wanted::new(arguments.asked)?;
    let (mut parsed, mut not_found, mut text_left) = (Map::new(), Vec::new(), BODY_VALUES_BYTES_MAX);
    for id in standard::ids(arguments.blob_ids)? {
        let blob = BlobId::parse(&id);
        let source = blob.as_ref().map(|blob| blob::find(store, blob)).transpose()?.flatten();
        let Some((source, blob)) = source.zip(blob) else {
            not_found.push(id);
            continue;
        };
        let size = source.open(store)?.length();
        let of_rows = |name: &str| match name {
            "blobId" => json!(id),
            "size" => json!(size),
            _ => Value::Null,
        };
        let mut shown = show(store, (Bytes::Blob(&source), blob), &of_rows, &wanted, &mut text_left)?;
        shown.as_object_mut().into_iter().for_each(|shown| drop(shown.remove("id")));
        parsed.insert(id.clone(), shown);
    }
    let some = |is_empty: bool, list: Value| if is_empty { Value::Null } else { list };
    Ok(json!({
        "accountId": arguments.account_id,
        "parsed": some(parsed.is_empty(), Value::Object(parsed.clone())),
        // Any bytes make a message here: odd input gives a coarser view.
        "notParsable": null,
        "notFound": some(not_found.is_empty(), json!(not_found)),
    }))
}

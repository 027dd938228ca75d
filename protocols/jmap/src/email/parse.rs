//! Email/parse (RFC 8621 section 4.9): blobs shown as messages, such as one that is attached to another.

use super::get::{Asked, Bytes, OF_MESSAGE, Wanted, show};
use crate::arguments::read_for;
use crate::error::MethodError;
use crate::ids::{BlobId, BlobOf, UNPACKED};
use crate::limits::jmap::BODY_VALUES_BYTES_MAX;
use crate::store::Store;
use crate::{blob, standard};
use protocols_base::limits::mime::READ_CHUNK_BYTES;
use protocols_base::mime::{Field, fields, read_range};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::io;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Arguments {
    account_id: String,
    blob_ids: Vec<String>,
    #[serde(flatten)]
    asked: Asked,
}

pub fn parse(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let mut arguments: Arguments = read_for(store, arguments)?;
    let names = arguments.asked.properties.get_or_insert_with(|| OF_MESSAGE.into_iter().map(str::to_owned).collect());
    let has_id = names.iter().any(|name| name == "id");
    let wanted = Wanted::new(arguments.asked)?;
    let (mut parsed, mut not_found, mut text_left) = (Map::new(), Vec::new(), BODY_VALUES_BYTES_MAX);
    let mut not_parsable = Vec::new();
    for id in standard::ids(arguments.blob_ids)? {
        let blob = BlobId::parse(&id);
        let source = blob.as_ref().map(|blob| blob::find(store, blob)).transpose()?.flatten();
        let Some((source, blob)) = source.zip(blob) else {
            not_found.push(id);
            continue;
        };
        let mut content = source.open(store)?;
        let (size, start) = (content.length(), beginning(&mut content)?);
        // I17: a stored Email, and text that is attached to one as a message, are shown however broken they are.
        let is_stored =
            matches!(blob.of, BlobOf::Email(_)) && (matches!(blob.parts[..], [] | [UNPACKED]) || !start.contains(&0));
        if !is_stored && !is_message(&start) {
            not_parsable.push(id);
            continue;
        }
        let of_rows = |name: &str| match name {
            "blobId" => json!(id),
            "size" => json!(size),
            _ => Value::Null,
        };
        let mut shown = show(store, (Bytes::Blob(&source), blob), &of_rows, &wanted, &mut text_left)?;
        shown.as_object_mut().filter(|_| !has_id).into_iter().for_each(|shown| drop(shown.remove("id")));
        parsed.insert(id.clone(), shown);
    }
    let some = |is_empty: bool, list: Value| if is_empty { Value::Null } else { list };
    Ok(json!({
        "accountId": arguments.account_id,
        "parsed": some(parsed.is_empty(), Value::Object(parsed.clone())),
        "notParsable": some(not_parsable.is_empty(), json!(not_parsable)),
        "notFound": some(not_found.is_empty(), json!(not_found)),
    }))
}

/// The first bytes of a blob.
pub fn beginning(content: &mut blob::Content<'_>) -> io::Result<Vec<u8>> {
    let length = content.length();
    read_range(content, 0..length, READ_CHUNK_BYTES)
}

/// Whether bytes begin with a header section. Lines of text may precede its first field, such as the separator of mbox.
pub fn is_message(start: &[u8]) -> bool {
    let start = start.strip_prefix("\u{feff}".as_bytes()).unwrap_or(start);
    let is_field = |field: &Field<'_>| {
        !field.name.is_empty() && field.name.iter().all(u8::is_ascii_graphic) && field.whole.contains(&b':')
    };
    let is_binary = |field: &Field<'_>| field.name.iter().any(|octet| octet.is_ascii_control() && *octet != b'\t');
    matches!(start, [b'\n', ..] | [b'\r', b'\n', ..])
        || fields(start).take_while(|field| !is_binary(field)).any(|field| is_field(&field))
}

//! The text of a script as a blob. Its id is a hash of the text, so that it never names another one.

use super::{all, text};
use crate::arguments::read_for;
use crate::blob;
use crate::error::{MethodError, SetError};
use crate::ids::{BlobId, BlobOf};
use crate::store::Store;
use protocols_base::limits::scripts::SCRIPT_BYTES_MAX;
use protocols_base::mime::RangeReader;
use protocols_sieve::{compile, compile_new};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use sha2::{Digest, Sha256};

fn hash(text: &str) -> [u8; 16] {
    let whole = Sha256::digest(text.as_bytes());
    std::array::from_fn(|at| whole.get(at).copied().unwrap_or_default())
}

pub(super) fn blob_id(text: &str) -> String {
    BlobId { of: BlobOf::Script(hash(text)), parts: Vec::new() }.to_string()
}

/// The text that a blob's id names, while a script of the account has it.
pub fn find(store: &dyn Store, wanted: [u8; 16]) -> Result<Option<Vec<u8>>, MethodError> {
    let scripts = all(store)?;
    let found = scripts.values().map(|script| text(script, "text")).find(|text| hash(text) == wanted);
    Ok(found.map(|text| text.as_bytes().to_vec()))
}

/// The text of a blob and its warnings, if it is a script that can be stored.
pub(super) fn checked(store: &dyn Store, id: &str) -> Result<(String, Vec<String>), SetError> {
    let found = BlobId::parse(id).map_or(Ok(None), |id| blob::find(store, &id))?;
    let source = found.ok_or_else(|| SetError::blob_not_found(id))?;
    let mut content = source.open(store).map_err(MethodError::from)?;
    let length = content.length();
    if length > SCRIPT_BYTES_MAX as u64 {
        return Err(SetError::new("tooLarge", format!("a script is limited to {SCRIPT_BYTES_MAX} octets")));
    }
    let (mut script, mut reader) = (Vec::new(), RangeReader::new(&mut content, 0..length));
    while let Some(chunk) = reader.next_chunk().map_err(MethodError::from)? {
        script.extend_from_slice(chunk);
    }
    let invalid = |description: String| SetError::new("invalidSieve", description);
    // A stored script can be sent back, and renamed, even if it would be refused today.
    let is_stored = matches!(BlobId::parse(id), Some(BlobId { of: BlobOf::Script(_), .. }));
    let compiled = match compile_new(&script, store.redirects_max()) {
        Err(_) if is_stored => compile(&script),
        compiled => compiled,
    };
    let compiled = compiled.map_err(|errors| {
        let errors: Vec<String> = errors.iter().map(ToString::to_string).collect();
        invalid(errors.join("\n"))
    })?;
    let text = String::from_utf8(script).map_err(|error| invalid(error.to_string()))?;
    Ok((text, compiled.warnings()))
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Validate {
    account_id: String,
    blob_id: String,
}

/// SieveScript/validate (RFC 9661 section 2.6). `warnings` is an extension, present only if there are any.
pub fn validate(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Validate = read_for(store, arguments)?;
    Ok(match checked(store, &arguments.blob_id) {
        Ok((_, warnings)) if warnings.is_empty() => json!({ "accountId": arguments.account_id, "error": null }),
        Ok((_, warnings)) => json!({ "accountId": arguments.account_id, "error": null, "warnings": warnings }),
        Err(error) => json!({ "accountId": arguments.account_id, "error": error.to_json() }),
    })
}

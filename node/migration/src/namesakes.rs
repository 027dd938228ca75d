//! Asks what already names the addresses of the accounts and aliases that an import is about to make.

use mail_api::admin::command;
use mail_operations::limits::admin::IMPORT_BATCH_ACCOUNTS_MAX;
use node_server::admin::{Client, ClientError};
use std::path::Path;

const UNKNOWN: &str = "the node did not say which lists and routes already name the new addresses; see: mailnode \
                       account show";

/// The warnings. It has a connection of its own, since a node of an earlier release closes it on this command.
pub fn inherited(data: &Path, addresses: &[String]) -> Result<Vec<String>, ClientError> {
    let mut warnings = Vec::new();
    for batch in addresses.chunks(IMPORT_BATCH_ACCOUNTS_MAX) {
        match Client::connect(data)?.call(command::AccountReferences { addresses: batch.to_vec() }) {
            Err(ClientError::Broken(_)) => return Ok(vec![UNKNOWN.to_owned()]),
            reply => warnings.extend(reply?.warnings.into_iter().map(|note| note.text)),
        }
    }
    Ok(warnings)
}

//! Asks what already names the addresses of the accounts and aliases that an import is about to make.

use mail_api::admin::command;
use mail_operations::limits::admin::IMPORT_BATCH_ACCOUNTS_MAX;
use node_server::admin::{Client, ClientError};

/// The warnings.
pub fn inherited(client: &mut Client, addresses: &[String]) -> Result<Vec<String>, ClientError> {
    let mut warnings = Vec::new();
    for batch in addresses.chunks(IMPORT_BATCH_ACCOUNTS_MAX) {
        let found = client.call(command::AccountReferences { addresses: batch.to_vec() })?;
        warnings.extend(found.warnings.into_iter().map(|note| note.text));
    }
    Ok(warnings)
}

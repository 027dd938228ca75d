//! The active scripts of accounts, compiled once and kept while nothing changes.

use super::stored::scripts;
use crate::limits::COMPILED_SCRIPT_BYTES_MAX;
use model::mailbox::journal::{self, Kind};
use model::{AccountId, ModSeq, Read, ReadError};
use parking_lot::Mutex;
use protocols_jmap::text_id;
use protocols_sieve::{Script, ScriptError, compile};
use std::collections::HashMap;
use std::sync::Arc;

/// Accounts whose scripts are kept.
const KEPT_MAX: usize = 1_000;

/// See the module.
#[derive(Default)]
pub struct Compiled {
    kept: Mutex<HashMap<AccountId, Kept>>,
}

/// The active script of an account.
pub struct Active {
    /// Its id.
    pub id: Vec<u8>,
    /// The blob id of its text.
    pub text_id: String,
    text_bytes: usize,
    /// The script, or its errors: it was checked when it was stored, perhaps by another release.
    pub script: Result<Arc<Script>, Vec<ScriptError>>,
}

/// The state of the account's scripts, and the active one as it was then.
type Kept = (ModSeq, Option<Arc<Active>>);

impl Compiled {
    /// The script that filters the account's mail; `None` when none is active.
    ///
    /// # Errors
    /// When a row cannot be read.
    pub fn active(&self, rows: &dyn Read, account: AccountId) -> Result<Option<Arc<Active>>, ReadError> {
        let kind = journal::kind(rows, account, Kind::SIEVE_SCRIPT)?;
        if kind.count == 0 {
            return Ok(None);
        }
        if let Some((state, script)) = self.kept.lock().get(&account)
            && *state == kind.state
        {
            return Ok(script.clone());
        }
        let active = scripts(rows, account)?.into_iter().find(|(_, script)| script.is_active);
        let compiled = active.map(|(id, stored)| {
            let script = compile(stored.text.as_bytes()).map(Arc::new);
            if let Err(errors) = &script {
                let (name, error) = (stored.name, errors.first().map(ToString::to_string).unwrap_or_default());
                tracing::warn!(
                    account = account.0,
                    script = name,
                    error,
                    "Sieve script does not compile, keeping the message"
                );
            }
            Arc::new(Active { id, text_id: text_id(&stored.text), text_bytes: stored.text.len(), script })
        });
        let mut kept = self.kept.lock();
        let bytes: usize =
            kept.values().filter_map(|(_, active)| active.as_ref()).map(|active| active.text_bytes).sum();
        if kept.len() >= KEPT_MAX || bytes >= COMPILED_SCRIPT_BYTES_MAX {
            kept.clear();
        }
        kept.insert(account, (kind.state, compiled.clone()));
        Ok(compiled)
    }
}

//! Scripts of the administrator, for all accounts: settings of the cluster. The one named `before` runs before the script of each
//! account, `after` runs behind it; scripts of accounts include the others by `include :global`.

use cluster::DirectoryState;
use mail_core::directory::Directory;
use model::ReadError;
use model::directory::registry;
use model::directory::view;
use parking_lot::Mutex;
use protocols_sieve::{Script, compile};
use std::sync::Arc;

/// The names of the scripts that run for each message.
pub const AROUND: [&str; 2] = ["before", "after"];
/// The largest such script, in bytes: every node has all of them, and an entry of the directory holds one.
pub const GLOBAL_SCRIPT_BYTES_MAX: usize = 64 * 1024;

/// The scripts that run for each message, compiled once and kept while they stay as they are.
#[derive(Default)]
pub struct Globals {
    kept: Mutex<[Kept; 2]>,
    /// What was set in a state of the directory.
    known: Mutex<Option<(DirectoryState, Around)>>,
}

/// The scripts that run for each message, in the order of [`AROUND`].
pub type Around = [Option<Arc<Script>>; 2];

/// The text of a script, and the script.
type Kept = Option<(String, Option<Arc<Script>>)>;

impl Globals {
    /// Those that are set.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn around(&self, directory: &Directory) -> Result<Around, ReadError> {
        let state = directory.state();
        if let Some((known, scripts)) = &*self.known.lock()
            && state == Some(*known)
        {
            return Ok(scripts.clone());
        }
        let texts =
            directory.with_rows(|rows| Ok(AROUND.map(|name| view::setting(rows, &registry::SIEVE_SCRIPT.of(name)))))?;
        let mut scripts = [None, None];
        for (((name, script), text), at) in AROUND.iter().zip(&mut scripts).zip(texts).zip(0..) {
            *script = text?.and_then(|text| self.compiled(name, text, at));
        }
        *self.known.lock() = state.map(|state| (state, scripts.clone()));
        Ok(scripts)
    }

    fn compiled(&self, name: &str, text: String, at: usize) -> Option<Arc<Script>> {
        let mut all = self.kept.lock();
        let kept = all.get_mut(at)?;
        if let Some((known, script)) = kept
            && *known == text
        {
            return script.clone();
        }
        let script = compile(text.as_bytes()).map(Arc::new);
        if let Err(errors) = &script {
            let error = errors.first().map(ToString::to_string).unwrap_or_default();
            tracing::warn!(name, error, "global Sieve script does not compile, skipping it");
        }
        let script = script.ok();
        *kept = Some((text, script.clone()));
        script
    }
}

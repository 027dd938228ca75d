//! The scripts of an account as the machine sees them. Storage and the Sieve compiler implement [`Scripts`].

/// One script.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Script {
    /// Its name.
    pub name: String,
    /// Whether it filters incoming mail. At most one does.
    pub is_active: bool,
}

/// Why a request on scripts was refused. Each has its response code (RFC 5804 section 1.3).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ScriptError {
    /// There is no script of this name.
    #[error("no such script")]
    NonExistent,
    /// Another script has this name.
    #[error("a script with this name already exists")]
    AlreadyExists,
    /// The active script cannot be deleted.
    #[error("the script is active")]
    Active,
    /// The account has all the scripts it may have.
    #[error("too many scripts")]
    TooMany,
    /// The script is larger than one may be.
    #[error("the script is too large")]
    TooLarge,
    /// The compiler refused the script: its messages with line numbers, for people.
    #[error("{0}")]
    Invalid(String),
    /// No answer in time, or no quorum (I10).
    #[error("temporarily unavailable")]
    Unavailable,
    /// The change may have been made, or may yet be (I8).
    #[error("the outcome is unknown")]
    Unknown,
}

/// The scripts of one account. Changes are durable when their future completes (I1).
pub trait Scripts: Sync {
    /// All scripts, by name ascending.
    fn list(&self) -> impl Future<Output = Result<Vec<Script>, ScriptError>> + Send;
    /// The text of a script.
    fn get(&self, name: &str) -> impl Future<Output = Result<Vec<u8>, ScriptError>> + Send;
    /// Whether a script of so many bytes could be stored under this name now.
    fn has_space(&self, name: &str, size_bytes: u64) -> impl Future<Output = Result<(), ScriptError>> + Send;
    /// Stores a script that [`Self::check`] has accepted; one of the same name is replaced and stays active if it was.
    fn put(&self, name: &str, text: Vec<u8>) -> impl Future<Output = Result<(), ScriptError>> + Send;
    /// Makes one script the active one; `None`: no script is active.
    fn activate(&self, name: Option<&str>) -> impl Future<Output = Result<(), ScriptError>> + Send;
    /// Renames a script, which stays active if it was.
    fn rename(&self, from: &str, to: &str) -> impl Future<Output = Result<(), ScriptError>> + Send;
    /// Deletes a script that is not active.
    fn delete(&self, name: &str) -> impl Future<Output = Result<(), ScriptError>> + Send;
    /// Compiles a script; the warnings are for people and may be empty.
    fn check(&self, text: &[u8]) -> impl Future<Output = Result<String, ScriptError>> + Send;
}

/// What a command asks of the scripts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Request {
    /// LISTSCRIPTS.
    List,
    /// GETSCRIPT.
    Get(String),
    /// HAVESPACE: name and size in bytes.
    HaveSpace(String, u64),
    /// PUTSCRIPT: name and text.
    Put(String, Vec<u8>),
    /// CHECKSCRIPT.
    Check(Vec<u8>),
    /// SETACTIVE.
    Activate(Option<String>),
    /// RENAMESCRIPT: old and new name.
    Rename(String, String),
    /// DELETESCRIPT.
    Delete(String),
}

/// What came of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reply {
    /// It is done.
    Done,
    /// To [`Request::List`].
    Scripts(Vec<Script>),
    /// To [`Request::Get`].
    Text(Vec<u8>),
    /// To [`Request::Put`] and [`Request::Check`]: the warnings.
    Checked(String),
}

/// Carries out a request.
///
/// # Errors
/// As the methods of [`Scripts`].
pub async fn carry_out(scripts: &impl Scripts, request: Request) -> Result<Reply, ScriptError> {
    match request {
        Request::List => scripts.list().await.map(Reply::Scripts),
        Request::Get(name) => scripts.get(&name).await.map(Reply::Text),
        Request::HaveSpace(name, size_bytes) => scripts.has_space(&name, size_bytes).await.map(|()| Reply::Done),
        // RFC 5804 section 2.6: a script that is not valid must not be stored.
        Request::Put(name, text) => {
            let warnings = scripts.check(&text).await?;
            scripts.put(&name, text).await.map(|()| Reply::Checked(warnings))
        }
        Request::Check(text) => scripts.check(&text).await.map(Reply::Checked),
        Request::Activate(name) => scripts.activate(name.as_deref()).await.map(|()| Reply::Done),
        Request::Rename(from, to) => scripts.rename(&from, &to).await.map(|()| Reply::Done),
        Request::Delete(name) => scripts.delete(&name).await.map(|()| Reply::Done),
    }
}

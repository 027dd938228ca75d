//! How the password service changes the directory.

use futures::FutureExt;
use futures::future::BoxFuture;
use model::Reply;
use model::audit::Row;
use model::directory::DirectoryCommand;

/// Proposes changes of the directory.
pub trait Writer: Send + Sync + 'static {
    /// One change; a refusal is a reply.
    fn write(&self, command: DirectoryCommand) -> BoxFuture<'static, Result<Reply, String>>;

    /// Stores an audit record, under the name of this node.
    fn audit(&self, _: Row) -> BoxFuture<'static, Result<(), String>> {
        std::future::ready(Err("there is no audit log here".to_owned())).boxed()
    }
}

/// Changes nothing.
pub struct ReadOnly;

impl Writer for ReadOnly {
    fn write(&self, _: DirectoryCommand) -> BoxFuture<'static, Result<Reply, String>> {
        std::future::ready(Err("the directory is read-only here".to_owned())).boxed()
    }
}

//! Takes the changes of a dry run in place of the cluster, so that its caller can tell their effects.

use mail_core::directory::Directory;
use mail_flow::undelete::ActingObject;
use model::directory::DirectoryCommand;
use model::{AccountId, Read, ReadError, Reply, UnixMillis};

/// A copy of the cluster's state. Its methods block.
pub trait DryRun: Send + Sync {
    /// With the changes so far.
    fn directory(&self) -> &Directory;

    fn change_directory(&self, command: &DirectoryCommand) -> Result<Reply, ReadError>;

    /// Gives an account these objects, beside what it has in the rows of its `shard`.
    fn add_objects(
        &self,
        account: AccountId,
        shard: &dyn Read,
        objects: Vec<ActingObject>,
        now: UnixMillis,
    ) -> Result<(), ReadError>;
}

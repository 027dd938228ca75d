//! What imports need of a mailbox: a lease, many appends at once, and a record of where mail has come from.

pub(crate) mod bulk_append;
pub mod first_folders;
pub mod foreign_names;
pub(crate) mod import_lease;

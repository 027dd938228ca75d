//! Where addresses lead, and who may send with them.

pub(super) mod aliases;
pub(super) mod archives;
pub(super) mod forwarding;
pub(super) mod groups;
pub(super) mod other_names;
pub(super) mod redirects;
pub(super) mod references;
pub(super) mod send_as;

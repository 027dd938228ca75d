//! Running the cluster: its state, its nodes, backups and repairs.

pub(super) mod alert;
pub(super) mod backup;
pub(super) mod backup_job;
pub(super) mod doctor;
pub(super) mod history;
pub(super) mod overview;
pub(super) mod repair;
pub(super) mod roster;
pub(super) mod status;
pub(super) mod summary;
pub(super) mod verify;

//! The commands that watch, back up and repair the cluster.

pub(super) mod alert;
pub(super) mod backup;
pub(super) mod backup_access;
pub(super) mod doctor;
pub(super) mod lost_mail;
pub(super) mod members;
pub(super) mod rebuild;
pub(super) mod recover;
pub(super) mod restore;
pub(super) mod salvage;
pub(super) mod status;
pub(super) mod summary;
pub(super) mod systemd;
pub(super) mod verify;

//! Ends the pause in which a restore leaves the alerts.

use super::Admin;
use mail_api::admin::AdminError;
use mail_api::execute;
use mail_core::backup_settings::resuming_alerts;

execute! { admin: Admin;
    AlertResume => resume(admin).await,
}

/// Does nothing unless they are paused.
pub(super) async fn resume(admin: &Admin) -> Result<(), AdminError> {
    let Some(command) = admin.read_directory(resuming_alerts).await? else { return Ok(()) };
    // Whatever has changed the row meanwhile has resumed them, too.
    admin.try_to_change_directory(command).await.map(drop)
}

//! Finds the node for a user who may be unable to read its configuration, and may have no environment.

use super::status::{Fault, Status};
use node_server::config::{self, Config, ConfigError, FileError, SERVICE_DATA, Settings};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// `given` has the flags. `is_link`: the program runs under the command's name, as the machine's own sendmail.
pub fn find(given: Settings, is_link: bool) -> Result<PathBuf, Fault> {
    let variable = |name: &str| std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    if let Some(data) = given.data.or_else(|| variable("MAILNODE_DATA")) {
        return Ok(data);
    }
    let wrong = |error: ConfigError| Fault::new(Status::Configuration, error.to_string());
    let config = given.config.or_else(|| variable("MAILNODE_CONFIG"));
    match config::with_file(Settings { config, ..Settings::default() }) {
        Ok(Settings { data: Some(data), .. }) => return Ok(data),
        Ok(_) => {}
        Err(ConfigError::File(FileError::Read { error, .. })) if error.kind() == io::ErrorKind::PermissionDenied => {}
        Err(error) => return Err(wrong(error)),
    }
    let (usual, service) = (Config::data_directory(Settings::default()).map_err(wrong)?, Path::new(SERVICE_DATA));
    // A job that runs in /tmp must not hand its mail to whoever has made a data directory there.
    let is_own = usual.symlink_metadata().is_ok_and(|found| found.uid() == rustix::process::geteuid().as_raw());
    // Cron runs in the home directory, where a trial may have left a data directory that no node reads.
    let is_for_service = is_link && service.exists();
    Ok(if is_own && !is_for_service { usual } else { service.to_owned() })
}

//! Defaults that depend on the machine.

use super::parse;
pub use mail_operations::admin::setup::default_domain as domain;
use std::path::{Path, PathBuf};

/// Added to ports for a user who may not open those below 1024.
const UNPRIVILEGED_PORT_OFFSET: u16 = 10_000;

/// The data directory of `docs/mailnode.service`, the Debian package and the container image.
pub const SERVICE_DATA: &str = "/var/lib/mailnode";

/// The configuration file of the node in [`SERVICE_DATA`].
const SERVICE_CONFIG: &str = "/etc/mailnode/mailnode.toml";

/// The configuration file of a node that names none. A unit cannot name a file that may be missing.
pub(super) fn config(data: Option<&Path>) -> Option<PathBuf> {
    of_service(data, Path::new(SERVICE_CONFIG))
}

fn of_service(data: Option<&Path>, file: &Path) -> Option<PathBuf> {
    (data == Some(Path::new(SERVICE_DATA)) && file.exists()).then(|| file.to_owned())
}

pub(super) fn data() -> PathBuf {
    PathBuf::from("mailnode-data")
}

/// The node that a command is for: the one in this folder, else the one that runs as a service.
pub(super) fn data_for_commands() -> PathBuf {
    first_that_exists(data(), Path::new(SERVICE_DATA))
}

fn first_that_exists(here: PathBuf, service: &Path) -> PathBuf {
    if !here.exists() && service.exists() { service.to_owned() } else { here }
}

/// The machine's name, `localhost` when it has none that can be said.
pub fn hostname() -> String {
    let name = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    parse::hostname(name.trim()).unwrap_or_else(|_| "localhost".to_owned())
}

pub(super) fn name(hostname: &str) -> String {
    hostname.split('.').next().unwrap_or(hostname).to_owned()
}

pub(super) fn port_offset() -> u16 {
    if rustix::process::geteuid().is_root() { 0 } else { UNPRIVILEGED_PORT_OFFSET }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_find_the_service_unless_a_node_is_in_this_folder() {
        let folder = tempfile::tempdir().unwrap();
        let (here, service) = (folder.path().join("mailnode-data"), folder.path().join("service"));
        assert_eq!(first_that_exists(here.clone(), &service), here);
        std::fs::create_dir(&service).unwrap();
        assert_eq!(first_that_exists(here.clone(), &service), service);
        std::fs::create_dir(&here).unwrap();
        assert_eq!(first_that_exists(here.clone(), &service), here);
    }

    #[test]
    fn only_the_service_reads_its_configuration_file_unasked() {
        let (file, service) = (tempfile::NamedTempFile::new().unwrap(), Some(Path::new(SERVICE_DATA)));
        assert_eq!(of_service(service, file.path()).as_deref(), Some(file.path()));
        assert_eq!(of_service(service, &file.path().with_extension("missing")), None);
        assert_eq!([None, Some(Path::new("trial"))].map(|data| of_service(data, file.path())), [None, None]);
    }

    #[test]
    fn the_domain_follows_from_the_host_name() {
        assert_eq!(domain("mail.example.org"), "example.org");
        assert_eq!(domain("example.org"), "example.org");
        assert_eq!(domain("laptop"), "localhost");
        assert_eq!(name("mail.example.org"), "mail");
    }
}

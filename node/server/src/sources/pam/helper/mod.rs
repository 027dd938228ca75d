//! `mailnode pam-helper`. It may run as root, so its policy comes from its own flags and never from a request.

mod listener;
mod supervisor;
mod users;
mod worker;

use clap::Args;
use std::io;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::Command;

/// The helper's flags. One that the node starts inherits the node's environment.
#[derive(Debug, Args)]
pub struct HelperFlags {
    /// PAM service
    #[arg(long, value_name = "NAME", env = "MAILNODE_PAM_SERVICE", hide_env = true, default_value = "mailnode")]
    #[arg(value_parser = service_name)]
    service: String,
    /// Directory with the service's file
    #[arg(long, value_name = "DIR", env = "MAILNODE_PAM_DIRECTORY", hide_env = true, default_value = "/etc/pam.d")]
    directory: String,
    /// Lowest uid that the node may ask about
    #[arg(long, value_name = "UID", env = "MAILNODE_PAM_MIN_UID", hide_env = true)]
    #[arg(default_value_t = super::FIRST_REGULAR_ID, value_parser = clap::value_parser!(u32).range(1..))]
    min_uid: u32,
    /// Serve this socket instead of one request on standard input
    #[arg(long, value_name = "SOCKET")]
    listen: Option<PathBuf>,
    /// The node's user, who alone may use the socket
    #[arg(long, value_name = "USER", default_value = "mailnode", requires = "listen")]
    owner: String,
    /// Run the modules in this process
    #[arg(long, hide = true, conflicts_with = "listen")]
    worker: bool,
}

/// Runs the helper.
///
/// # Errors
/// When it cannot listen or reply. All other failures are replies.
pub fn run(flags: &HelperFlags) -> io::Result<()> {
    // A core dump would contain passwords.
    rustix::process::set_dumpable_behavior(rustix::process::DumpableBehavior::NotDumpable)?;
    match &flags.listen {
        Some(socket) => listener::run(flags, socket),
        None if flags.worker => worker::run(flags),
        None => supervisor::run(flags),
    }
}

/// Starts the running program, even if an upgrade has replaced its file.
pub(super) fn command() -> Command {
    let mut command = Command::new("/proc/self/exe");
    // In a group of its own, so that it outlives a Ctrl-C and cleans up.
    command.arg0("mailnode").arg("pam-helper").process_group(0);
    command
}

impl HelperFlags {
    /// Starts a helper with the same policy.
    fn command(&self) -> Command {
        let mut command = command();
        command.arg(format!("--service={}", self.service)).arg(format!("--directory={}", self.directory));
        command.arg(format!("--min-uid={}", self.min_uid));
        command
    }
}

/// libpam would drop a path and lower the case, and so read another file than the one that is checked.
fn service_name(name: &str) -> Result<String, &'static str> {
    if name.is_empty() || name.contains(|letter: char| letter == '/' || letter.is_uppercase()) {
        return Err("expected a file name in lower case");
    }
    Ok(name.to_owned())
}

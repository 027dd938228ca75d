//! Finds and starts the systemd service of a data directory, through `systemctl`. Changes none of its files.

use std::env;
use std::io;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Stdio};

const UNIT: &str = "mailnode.service";

/// Whether the service runs the node of `data`. If so, the program first starts over with the service's `MAILNODE_`
/// variables, so that it sees the same configuration.
pub fn adopt_environment(data: &Path) -> io::Result<bool> {
    let mut variables = parse_environment(&property("Environment").unwrap_or_default());
    let data = std::path::absolute(data)?;
    if !variables.iter().any(|(name, value)| name == "MAILNODE_DATA" && Path::new(value) == data) {
        return Ok(false);
    }
    variables.retain(|(name, _)| name.starts_with("MAILNODE_") && env::var_os(name).is_none());
    if variables.is_empty() {
        return Ok(true);
    }
    Err(Command::new(env::current_exe()?).args(env::args_os().skip(1)).envs(variables).exec())
}

/// Starts the service now and at every boot.
pub fn enable_and_restart() -> io::Result<()> {
    for verb in ["enable", "restart"] {
        if !Command::new("systemctl").args([verb, UNIT]).status()?.success() {
            return Err(io::Error::other(format!("systemctl {verb} {UNIT} failed")));
        }
    }
    Ok(())
}

/// Whether its process exists: a service that waits to be restarted has none.
pub fn is_running() -> bool {
    property("SubState").as_deref() == Some("running")
}

fn property(name: &str) -> Option<String> {
    let arguments = ["show", "--value", "--property", name, UNIT];
    let output = Command::new("systemctl").args(arguments).stdin(Stdio::null()).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// Assignments are separated by spaces, and quoted if they contain any.
fn parse_environment(text: &str) -> Vec<(String, String)> {
    let mut format = csv::ReaderBuilder::new();
    let reader = format.has_headers(false).delimiter(b' ').escape(Some(b'\\')).from_reader(text.as_bytes());
    let words = reader.into_records().flatten().next().unwrap_or_default();
    words.iter().filter_map(|word| word.split_once('=')).map(|(name, value)| (name.into(), value.into())).collect()
}

//! `newaliases`. A line that is skipped does not make it fail, but a node that is unavailable does.

use super::status::{Fault, Status};
use migration::aliases::{self, Record, Skipped};
use node_server::admin::{Client, ClientError};
use std::io;
use std::path::Path;

const DEFAULT_FILE: &str = "/etc/aliases";
/// Set for Debian's maintainer scripts. Those of other packages run `newaliases`, and a failure would stop dpkg.
const PACKAGE_VARIABLE: &str = "DPKG_MAINTSCRIPT_PACKAGE";

pub fn run(data: &Path, given: Option<&Path>) -> Result<(), Fault> {
    let path = given.unwrap_or(Path::new(DEFAULT_FILE));
    let warn = |text: String| super::warn("newaliases", &text);
    let file = match aliases::read(path) {
        Ok(file) => file,
        Err(error) if given.is_none() && error.kind() == io::ErrorKind::NotFound => {
            warn(format!("{DEFAULT_FILE} does not exist; nothing was changed"));
            return Ok(());
        }
        Err(error) => {
            let status = if error.kind() == io::ErrorKind::InvalidInput { Status::DataError } else { Status::NoInput };
            return Err(Fault::new(status, format!("{}: {error}", path.display())));
        }
    };
    let report = |Skipped { line, text, reason }: &Skipped| match line {
        0 => warn(format!("{text}: {reason}")),
        _ => warn(format!("{}, line {line}: {text}: {reason}", path.display())),
    };
    file.skipped.iter().for_each(report);
    let synced = match Client::connect(data) {
        Ok(mut client) => {
            let mut record = Record::load(data, path)?;
            let synced = aliases::sync(&mut client, &mut record, &file);
            record.save()?;
            synced
        }
        Err(error) => Err(error),
    };
    match synced {
        Ok(problems) => problems.iter().for_each(report),
        Err(error @ ClientError::Forbidden(_)) => return Err(error.into()),
        Err(error) => {
            let text = format!("{} was not applied; run newaliases again later: {error}", path.display());
            if std::env::var_os(PACKAGE_VARIABLE).is_none() {
                return Err(Fault::new(Status::TemporaryFailure, text));
            }
            warn(text);
        }
    }
    Ok(())
}

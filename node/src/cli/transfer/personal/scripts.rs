//! Imports Sieve scripts as Pigeonhole stores them: `~/sieve/NAME.sieve`, and `~/.dovecot.sieve` for the active one.

use super::{Failure, Report, TransferClient, decode, invalid};
use mail_api::admin::{ErrorKind, TransferReply, TransferRequest};
use migration::Owner;
use node_server::admin::{AdminError, ClientError};
use node_server::text_file;
use protocols_sieve::limits::sieve::SCRIPT_BYTES_MAX;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

#[derive(Default)]
struct Found {
    files: Vec<PathBuf>,
    /// The name of the script to activate.
    active: Option<String>,
}

pub fn import(node: &mut TransferClient, path: &Path, report: &mut Report) -> Result<(), Failure> {
    import_owned(node, path, None, &mut BTreeSet::new(), report)
}

/// With an `owner`, reads only that user's files. What is in `done` is not repeated: the user may have undone it.
pub fn import_owned(
    node: &mut TransferClient,
    path: &Path,
    owner: Option<Owner>,
    done: &mut BTreeSet<String>,
    report: &mut Report,
) -> Result<(), Failure> {
    let Found { files, active } = find(path, report).map_err(|error| invalid(path, error))?;
    if active.is_none() {
        let text = if files.is_empty() { "no scripts found" } else { "no link marks a script as active" };
        report.note(path.display().to_string(), text);
    }
    let mut activation = None;
    for file in files {
        let (place, name) = (file.display().to_string(), name_of(&file));
        let text = match read(&file, owner, report) {
            Ok(text) => text,
            Err(reason) => {
                report.problem(place, reason.to_string());
                continue;
            }
        };
        let stored = format!("stored {} {name}", blake3::hash(text.as_bytes()));
        let replaces = done.iter().filter_map(|entry| stored_hash(entry, &name)).map(str::to_owned).collect();
        let add = TransferRequest::AddScript { name: name.clone(), text, replaces };
        let is_done = done.contains(&stored);
        let reply = if is_done { Some(TransferReply::Unchanged) } else { ask(node, &add, &place, report)? };
        match reply {
            Some(TransferReply::Unchanged) => report.already_there += 1,
            Some(reply) => {
                report.copied += 1;
                if let TransferReply::Warnings(warnings) = reply {
                    for warning in warnings {
                        report.note(place.as_str(), warning);
                    }
                }
            }
            None => continue,
        }
        done.retain(|entry| stored_hash(entry, &name).is_none());
        done.insert(stored);
        let activated = format!("activated {name}");
        if active.as_ref() == Some(&name) && !done.contains(&activated) {
            activation = Some((TransferRequest::ActivateScript { name }, place, activated));
        }
    }
    // Last, because it may include the others.
    if let Some((request, place, activated)) = activation
        && ask(node, &request, &place, report)?.is_some()
    {
        done.insert(activated);
    }
    Ok(())
}

/// If an entry of the record says that a script of this name was stored.
fn stored_hash<'a>(entry: &'a str, name: &str) -> Option<&'a str> {
    let (hash, stored) = entry.strip_prefix("stored ")?.split_once(' ')?;
    (stored == name).then_some(hash)
}

/// A refusal is a problem of one script.
fn ask(
    node: &mut TransferClient,
    request: &TransferRequest,
    place: &str,
    report: &mut Report,
) -> Result<Option<TransferReply>, Failure> {
    match node.call(request) {
        Err(ClientError::Node(AdminError { kind: ErrorKind::Refused, text: reason, .. })) => {
            report.problem(place, reason);
            Ok(None)
        }
        reply => Ok(Some(reply?)),
    }
}

fn name_of(file: &Path) -> String {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    name.strip_suffix(".sieve").unwrap_or(&name).trim_start_matches('.').to_owned()
}

/// Links are not followed: users may own these directories, and a copied link may point to the old machine.
fn find(path: &Path, report: &mut Report) -> io::Result<Found> {
    let path = path.canonicalize()?;
    if !path.is_dir() {
        return Ok(Found { active: Some(name_of(&path)), files: vec![path] });
    }
    let (mut found, mut entries, below) = (Found::default(), list(&path)?, path.join("sieve"));
    if below.is_symlink() {
        report.problem(below.display().to_string(), "symbolic links are not followed");
    } else if below.is_dir() {
        entries.extend(list(&below)?);
    } else if path.ends_with("sieve") {
        entries.extend(Some(path.with_file_name(".dovecot.sieve")).filter(|link| link.is_symlink()));
    }
    entries.sort();
    let (links, files): (Vec<_>, Vec<_>) = entries.into_iter().partition(|entry| entry.is_symlink());
    found.active = files.iter().find(|file| file.ends_with(".dovecot.sieve")).map(|file| name_of(file));
    for link in links {
        let target = name_of(&link.read_link()?);
        if found.active.is_none() && files.iter().any(|file| name_of(file) == target) {
            found.active = Some(target);
        } else {
            report.problem(link.display().to_string(), "symbolic links are not followed");
        }
    }
    Ok(Found { files, ..found })
}

fn list(directory: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = fs::read_dir(directory)?.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    paths.retain(|path| path.extension().is_some_and(|it| it == "sieve") && (path.is_symlink() || path.is_file()));
    Ok(paths)
}

fn read(file: &Path, owner: Option<Owner>, report: &mut Report) -> io::Result<String> {
    let opened = owner.map_or_else(|| fs::File::open(file), |owner| owner.open(file))?;
    decode(file, &text_file::bytes(opened, SCRIPT_BYTES_MAX as u64)?, report)
}

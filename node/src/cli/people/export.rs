//! `account export`: writes accounts with their hashes in the form that `account import` reads.

use super::import::about;
use crate::cli::exit::{Exit, Failure};
use mail_api::admin::{ExportPage, ImportItem, command};
use mail_core::units::count;
use model::directory::domain_of;
use model::limits::ALIASES_PER_IMPORTED_MAX;
use node_server::accounts_file::{self, FileFormat};
use node_server::admin::{AliasItem, Client};
use node_server::terminal::printable::printable;
use std::collections::{HashMap, HashSet};
use std::fs::{File, OpenOptions};
use std::io::{self, BufWriter, Write};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::Path;

/// The domains to export; all, if it is empty.
struct Selection(HashSet<String>);

impl Selection {
    /// Fails if a domain is not local, so that a typing error gives no empty file.
    fn of(client: &mut Client, typed: Vec<String>) -> Result<Selection, Failure> {
        let mut domains = HashSet::new();
        for domain in typed {
            domains.insert(client.call(command::DomainTenancy { domain })?.domain);
        }
        Ok(Selection(domains))
    }

    /// Whether it has an address or a send-as entry.
    fn has(&self, address: &str) -> bool {
        self.0.is_empty() || self.0.contains(domain_of(address))
    }

    /// Takes out what reaches beyond these domains, and names it.
    fn confine(&self, item: &mut ImportItem) -> io::Result<()> {
        let mut left_out = Vec::new();
        if !self.0.is_empty() && std::mem::take(&mut item.admin) {
            left_out.push("the role admin".to_owned());
        }
        left_out.extend(item.aliases.extract_if(.., |it| !self.has(it)).map(|alias| format!("the alias {alias}")));
        left_out.extend(item.send_as.extract_if(.., |it| !self.has(it)).map(|grant| format!("sending as {grant}")));

        if left_out.is_empty() {
            return Ok(());
        }
        writeln!(io::stderr(), "{}", printable(&format!("left out: {}: {}", item.address, left_out.join("; "))))
    }
}

/// Exports to a file or to standard output.
pub fn run(
    client: &mut Client,
    file: Option<&Path>,
    format: Option<FileFormat>,
    domains: Vec<String>,
    force: bool,
) -> Result<Exit, Failure> {
    let format = format.unwrap_or_else(|| accounts_file::format_of(file.unwrap_or(Path::new(""))));
    let selection = Selection::of(client, domains)?;
    let mut aliases = aliases_by_target(client)?;
    match file {
        None => write(client, &selection, &mut aliases, &mut io::stdout().lock(), format)?,
        Some(path) => {
            let mut out = BufWriter::new(open(path, force).map_err(|error| about(path, &error))?);
            write(client, &selection, &mut aliases, &mut out, format)?;
            out.into_inner().map_err(io::IntoInnerError::into_error)?.sync_all()?;
        }
    }
    let left = aliases.values().flatten().filter(|alias| selection.has(alias)).count();
    if left > 0 {
        let left = count(left, "alias was", "aliases were");
        eprintln!(
            "mailnode: {left} not exported (other targets, or over the per-account limit); see: mailnode domain export"
        );
    }
    Ok(Exit::Done)
}

/// Readable for its owner only from the first byte on: it contains password hashes.
pub fn open(path: &Path, force: bool) -> io::Result<File> {
    let mut options = OpenOptions::new();
    options.write(true).mode(0o600);
    let file = match options.clone().create_new(true).open(path) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
            if !force {
                return Err(io::Error::new(error.kind(), "already exists; use --force to overwrite it"));
            }
            options.open(path)?
        }
        opened => return opened,
    };
    file.set_permissions(PermissionsExt::from_mode(0o600))?;
    file.set_len(0)?;
    Ok(file)
}

/// All aliases by the account they lead to alone; those that no account takes along are under an empty name.
fn aliases_by_target(client: &mut Client) -> Result<HashMap<String, Vec<String>>, Failure> {
    let mut by_target: HashMap<String, Vec<String>> = HashMap::new();
    let mut after = None;
    loop {
        let page = client.call(command::AliasExport { after })?;
        let Some(last) = page.last() else { return Ok(by_target) };
        after = Some(last.address.clone());
        for AliasItem { address, targets, .. } in page {
            by_target.entry(targets.into_iter().next().unwrap_or_default()).or_default().push(address);
        }
    }
}

/// The node exports an account with a second factor as disabled.
fn explain_second_factor(
    client: &mut Client,
    ImportItem { address, disabled, .. }: &ImportItem,
) -> Result<(), Failure> {
    if !disabled {
        return Ok(());
    }
    match client.call(command::AccountShow { address: address.clone() }) {
        Ok(details) if details.second_factor => {
            let line = format!(
                "left out: {address}: the second factor, so the account is exported as disabled; after the import, \
                 run `mailnode second-factor on`, then `mailnode account enable`"
            );
            Ok(writeln!(io::stderr(), "{}", printable(&line))?)
        }
        // A refusal means that it was removed meanwhile.
        Err(error) if !error.is_refusal() => Err(error.into()),
        _ => Ok(()),
    }
}

/// Writes the selected accounts and takes their aliases out of `aliases`.
fn write(
    client: &mut Client,
    selection: &Selection,
    aliases: &mut HashMap<String, Vec<String>>,
    out: &mut impl Write,
    format: FileFormat,
) -> Result<(), Failure> {
    out.write_all(accounts_file::header(format).as_bytes())?;
    let (mut after, mut seen) = (0, HashSet::new());
    loop {
        let ExportPage { items, next } = client.call(command::AccountExport { after })?;
        for mut item in items {
            // An account that was removed and made again while pages were read comes once.
            if selection.has(&item.address) && seen.insert(item.address.clone()) {
                item.aliases = aliases.remove(&item.address).unwrap_or_default();
                selection.confine(&mut item)?;
                explain_second_factor(client, &item)?;
                let over = item.aliases.split_off(item.aliases.len().min(ALIASES_PER_IMPORTED_MAX));
                aliases.entry(String::new()).or_default().extend(over);
                out.write_all(accounts_file::write(&item, format).as_bytes())?;
            }
        }
        match next {
            Some(next) => after = next,
            None => return Ok(out.flush()?),
        }
    }
}

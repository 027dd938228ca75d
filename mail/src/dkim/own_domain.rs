//! The local domain in whose name the cluster itself writes mail, so that its keys sign that mail. Names without a dot, such as
//! `localhost`, do not count: other hosts cannot look up their keys.

use crate::directory::Directory;
use model::ReadError;
use model::directory::view;

/// The nearest local domain at or above `name`, in A-labels.
///
/// # Errors
/// When the directory cannot be read.
pub fn local_domain_above(directory: &Directory, name: &str) -> Result<Option<String>, ReadError> {
    let above = std::iter::successors(Some(name), |name| name.split_once('.').map(|(_, above)| above));
    for domain in above.filter(|domain| domain.contains('.')) {
        if directory.is_local_domain(domain)? {
            return Ok(idna::domain_to_ascii(domain).ok());
        }
    }
    Ok(None)
}

/// The oldest local domain, in A-labels: the same on all nodes. Reads all domains.
///
/// # Errors
/// When the directory cannot be read.
pub fn fallback_domain(directory: &Directory) -> Result<Option<String>, ReadError> {
    let domains = directory.with_rows(view::domains)?.into_iter().filter(|(name, _)| name.contains('.'));
    Ok(domains.min_by_key(|(_, row)| row.created_at).and_then(|(name, _)| idna::domain_to_ascii(&name).ok()))
}

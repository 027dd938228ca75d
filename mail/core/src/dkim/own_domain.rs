//! The local domain in whose name the cluster itself writes mail, so that its keys sign that mail. Names without a dot, such as
//! `localhost`, do not count: other hosts cannot look up their keys.

use crate::directory::Directory;
use model::ReadError;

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

/// The default domain, unless it has no dot and so means nothing to other hosts.
///
/// # Errors
/// When the directory cannot be read.
pub fn fallback_domain(directory: &Directory) -> Result<Option<String>, ReadError> {
    Ok(directory.default_domain()?.filter(|name| name.contains('.')))
}

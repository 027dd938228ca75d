//! The setting `masked-addresses`: how many masks an account may have.

use crate::directory::local_domain;
use crate::limits::{MASKS_DEFAULT, MASKS_MAX};
use std::collections::BTreeMap;

/// For the whole site, and for single domains.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Limit {
    site: Option<usize>,
    domains: BTreeMap<String, usize>,
}

impl Limit {
    /// Adds an item of the setting: `N` or `DOMAIN=N`.
    ///
    /// # Errors
    /// What was expected.
    pub fn add(&mut self, text: &str) -> Result<(), String> {
        let (domain, count) = text.split_once('=').map_or((None, text), |(domain, count)| (Some(domain), count));
        let count = count.parse::<usize>().ok().filter(|count| *count <= MASKS_MAX);
        let count = count.ok_or_else(|| format!("expected N or DOMAIN=N, with N from 0 to {MASKS_MAX}"))?;
        let former = match domain {
            Some(domain) => self.domains.insert(local_domain(domain).map_err(|error| error.to_string())?, count),
            None => self.site.replace(count),
        };
        former.map_or(Ok(()), |former| Err(format!("there is a limit for that already, of {former}")))
    }

    /// For an account of this domain.
    pub fn of(&self, domain: &str) -> usize {
        self.domains.get(domain).copied().or(self.site).unwrap_or(MASKS_DEFAULT)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limit_of_a_domain_comes_before_that_of_the_site() {
        let mut limit = Limit::default();
        limit.add("Example.org=7").unwrap();
        assert_eq!([limit.of("example.org"), limit.of("example.net")], [7, MASKS_DEFAULT]);
        limit.add("0").unwrap();
        assert_eq!([limit.of("example.org"), limit.of("example.net")], [7, 0]);
        for wrong in ["1", "example.org=1", "=1", "example.net=", "example.net=-1", "example.net=99999"] {
            assert!(limit.add(wrong).is_err(), "{wrong}");
        }
    }
}

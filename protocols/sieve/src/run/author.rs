//! Notices whether a rule that names the author of a message has acted. For that the script runs on trial: nothing of
//! its outcome is carried out.

use super::{Halt, Next, Run};
use crate::compile::{Block, Template};
use crate::matching::{Comparison, Found};
use protocols_base::address::split_sub_address;
use std::borrow::Cow;

/// The address in From, which the caller has authenticated. All in lower case.
#[derive(Clone, Debug)]
pub struct Author {
    /// Without quotes.
    pub local_part: String,
    /// Each spelling of its domain, and then of the parents that have the same owner.
    pub domains: Vec<String>,
}

/// The state of a trial. Without an author it stays as it is.
#[derive(Debug, Default)]
pub(super) struct Naming {
    pub author: Option<Author>,
    /// Whether a test that names the author has helped to make the current condition true.
    pub is_matched: bool,
    /// Counts the commands that have stored or redirected the message.
    pub deliveries: usize,
    pub has_rule_acted: bool,
}

impl Author {
    /// Whether a key has this address or its whole domain. That it matched proves nothing: it may have matched a
    /// display name, or a part of another domain. So a pattern for some users must match the address itself: `fits`.
    fn is_named_by(&self, key: &str, fits: &mut dyn FnMut() -> bool) -> bool {
        let key = key.to_lowercase().replace('\\', "");
        key.split('|').any(|key| {
            let key = key.rsplit('<').next().unwrap_or(key).trim_matches(|edge| " ^$>*".contains(edge));
            let (local_part, domain) = key.rsplit_once('@').unwrap_or(("", key));
            let domain = domain.trim_matches(|edge| ".*>()".contains(edge));
            let is_any_user = !local_part.contains(char::is_alphanumeric);
            let is_pattern = local_part.contains(['*', '?', '[', ')']);
            let is_user = local_part == self.local_part || local_part == split_sub_address(&self.local_part).0;
            self.domains.iter().any(|own| own == domain) && (is_any_user || is_user || (is_pattern && fits()))
        })
    }

    /// The address, bare and as it stands behind a name.
    fn forms(&self) -> [String; 2] {
        let address = format!("{}@{}", self.local_part, self.domains.first().map_or("", String::as_str));
        [format!("<{address}>"), address]
    }
}

impl Run<'_> {
    /// To be called by a test of the header fields or envelope parts in `names`. [`Run::holds`] forgets it if the test,
    /// or one around it, is false.
    pub(crate) fn note_naming(&mut self, names: &[Template], comparison: &Comparison, keys: &[Template]) {
        let Some(author) = &self.naming.author else { return };
        let (work, regexes) = (&mut self.work, &mut self.regexes);
        let is_naming = |key: &str| {
            let mut fits = || {
                let found = comparison.find(&author.forms(), &[Cow::Borrowed(key)], (&mut *work, &mut *regexes));
                found.is_ok_and(|found| found != Found::No)
            };
            author.is_named_by(key, &mut fits)
        };
        // A variable may hold what the sender wrote.
        self.naming.is_matched |= comparison.is_positive()
            && names.iter().filter_map(Template::as_constant).any(|name| name.eq_ignore_ascii_case("from"))
            && keys.iter().filter_map(Template::as_constant).any(is_naming);
    }

    /// Whether this is a trial, and no test of the current condition has named the author yet.
    pub(crate) fn seeks_author(&self) -> bool {
        self.naming.author.is_some() && !self.naming.is_matched
    }

    /// Runs the block whose condition has just been true.
    pub(crate) fn branch(&mut self, block: &Block) -> Result<Next, Halt> {
        if !std::mem::take(&mut self.naming.is_matched) {
            return block.run(self);
        }
        let (deliveries, flags) = (self.naming.deliveries, self.flags.clone());
        let next = block.run(self)?;
        self.naming.has_rule_acted |= next == Next::End || self.naming.deliveries > deliveries || self.flags != flags;
        Ok(next)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_names_the_address_or_a_whole_domain() {
        let domains = vec!["news.shop.example".to_owned(), "shop.example".to_owned()];
        let author = Author { local_part: "joe+x".to_owned(), domains };
        let own = ["Joe@News.shop.example", "Joe <joe+x@news.shop.example>", "shop.example", "@shop.example"];
        for key in own.into_iter().chain(["*@*.shop.example", "*shop.example*", r"^.*@news\.shop\.example$"]) {
            assert!(author.is_named_by(key, &mut || false), "{key}");
        }
        for key in ["", "*", "*@*", "joe", "joe@*", "shop", ".example", "hop.example", "amy@news.shop.example"] {
            assert!(!author.is_named_by(key, &mut || true), "{key}");
        }
    }
}

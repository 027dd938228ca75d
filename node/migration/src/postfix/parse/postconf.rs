//! The output of `postconf -n` and `postconf -x`.

use super::table::logical_lines;
use node_server::limits::POSTFIX_EXPANSION_DEPTH_MAX;
use std::collections::BTreeMap;

/// Postfix's defaults, for saved output of `postconf -n` alone.
const DEFAULTS: [(&str, &str); 12] = [
    ("alias_maps", "hash:/etc/aliases"),
    ("config_directory", "/etc/postfix"),
    ("default_database_type", "hash"),
    ("mail_spool_directory", "/var/mail"),
    ("mydestination", "$myhostname, localhost.$mydomain, localhost"),
    ("myorigin", "$myhostname"),
    ("parent_domain_matches_subdomains", "relay_domains, smtpd_access_maps"),
    ("queue_directory", "/var/spool/postfix"),
    ("relay_transport", "relay"),
    ("smtpd_relay_restrictions", "permit_mynetworks, permit_sasl_authenticated, defer_unauth_destination"),
    ("virtual_alias_domains", "$virtual_alias_maps"),
    ("virtual_mailbox_domains", "$virtual_mailbox_maps"),
];

/// Postfix's parameters.
pub struct Postconf {
    explicit: BTreeMap<String, String>,
    effective: BTreeMap<String, String>,
}

impl Postconf {
    /// From the output of `postconf -n`, and that of `postconf -x`, which may be empty.
    ///
    /// # Errors
    /// Names a line that is no parameter, or says that the host's name is unknown.
    pub fn parse(explicit: &str, effective: &str) -> Result<Postconf, String> {
        let parsed = Postconf { explicit: parameters(explicit)?, effective: parameters(effective)? };
        if parsed.get("myhostname").is_empty() {
            return Err("myhostname is not set; give the output of `postconf -x` with --postconf-x".to_owned());
        }
        Ok(parsed)
    }

    /// The parameters that main.cf sets, sorted.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.explicit.keys().map(String::as_str)
    }

    /// Whether main.cf sets it.
    pub fn is_set(&self, name: &str) -> bool {
        self.explicit.contains_key(name)
    }

    /// Whether its value is `yes`.
    pub fn is_on(&self, name: &str) -> bool {
        self.get(name).eq_ignore_ascii_case("yes")
    }

    /// The value in force, expanded.
    pub fn get(&self, name: &str) -> String {
        self.value(name, 0)
    }

    /// Replaces `$name`, `${name}` and `$(name)`.
    pub fn expand(&self, text: &str) -> String {
        self.expanded(text, 0)
    }

    fn value(&self, name: &str, depth: usize) -> String {
        if let Some(value) = self.effective.get(name) {
            return value.clone();
        }
        let default = DEFAULTS.iter().find(|(known, _)| *known == name).map(|(_, value)| *value);
        match self.explicit.get(name).map(String::as_str).or(default) {
            _ if depth > POSTFIX_EXPANSION_DEPTH_MAX => String::new(),
            Some(text) => self.expanded(text, depth + 1),
            None if name == "mydomain" => {
                self.value("myhostname", depth + 1).split_once('.').map_or("localdomain", |(_, rest)| rest).to_owned()
            }
            None => String::new(),
        }
    }

    fn expanded(&self, mut text: &str, depth: usize) -> String {
        let mut result = String::new();
        while let Some((before, after)) = text.split_once('$') {
            result.push_str(before);
            let end = after.find(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
            let enclosed = after.strip_prefix(['{', '(']).and_then(|inner| inner.split_once(['}', ')']));
            let (name, rest) = enclosed.unwrap_or_else(|| after.split_at(end.unwrap_or(after.len())));
            text = if name.is_empty() {
                result.push('$');
                rest.strip_prefix('$').unwrap_or(rest)
            } else {
                result.push_str(&self.value(name, depth));
                rest
            };
        }
        result.push_str(text);
        result
    }
}

fn parameters(text: &str) -> Result<BTreeMap<String, String>, String> {
    let parameter = |(number, line): (usize, String)| match line.split_once('=') {
        Some((name, value)) => Ok((name.trim().to_owned(), value.trim().to_owned())),
        None => Err(format!("line {number} of postconf's output: expected NAME = VALUE")),
    };
    // Saved output may include the warnings.
    logical_lines(text).into_iter().filter(|(_, line)| !line.contains("postconf: warning: ")).map(parameter).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_expanded_as_by_postconf() {
        let text = "myhostname = mx.example.org\na = ${mydomain}/$(b) $$\nb =\nring = $ring\n";
        let saved = Postconf::parse(text, "").unwrap();
        assert_eq!(saved.get("mydestination"), "mx.example.org, localhost.example.org, localhost");
        assert_eq!([saved.get("a"), saved.get("ring")], ["example.org/ $", ""]);
        assert_eq!(Postconf::parse(text, "myorigin = other").unwrap().get("myorigin"), "other");
    }

    #[test]
    fn other_text_is_refused_with_the_cause() {
        assert!(Postconf::parse("a = 1\nsecret", "").err().unwrap().starts_with("line 2 "));
        assert!(Postconf::parse("a = 1", "").err().unwrap().contains("--postconf-x"));
    }
}

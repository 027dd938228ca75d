//! MTA-STS (RFC 8461): reads a domain's record and its policy, and says which MX hosts the policy allows.
//! It fetches and keeps nothing.

/// The longest life of a policy in seconds (RFC 8461 section 3.2).
const MAX_AGE_MAX: u64 = 31_557_600;
/// The longest id (RFC 8461 section 3.1).
const ID_BYTES_MAX: usize = 32;

/// What a domain asks of hosts that send mail to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Policy {
    /// What happens when its MX hosts do not keep it.
    pub mode: Mode,
    /// How long it may be kept, in seconds.
    pub max_age: u64,
    /// Patterns of MX hosts: lower-case A-labels, the first may be `*`.
    hosts: Vec<String>,
}

/// RFC 8461 section 5.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Mail goes to no host that fails.
    Enforce,
    /// Failures are reported, mail is sent all the same.
    Testing,
    /// As if there were no policy.
    None,
}

/// Why a text is no policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PolicyError {
    /// A line is no pair of a key and a value, or not UTF-8.
    #[error("a line is not a key-value pair")]
    Syntax,
    /// Not `STSv1`.
    #[error("the version is not STSv1")]
    Version,
    /// None of the three.
    #[error("the mode is not enforce, testing or none")]
    Mode,
    /// No number.
    #[error("max_age is missing or not a number")]
    MaxAge,
    /// Nothing could be sent to the domain.
    #[error("the policy lists no MX host")]
    NoHost,
}

/// The id in the TXT records of `_mta-sts.DOMAIN`; `None` when the domain has no usable record (RFC 8461 section 3.1).
///
/// ```text
/// sts-text-record = sts-version 1*(sts-field-delim sts-field) [sts-field-delim]
/// sts-id          = %s"id=" 1*32(ALPHA / DIGIT)
/// ```
pub fn record_id(texts: &[Vec<u8>]) -> Option<String> {
    let mut records = texts.iter().filter_map(|text| fields(text));
    let (Some(record), None) = (records.next(), records.next()) else { return None };
    let mut names = Vec::new();
    for field in record.split(';').map(|field| field.trim_matches([' ', '\t'])) {
        names.push(field.split_once('='));
    }
    // A delimiter may end the record.
    if names.last() == Some(&None) {
        names.pop();
    }
    let fields: Option<Vec<(&str, &str)>> = names.into_iter().collect();
    let (_, id) = fields?.into_iter().find(|(name, _)| *name == "id")?;
    let is_id = (1..=ID_BYTES_MAX).contains(&id.len()) && id.bytes().all(|octet| octet.is_ascii_alphanumeric());
    is_id.then(|| id.to_owned())
}

/// What follows the version; other texts of the name do not count.
fn fields(text: &[u8]) -> Option<&str> {
    let rest = std::str::from_utf8(text).ok()?.strip_prefix("v=STSv1")?;
    rest.trim_start_matches([' ', '\t']).strip_prefix(';')
}

impl Policy {
    /// Reads `https://mta-sts.DOMAIN/.well-known/mta-sts.txt` (RFC 8461 section 3.2). Unknown keys are ignored, and so are all but
    /// the first of a key that may not be repeated.
    ///
    /// ```text
    /// sts-policy-record = sts-policy-field *WSP *(sts-policy-term sts-policy-field *WSP) [sts-policy-term]
    /// ```
    ///
    /// # Errors
    /// [`PolicyError`].
    pub fn parse(text: &[u8]) -> Result<Policy, PolicyError> {
        let text = std::str::from_utf8(text).map_err(|_| PolicyError::Syntax)?;
        let (mut version, mut mode, mut max_age, mut hosts) = (None, None, None, Vec::new());
        // Editors leave empty lines at the end.
        for line in text.lines().filter(|line| !line.trim().is_empty()) {
            let (name, value) = line.split_once(':').ok_or(PolicyError::Syntax)?;
            let value = value.trim_matches([' ', '\t']);
            match name {
                "version" => _ = version.get_or_insert(value),
                "mode" => _ = mode.get_or_insert(value),
                "max_age" => _ = max_age.get_or_insert(value),
                "mx" => hosts.push(value.trim_end_matches('.').to_ascii_lowercase()),
                _ => {}
            }
        }
        if version != Some("STSv1") {
            return Err(PolicyError::Version);
        }
        let mode = match mode {
            Some("enforce") => Mode::Enforce,
            Some("testing") => Mode::Testing,
            Some("none") => Mode::None,
            _ => return Err(PolicyError::Mode),
        };
        let digits =
            max_age.filter(|text| (1..=10).contains(&text.len()) && text.bytes().all(|octet| octet.is_ascii_digit()));
        let max_age = digits.and_then(|digits| digits.parse::<u64>().ok()).ok_or(PolicyError::MaxAge)?;
        if hosts.is_empty() && mode != Mode::None {
            return Err(PolicyError::NoHost);
        }
        Ok(Policy { mode, max_age: max_age.min(MAX_AGE_MAX), hosts })
    }

    /// Its lines, as reports repeat them (RFC 8460 section 4.5).
    pub fn lines(&self) -> Vec<String> {
        let mode = match self.mode {
            Mode::Enforce => "enforce",
            Mode::Testing => "testing",
            Mode::None => "none",
        };
        let hosts = self.hosts.iter().map(|host| format!("mx: {host}"));
        let head = ["version: STSv1".to_owned(), format!("mode: {mode}")];
        head.into_iter().chain(hosts).chain([format!("max_age: {}", self.max_age)]).collect()
    }

    /// The patterns of MX hosts.
    pub fn hosts(&self) -> &[String] {
        &self.hosts
    }

    /// Whether an MX host, by its name in lower-case A-labels, is one of the policy's (RFC 8461 section 4.1). A wildcard takes the
    /// place of exactly one label.
    pub fn allows(&self, host: &str) -> bool {
        let parent = host.split_once('.').map(|(_, parent)| parent);
        self.hosts.iter().any(|pattern| match pattern.strip_prefix("*.") {
            Some(suffix) => parent == Some(suffix),
            None => pattern == host,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(texts: &[&str]) -> Option<String> {
        record_id(&texts.iter().map(|text| text.as_bytes().to_vec()).collect::<Vec<_>>())
    }

    #[test]
    fn the_record_has_one_id() {
        assert_eq!(id(&["v=STSv1; id=20160831085700Z;"]).as_deref(), Some("20160831085700Z"));
        assert_eq!(id(&["v=spf1 -all", "v=STSv1 ;\tx=y;id=a1"]).as_deref(), Some("a1"));
        let long = format!("v=STSv1; id={}", "a".repeat(33));
        for none in [
            "v=STSv1",
            "v=STSv1;",
            "v=STSv2; id=a",
            " v=STSv1; id=a",
            "v=STSv1; id=",
            "v=STSv1; id=a-b",
            "v=STSv1; id",
            &long,
        ] {
            assert_eq!(id(&[none]), None, "{none}");
        }
        assert_eq!(id(&["v=STSv1; id=a", "v=STSv1; id=b"]), None, "two records are none");
        assert_eq!(id(&[]), None);
    }

    #[test]
    fn the_example_of_rfc_8461_is_read() {
        let text = "version: STSv1\r\nmode: enforce\r\nmx: mail.example.com\r\nmx: *.example.net\r\nmx: backupmx.example.com\r\nmax_age: 604800\r\n";
        let policy = Policy::parse(text.as_bytes()).unwrap();
        assert_eq!((policy.mode, policy.max_age), (Mode::Enforce, 604_800));
        assert_eq!(policy.lines(), text.lines().collect::<Vec<_>>());
        for host in ["mail.example.com", "mx.example.net", "backupmx.example.com"] {
            assert!(policy.allows(host), "{host}");
        }
        for host in [
            "example.com",
            "x.mail.example.com",
            "example.net",
            "a.b.example.net",
            "xexample.net",
            "",
            "*.example.net.evil",
        ] {
            assert!(!policy.allows(host), "{host}");
        }
    }

    #[test]
    fn policies_are_read_as_the_grammar_says() {
        let parse = |text: &str| Policy::parse(text.as_bytes());
        let policy =
            parse("version:STSv1\nx-more: yes\nmode:testing \nmode: enforce\nmx: MX.Example.\nmax_age:9999999999\n\n")
                .unwrap();
        assert_eq!((policy.mode, policy.max_age), (Mode::Testing, MAX_AGE_MAX));
        assert!(policy.allows("mx.example"));
        assert_eq!(parse("version: STSv1\nmode: none\nmax_age: 0").map(|policy| policy.mode), Ok(Mode::None));
        // A name beyond ASCII must be given in A-labels (section 3.2): this one matches nothing.
        let policy =
            parse("version: STSv1\nmode: enforce\nmx: mx.bücher.example\nmx: mx.xn--bcher-kva.example\nmax_age: 1")
                .unwrap();
        assert!(policy.allows("mx.xn--bcher-kva.example"));
        assert_eq!(parse("<html>"), Err(PolicyError::Syntax));
        assert_eq!(parse("mode: enforce\nmx: a\nmax_age: 1"), Err(PolicyError::Version));
        assert_eq!(parse("version: STSv1\nmode: Enforce\nmx: a\nmax_age: 1"), Err(PolicyError::Mode));
        for age in ["", "max_age: -1", "max_age: 1 day", "max_age: 12345678901", "max_age: +1"] {
            assert_eq!(
                parse(&format!("version: STSv1\nmode: enforce\nmx: a\n{age}")),
                Err(PolicyError::MaxAge),
                "{age}"
            );
        }
        assert_eq!(parse("version: STSv1\nmode: enforce\nmax_age: 1"), Err(PolicyError::NoHost));
        assert_eq!(Policy::parse(b"version: STSv1\n\xff: x"), Err(PolicyError::Syntax));
    }
}

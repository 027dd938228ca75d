//! The output of `doveconf -n` of Dovecot 2.3 and 2.4, and the variables in its paths.

/// The whole configuration, or a section of it. Values may be passwords.
#[derive(Default)]
pub struct Block {
    /// Such as `passdb`.
    pub kind: String,
    /// What follows the kind; may be empty.
    pub name: String,
    /// Names and values, in order.
    pub settings: Vec<(String, String)>,
    /// The sections in it.
    pub blocks: Vec<Block>,
}

impl Block {
    /// Reads the whole output.
    ///
    /// # Errors
    /// Names a line that `doveconf` does not write.
    pub fn parse(text: &str) -> Result<Block, String> {
        let (mut current, mut parents) = (Block::default(), Vec::<Block>::new());
        for (number, line) in (1_usize..).zip(text.lines().map(str::trim)) {
            let wrong = || format!("line {number} of doveconf's output: expected NAME = VALUE, a section or its end");
            if line.is_empty() || line.starts_with('#') || line.starts_with("doveconf: ") {
                continue;
            }
            if line == "}" {
                let closed = std::mem::replace(&mut current, parents.pop().ok_or_else(wrong)?);
                current.blocks.push(closed);
            } else if let Some(head) = line.strip_suffix('{').filter(|head| !head.contains(" = ")) {
                let (kind, name) = head.split_once(' ').unwrap_or((head, ""));
                let opened = Block { kind: kind.to_owned(), name: unquoted(name), ..Block::default() };
                parents.push(std::mem::replace(&mut current, opened));
            } else {
                let (name, value) = line.split_once('=').ok_or_else(wrong)?;
                current.settings.push((name.trim().to_owned(), unquoted(value)));
            }
        }
        if parents.is_empty() { Ok(current) } else { Err("doveconf's output ends within a section".to_owned()) }
    }

    /// `mail_plugins = </path` means the content of that file. Other such files hold keys, and are not read.
    pub fn read_plugin_lists(&mut self, read: &dyn Fn(&str) -> Option<String>) {
        for (_, value) in self.settings.iter_mut().filter(|(name, _)| name == "mail_plugins") {
            if let Some(list) = value.strip_prefix('<').and_then(read) {
                list.trim().clone_into(value);
            }
        }
        self.blocks.iter_mut().for_each(|block| block.read_plugin_lists(read));
    }

    /// A setting that is not empty. Dovecot 2.4 may leave the section's kind off a name in it.
    pub fn get(&self, name: &str) -> Option<&str> {
        let is_meant = |known: &str| known == name || known == format!("{}_{name}", self.kind);
        let found = self.settings.iter().find(|(known, _)| is_meant(known));
        found.map(|(_, value)| value.as_str()).filter(|value| !value.is_empty())
    }

    /// The sections of a kind in it.
    pub fn all(&self, kind: &str) -> Vec<&Block> {
        self.blocks.iter().filter(|block| block.kind == kind).collect()
    }

    /// A setting of the first section of a kind that has it.
    pub fn within(&self, kind: &str, name: &str) -> Option<&str> {
        self.all(kind).into_iter().find_map(|block| block.get(name))
    }

    /// Of a passdb or userdb. In 2.4 it defaults to the section's name.
    pub fn driver(&self) -> &str {
        self.get("driver").unwrap_or(&self.name)
    }

    /// `NAME=VALUE` among the arguments or fields of a passdb or userdb.
    pub fn field(&self, name: &str) -> Option<&str> {
        let lists = ["override_fields", "args", "default_fields"].into_iter().filter_map(|list| self.get(list));
        let listed = lists.flat_map(str::split_whitespace).find_map(|word| word.strip_prefix(name)?.strip_prefix('='));
        let sections = || self.blocks.iter().filter(|block| block.kind.ends_with("fields"));
        listed.or_else(|| sections().find_map(|block| block.get(name).or(block.get(&format!("{name}:default")))))
    }

    /// How the report names it.
    pub fn place(&self) -> String {
        let name = if self.kind.ends_with("db") { self.driver() } else { self.name.as_str() };
        format!("dovecot {} {name}", self.kind).trim_end().to_owned()
    }
}

fn unquoted(text: &str) -> String {
    let text = text.trim();
    let quoted = text.strip_prefix('"').and_then(|text| text.strip_suffix('"'));
    quoted.map_or_else(|| text.to_owned(), |text| text.replace("\\\"", "\"").replace("\\\\", "\\"))
}

/// A path for one user. `None` if it has an unknown variable, or needs a home directory that the user lacks.
pub fn expand(template: &str, login: &str, home: Option<&str>) -> Option<String> {
    let (mut path, mut rest) = match template.strip_prefix('~') {
        Some(rest) => (home?.to_owned(), rest),
        None => (String::new(), template),
    };
    while let Some((before, after)) = rest.split_once('%') {
        let (modifier, after) = after.strip_prefix('L').map_or(("", after), |after| ("|lower", after));
        let braced = after.strip_prefix('{').and_then(|inner| inner.split_once('}'));
        let (variable, after) = braced.or_else(|| after.split_at_checked(1))?;
        let mut value = login.to_owned();
        for step in format!("{variable}{modifier}").split('|') {
            let (local, domain) = value.split_once('@').unwrap_or((value.as_str(), ""));
            value = match step.trim() {
                "u" | "user" => login.to_owned(),
                "n" | "username" => local.to_owned(),
                "d" | "domain" => domain.to_owned(),
                "h" | "home" => home?.to_owned(),
                "lower" => value.to_lowercase(),
                _ => return None,
            };
        }
        path.push_str(before);
        path.push_str(&value);
        rest = after;
    }
    path.push_str(rest);
    Some(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_versions_name_drivers_and_fields() {
        for text in [
            "userdb {\n  args = uid=vmail home=/v/%d/%Ln\n  driver = static\n}\n",
            "userdb static {\n  fields {\n    home = /v/%{user | domain}/%{user | username | lower}\n  }\n}\n",
        ] {
            let all = Block::parse(text).unwrap();
            let userdb = all.all("userdb")[0];
            assert_eq!(userdb.place(), "dovecot userdb static");
            assert_eq!(expand(userdb.field("home").unwrap(), "Ann@x.test", None).unwrap(), "/v/x.test/ann");
        }
    }

    #[test]
    fn what_is_unknown_is_not_guessed() {
        assert_eq!(expand("~/Maildir", "ann", Some("/home/ann")).unwrap(), "/home/ann/Maildir");
        assert_eq!([expand("~/Maildir", "ann", None), expand("/v/%2.256Nu", "ann", None)], [None, None]);
        assert!(["}", "a {", "words"].iter().all(|text| Block::parse(text).is_err()));
    }
}

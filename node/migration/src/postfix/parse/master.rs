//! Postfix's services (master(5)).

use super::table::{logical_lines, split, unbraced};

pub struct Service {
    pub place: String,
    pub name: String,
    pub is_network: bool,
    /// Such as `smtpd`, `lmtp` or `pipe`.
    pub program: String,
    pub arguments: Vec<String>,
}

impl Service {
    /// Of a network service, as a name or a number.
    pub fn port(&self) -> &str {
        self.name.rsplit(':').next().unwrap_or_default()
    }

    pub fn is_submission(&self) -> bool {
        self.is_network && ["submission", "587", "submissions", "smtps", "465"].contains(&self.port())
    }

    /// The parameters that it sets with `-o`.
    pub fn overrides(&self) -> impl Iterator<Item = (&str, &str)> {
        let options = self.arguments.iter().zip(self.arguments.iter().skip(1)).filter(|(flag, _)| *flag == "-o");
        let pairs = options.filter_map(|(_, option)| unbraced(option).split_once('='));
        pairs.map(|(name, value)| (name.trim(), value.trim()))
    }
}

pub fn services(path: &str, text: &str) -> Vec<Service> {
    let service = |(number, line): (usize, String)| match split(&line, char::is_whitespace).as_slice() {
        [name, kind, _, _, _, _, _, program, arguments @ ..] => Some(Service {
            place: format!("{path}:{number}"),
            name: (*name).to_owned(),
            is_network: *kind == "inet",
            program: (*program).to_owned(),
            arguments: arguments.iter().map(|word| (*word).to_owned()).collect(),
        }),
        _ => None,
    };
    logical_lines(text).into_iter().filter_map(service).collect()
}

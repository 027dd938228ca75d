//! Questions to the DNS and their answers.

use std::collections::HashMap;
use std::net::IpAddr;

/// A question. Names are in lower case, without the final dot.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Question {
    /// TXT records.
    Texts(String),
    /// A records.
    Addresses4(String),
    /// AAAA records.
    Addresses6(String),
    /// MX records.
    Exchanges(String),
    /// PTR records of an address.
    Names(IpAddr),
}

/// An answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// TXT records, the strings of each joined.
    Texts(Vec<Vec<u8>>),
    /// Addresses of one family.
    Addresses(Vec<IpAddr>),
    /// Names of hosts, for MX records the best first.
    Names(Vec<String>),
    /// There is no such record.
    Nothing {
        /// Whether there is such a name.
        name_exists: bool,
    },
    /// No server gave a clear answer.
    Trouble,
}

/// What is known. One value serves one message.
#[derive(Clone, Debug, Default)]
pub struct Answers {
    known: HashMap<Question, Answer>,
    is_over: bool,
}

/// Something that must be asked first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Missing(pub(super) Question);

impl Answers {
    /// Adds an answer.
    pub fn add(&mut self, question: Question, answer: Answer) {
        self.known.insert(question, answer);
    }

    /// Nothing more is asked: what is missing counts as [`Answer::Trouble`].
    pub fn end(&mut self) {
        self.is_over = true;
    }

    pub(super) fn get(&self, question: Question) -> Result<&Answer, Missing> {
        let unanswered = self.is_over.then_some(&Answer::Trouble);
        self.known.get(&question).or(unanswered).ok_or(Missing(question))
    }
}

/// Whether something can be asked as the name of a host or record: labels of 1 to 63 octets, 253 in all (RFC 1035 section 2.3.4).
pub(super) fn is_name(name: &str) -> bool {
    name.len() <= 253 && name.split('.').all(|label| (1..=63).contains(&label.len()))
}

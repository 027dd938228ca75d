//! The tests of the language, one file per group. A new one gets its entry here.

mod address;
mod body;
mod date;
mod duplicate;
mod environment;
mod fields;
mod flags;
mod header;
mod ihave;
mod lists;
mod logic;
mod mailbox;
mod metadata;
mod notify;
mod size;
mod string;
mod verdict;

pub(super) use body::{BodyText, is_markup};
pub(super) use fields::{Index, descendants};

use super::compile::Entry;
use super::run::Test;

/// All tests.
pub(super) static TESTS: &[Entry<dyn Test>] = &[
    address::ADDRESS,
    address::ENVELOPE,
    body::BODY,
    date::CURRENT_DATE,
    date::DATE,
    duplicate::DUPLICATE,
    environment::ENVIRONMENT,
    flags::HAS_FLAG,
    header::EXISTS,
    header::HEADER,
    ihave::IHAVE,
    lists::VALID_LIST,
    logic::ALL_OF,
    logic::ANY_OF,
    logic::FALSE,
    logic::NOT,
    logic::TRUE,
    mailbox::MAILBOX_EXISTS,
    mailbox::MAILBOX_ID_EXISTS,
    mailbox::SPECIAL_USE_EXISTS,
    metadata::METADATA,
    metadata::METADATA_EXISTS,
    metadata::SERVER_METADATA,
    metadata::SERVER_METADATA_EXISTS,
    notify::CAPABILITY,
    notify::VALID_METHOD,
    size::SIZE,
    string::STRING,
    verdict::SPAM,
    verdict::VIRUS,
];

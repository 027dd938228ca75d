//! The commands of the language, one file per group. A new one gets its entry here.

mod control;
mod deliver_by;
mod edit_header;
mod file_into;
mod flags;
mod include;
mod notify;
mod parts;
mod redirect;
mod reject;
mod rewrite;
mod set;
mod tagged_sender;
mod vacation;

pub(super) use control::Conditional;
pub(super) use flags::flags_of;
pub(super) use notify::check_method;

use super::compile::Entry;
use super::run::Command;

/// All commands but `require`, `if`, `elsif` and `else`, which the compiler knows.
pub(super) static COMMANDS: &[Entry<dyn Command>] = &[
    control::STOP,
    control::ERROR,
    edit_header::ADD,
    edit_header::DELETE,
    file_into::DISCARD,
    file_into::FILE_INTO,
    file_into::KEEP,
    flags::ADD,
    flags::REMOVE,
    flags::SET,
    include::GLOBAL,
    include::INCLUDE,
    include::RETURN,
    notify::NOTIFY,
    parts::BREAK,
    parts::EXTRACT_TEXT,
    parts::FOR_EVERY_PART,
    redirect::REDIRECT,
    reject::EXTENDED_REJECT,
    reject::REJECT,
    rewrite::ENCLOSE,
    rewrite::REPLACE,
    set::SET,
    vacation::VACATION,
];

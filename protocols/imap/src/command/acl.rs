//! GETACL, SETACL, DELETEACL, LISTRIGHTS and MYRIGHTS (RFC 4314). The store knows who has which rights and checks them.

use super::step::{Finish, Step, call};
use crate::core::Core;
use crate::encode;
use crate::rights::letters;
use crate::store::{AclAction, Reply, Request, Rights, StoreError};

pub(super) fn start(mailbox: String, action: AclAction) -> Step {
    let request = Request::Acl { mailbox: mailbox.clone(), action: action.clone() };
    call(request, move |core, reply| {
        let done = match (&action, reply) {
            (AclAction::Mine, Ok(Reply::Rights(rights))) => {
                write_own(core, &mailbox, rights);
                "MYRIGHTS completed"
            }
            (AclAction::Get, Ok(Reply::Acl(entries))) => {
                write_list(core, &mailbox, &entries);
                "GETACL completed"
            }
            (AclAction::Required(identifier), Ok(Reply::Rights(required))) => {
                write_possible(core, &mailbox, identifier, required);
                "LISTRIGHTS completed"
            }
            (AclAction::Set { .. }, Ok(Reply::Done)) => "Access control list changed",
            (_, Ok(_)) => return Finish::internal().into(),
            (_, Err(StoreError::Cannot)) => {
                return Finish::no("[CANNOT]", "No such user, or these rights cannot be changed").into();
            }
            (_, Err(error)) => return Finish::refused(error).into(),
        };
        Finish::ok(done).into()
    })
}

fn begin(core: &mut Core, response: &str, mailbox: &str) {
    let utf8 = core.utf8();
    core.write("* ");
    core.write(response);
    core.write(" ");
    encode::mailbox(&mut core.out, mailbox, utf8);
}

fn string(core: &mut Core, text: &str) {
    let utf8 = core.utf8();
    core.write(" ");
    protocols_base::mime::string(text.as_bytes(), utf8, &mut core.out);
}

/// ```text
/// myrights-data = "MYRIGHTS" SP mailbox SP rights
/// ```
pub(super) fn write_own(core: &mut Core, mailbox: &str, rights: Rights) {
    begin(core, "MYRIGHTS", mailbox);
    string(core, &letters(rights));
    core.write("\r\n");
}

/// ```text
/// acl-data = "ACL" SP mailbox *(SP identifier SP rights)
/// ```
fn write_list(core: &mut Core, mailbox: &str, entries: &[(String, Rights)]) {
    begin(core, "ACL", mailbox);
    for (identifier, rights) in entries {
        string(core, identifier);
        string(core, &letters(*rights));
    }
    core.write("\r\n");
}

/// ```text
/// listrights-data = "LISTRIGHTS" SP mailbox SP identifier SP rights *(SP rights)
/// ```
/// Behind the rights that the identifier has in any case: all others, each by itself.
fn write_possible(core: &mut Core, mailbox: &str, identifier: &str, required: Rights) {
    begin(core, "LISTRIGHTS", mailbox);
    string(core, identifier);
    string(core, &letters(required));
    for letter in letters(!required).chars() {
        core.write(&format!(" {letter}"));
    }
    core.write("\r\n");
}

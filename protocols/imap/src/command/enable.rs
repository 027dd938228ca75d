//! ENABLE (RFC 5161).

use super::step::{Finish, News, Step};
use crate::core::Core;

pub(super) fn start(core: &mut Core, names: &[String]) -> Step {
    let mut enabled = String::from("ENABLED");
    let mut condstore = false;
    for name in names {
        let features = &mut core.features;
        let known = match name.as_str() {
            "CONDSTORE" => {
                condstore = true;
                true
            }
            "QRESYNC" => {
                // RFC 7162 section 3.2.3: QRESYNC brings CONDSTORE.
                condstore = true;
                features.qresync = true;
                true
            }
            "IMAP4REV2" => {
                features.rev2 = true;
                true
            }
            "UTF8=ACCEPT" => {
                features.utf8 = true;
                true
            }
            "UIDONLY" => {
                features.uid_only = true;
                true
            }
            _ => false,
        };
        if known {
            enabled.push(' ');
            enabled.push_str(if name == "IMAP4REV2" { "IMAP4rev2" } else { name });
        }
    }
    core.line(&enabled);
    if condstore {
        core.enable_condstore();
    }
    Finish::ok("ENABLE completed").news(News::Hold).into()
}

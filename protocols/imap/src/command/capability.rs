//! CAPABILITY (RFC 9051 section 6.1.1), and the same list as a response code after login.

use super::step::{Finish, Step};
use crate::core::Core;
use crate::limits::imap::MESSAGES_ADVISED_MAX;
use protocols_base::sasl::Mechanism;

/// What every client may use before it has logged in.
const BEFORE_LOGIN: &str = "IMAP4rev1 IMAP4rev2 LITERAL+ SASL-IR ID ENABLE IDLE LANGUAGE";

/// What a client may use once it has.
const AFTER_LOGIN: &str = "IMAP4rev1 IMAP4rev2 LITERAL+ SASL-IR ID ENABLE IDLE NAMESPACE UNSELECT UIDPLUS MULTIAPPEND \
    CHILDREN SPECIAL-USE CREATE-SPECIAL-USE LIST-EXTENDED LIST-STATUS STATUS=SIZE BINARY CONDSTORE QRESYNC ESEARCH \
    SEARCHRES SEARCH=FUZZY WITHIN MOVE UTF8=ACCEPT OBJECTID PREVIEW SAVEDATE SORT \
    SORT=DISPLAY ESORT THREAD=REFERENCES THREAD=REFS THREAD=ORDEREDSUBJECT PARTIAL STATUS=DELETED INPROGRESS \
    REPLACE CATENATE URL-PARTIAL LANGUAGE I18NLEVEL=1 UIDONLY UIDBATCHES UNAUTHENTICATE \
    CONTEXT=SEARCH CONTEXT=SORT MULTISEARCH NOTIFY \
    QUOTA QUOTASET QUOTA=RES-STORAGE QUOTA=RES-MESSAGE QUOTA=RES-MAILBOX METADATA LIST-METADATA FILTERS URLAUTH \
    ACL RIGHTS=kxte LIST-MYRIGHTS";

pub(super) fn start(core: &mut Core) -> Step {
    let line = format!("CAPABILITY {}", capabilities(core));
    core.line(&line);
    Finish::ok("CAPABILITY completed").into()
}

/// The capabilities in the session's present state.
pub(crate) fn capabilities(core: &Core) -> String {
    if core.authenticated {
        let compress = core.config.compress && !core.compressed;
        let jmap = if core.config.jmap_session.is_some() { " JMAPACCESS" } else { "" };
        let compress = if compress { " COMPRESS=DEFLATE" } else { "" };
        // RFC 7889 section 2: the same limit for all mailboxes.
        let append_bytes_max = core.config.append_bytes_max;
        return format!(
            "{AFTER_LOGIN} MESSAGELIMIT={MESSAGES_ADVISED_MAX} APPENDLIMIT={append_bytes_max}{jmap}{compress}"
        );
    }
    let mut list = BEFORE_LOGIN.to_owned();
    if core.config.starttls && !core.tls {
        list.push_str(" STARTTLS");
    }
    let scram = if core.config.scram { " AUTH=SCRAM-SHA-256" } else { "" };
    if core.config.scram && core.config.channel_binding.is_some() {
        list.push_str(" AUTH=SCRAM-SHA-256-PLUS");
    }
    if readable_passwords_allowed(core) {
        list.extend([" AUTH=PLAIN AUTH=LOGIN", scram, " AUTH=OAUTHBEARER AUTH=XOAUTH2"]);
    } else {
        // RFC 9051 section 6.2.3.
        list.extend([scram, " LOGINDISABLED"]);
    }
    list.extend(sha1_mechanisms(core).flat_map(|mechanism| [" AUTH=", mechanism.name()]));
    if core.tls {
        list.push_str(" CLIENTID");
    }
    list
}

/// The mechanisms by SHA-1 that are offered.
pub(super) fn sha1_mechanisms(core: &Core) -> impl Iterator<Item = Mechanism> {
    Mechanism::by_sha1(core.config.channel_binding).filter(|_| core.config.scram && core.config.scram_sha1)
}

/// Whether LOGIN, PLAIN and the like are allowed (RFC 9051 section 11.1).
pub(crate) fn readable_passwords_allowed(core: &Core) -> bool {
    core.tls || core.config.insecure_login
}

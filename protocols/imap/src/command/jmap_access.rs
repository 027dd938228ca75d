//! GETJMAPACCESS (RFC 9698 section 4): where the same mail is available by JMAP, with the same ids and passwords.

use super::step::{Finish, Step};
use crate::core::Core;

pub(super) fn start(core: &mut Core) -> Step {
    let Some(url) = &core.config.jmap_session else { return Finish::bad("JMAP is not available").into() };
    let line = format!("JMAPACCESS \"{url}\"");
    core.line(&line);
    Finish::ok("GETJMAPACCESS completed").into()
}

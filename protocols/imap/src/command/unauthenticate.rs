//! UNAUTHENTICATE (RFC 8437): back to the state before login. Everything but TLS is reset.

use super::step::{Finish, News, Step, call};
use crate::store::Request;

pub(super) fn start() -> Step {
    // RFC 8437 section 3: there is no NO.
    call(Request::CloseAccount, |core, _| {
        let was_compressed = core.compressed;
        core.reset();
        let finish = Finish::ok("UNAUTHENTICATE completed").news(News::Hold);
        if was_compressed { Step::Decompress(finish) } else { finish.into() }
    })
}

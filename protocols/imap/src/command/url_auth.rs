//! GENURLAUTH, URLFETCH and RESETKEY (RFC 4467): URLs by which others read a part of a message.

use super::step::{Finish, Running, Step, call_done};
use crate::core::Core;
use crate::parser::url_auth::{INTERNAL, authorized_url};
use crate::store::{Reply, Request, StoreError};
use protocols_base::mime;

pub(super) fn reset(mailbox: Option<String>) -> Step {
    let done = match &mailbox {
        Some(_) => Finish::ok("RESETKEY completed").with_code(format!("[URLMECH {INTERNAL}]")),
        None => Finish::ok("All keys removed"),
    };
    call_done(Request::ResetUrlKeys { mailbox }, done, Finish::refused)
}

/// RFC 4467 section 7: a wrong URL fails the command.
pub(super) fn generate(core: &mut Core, urls: Vec<(String, String)>) -> Step {
    let mut wanted = Vec::new();
    for (url, mechanism) in urls {
        if !mechanism.eq_ignore_ascii_case(INTERNAL) {
            return Finish::bad("Only the INTERNAL mechanism is supported").into();
        }
        match authorized_url(&url).filter(|url| url.token.is_none()) {
            Some(url) => wanted.push(url),
            None => return Finish::bad("The URL must include a user, a message and an access identifier").into(),
        }
    }
    wanted.reverse();
    Box::new(Generating {
        left: wanted.into_iter().map(Box::new).map(Request::AuthorizeUrl).collect(),
        done: Vec::new(),
    })
    .next(core)
}

pub(super) fn fetch(core: &mut Core, mut urls: Vec<String>) -> Step {
    urls.reverse();
    Box::new(Fetching { left: urls }).next(core)
}

struct Generating {
    /// The next one last.
    left: Vec<Request>,
    done: Vec<String>,
}

impl Generating {
    fn next(mut self: Box<Self>, core: &mut Core) -> Step {
        if let Some(request) = self.left.pop() {
            return Step::Call(request, self);
        }
        core.write("* GENURLAUTH");
        for url in &self.done {
            core.write(" ");
            mime::string(url.as_bytes(), false, &mut core.out);
        }
        core.write("\r\n");
        Finish::ok("GENURLAUTH completed").into()
    }
}

impl Running for Generating {
    fn reply(mut self: Box<Self>, core: &mut Core, reply: Result<Reply, StoreError>) -> Step {
        match reply {
            Ok(Reply::UrlAuthorized(url)) => {
                self.done.push(url);
                self.next(core)
            }
            Ok(_) => Finish::internal().into(),
            Err(StoreError::NonExistent | StoreError::NotPermitted) => {
                Finish::bad("The URL must refer to one of your mailboxes").into()
            }
            Err(error) => Finish::refused(error).into(),
        }
    }
}

struct Fetching {
    /// The next one last.
    left: Vec<String>,
}

impl Fetching {
    fn next(mut self: Box<Self>, core: &mut Core) -> Step {
        while let Some(url) = self.left.last() {
            if let Some(url) = authorized_url(url).filter(|url| url.token.is_some()) {
                return Step::Call(Request::FetchUrl(Box::new(url)), self);
            }
            self.write(core, None);
        }
        Finish::ok("URLFETCH completed").into()
    }

    /// `urlfetch-data = "*" SP "URLFETCH" 1*(SP url-full SP nstring)`
    fn write(&mut self, core: &mut Core, data: Option<&[u8]>) {
        let url = self.left.pop().unwrap_or_default();
        core.write("* URLFETCH ");
        mime::string(url.as_bytes(), false, &mut core.out);
        core.write(" ");
        mime::nstring(data, core.utf8(), &mut core.out);
        core.write("\r\n");
    }
}

impl Running for Fetching {
    fn reply(mut self: Box<Self>, core: &mut Core, reply: Result<Reply, StoreError>) -> Step {
        match reply {
            Ok(Reply::UrlData(data)) => {
                self.write(core, data.as_deref());
                if core.is_full() { Step::More(self) } else { self.next(core) }
            }
            Err(StoreError::Exceeded(limit)) => {
                core.line(&format!("NO [LIMIT] {limit}"));
                self.reply(core, Ok(Reply::UrlData(None)))
            }
            other => Finish::failed(other).into(),
        }
    }

    fn resume(self: Box<Self>, core: &mut Core) -> Step {
        self.next(core)
    }
}

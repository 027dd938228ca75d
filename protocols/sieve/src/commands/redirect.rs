//! `redirect` (RFC 5228 section 4.2), also to a list (RFC 6134 section 2.3), with wishes for reports (RFC 6009 section 6)
//! and a time (section 7).

use super::deliver_by::Limit;
use crate::compile::{Call, Effect, Entry, Template};
use crate::error::ScriptError;
use crate::extension::Extension;
use crate::new_mail::outbound_address;
use crate::outcome;
use crate::run::{Command, Halt, Next, Run};
use protocols_smtp::{Notify, Return};

pub(super) const REDIRECT: Entry<dyn Command> = Entry {
    name: "redirect",
    needs: None,
    compile: |call| {
        let is_copy = call.flag("copy", Some(Extension::Copy))?;
        let to_list = call.flag("list", Some(Extension::ExternalLists))?;
        let notify = wish(call, "notify", Notify::parse, "\"NEVER\" or some of \"SUCCESS,FAILURE,DELAY\"")?;
        let ret = wish(call, "ret", Return::parse, "\"FULL\" or \"HDRS\"")?;
        let limit = Limit::of(call)?;
        let at = call.next_position();
        let address = call.text(if to_list { "the name of a list" } else { "a mail address" })?;
        if to_list {
            call.compiler.check_list(at, &address);
            call.compiler.reach.has_computed = true;
        } else {
            let constant = address.as_constant().map(outbound_address).transpose();
            let constant = constant.map_err(|error| ScriptError::new(at, error))?;
            call.compiler.reach.has_computed |= constant.is_none();
            call.compiler.reach.addresses.extend(constant.clone());
            call.compiler.add_effect(call.at, Effect::Redirect(constant));
        }
        call.compiler.may_store_nothing = true;
        call.compiler.reach.has_redirect = true;
        Ok(Box::new(Redirect { is_copy, to_list, notify, ret, limit, address }))
    },
};

/// A tag of `redirect-dsn` with its value.
fn wish<T>(
    call: &mut Call<'_>,
    tag: &str,
    parse: fn(&str) -> Option<T>,
    expected: &str,
) -> Result<Option<T>, ScriptError> {
    let Some(text) = call.tagged_constant(tag, Some(Extension::RedirectReports))? else { return Ok(None) };
    let wrong = || ScriptError::new(call.at, format!(":{tag} must be followed by {expected}"));
    parse(&text).map(Some).ok_or_else(wrong)
}

#[derive(Debug)]
struct Redirect {
    is_copy: bool,
    /// Whether `address` names a list.
    to_list: bool,
    notify: Option<Notify>,
    ret: Option<Return>,
    limit: Option<Limit>,
    address: Template,
}

impl Command for Redirect {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let to = run.text(&self.address)?;
        let addresses = if self.to_list { run.list(&to)? } else { vec![to.into_owned()] };
        let deliver_by = self.limit.as_ref().map(|limit| limit.meant(run)).transpose()?;
        for address in &addresses {
            let address = outbound_address(address).map_err(Halt::error)?;
            let edited = run.mail.edited_to_send();
            let (notify, ret) = (self.notify, self.ret);
            run.redirect(outcome::Redirect { address, edited, notify, ret, deliver_by, origin: run.origin() })?;
        }
        if !self.is_copy {
            run.cancel_keep();
        }
        Ok(Next::Command)
    }
}

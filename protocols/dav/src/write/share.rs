//! POST of `CS:share`, with which Apple's clients change who shares a collection. It invites nobody:
//! a grant takes effect at once.

use super::Step;
use super::target::collection_of;
use crate::collection::Rights;
use crate::context::Context;
use crate::error::Error;
use crate::record::Sharing;
use crate::request::Request;
use crate::response::Head;
use crate::sharing;
use crate::store::Store;
use model::mailbox::sharing::Grantee;

pub fn post(store: &dyn Store, context: &Context, request: &Request) -> Result<Step, Error> {
    let collection = collection_of(store, context, &request.path)?.ok_or_else(Error::not_found)?;
    let change = |acl: &mut Sharing| {
        for (address, rights) in sharing::instructions(&request.body)? {
            let grantee = context.grantees.get(&address);
            let is_named = |other: &Grantee| grantee.is_some_and(|grantee| grantee.shown() == other.shown());
            let Some(rights) = rights else {
                // The address may have been given up or renamed since.
                acl.grants.retain(|grant| !is_named(&grant.grantee) && !grant.label.eq_ignore_ascii_case(&address));
                continue;
            };
            let grantee = grantee.ok_or_else(|| Error::Status(403, format!("You cannot share with {address}.")))?;
            // These clients show the right to share as `read-write`, and send it back as that.
            let shares = acl.grants.iter().any(|grant| is_named(&grant.grantee) && grant.rights == Rights::Share);
            if !(shares && rights == Rights::Write) {
                sharing::grant(store, acl, grantee, &address, rights)?;
            }
        }
        Ok(())
    };
    Ok(Step::done(sharing::update(store, &collection, Rights::Share, change)?, Head::new(200)))
}

//! Decides whose account a request reaches, and gathers its context from the directory.

use super::DavBackend;
use bytes::Bytes;
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_flow::dav::{self, account_at, colleagues, in_directory, is_colleague, person, refusal};
use model::directory::row::AccountRow;
use model::{AccountId, UnixMillis};
use protocols_dav::read::principal_terms;
pub(crate) use protocols_dav::sharing::access;
use protocols_dav::{
    Context, Depth, Error, Headers, Method, Path, Person, Request, Segment, Service, Store, User, collection, sharing,
};
use std::collections::{BTreeMap, BTreeSet};

impl DavBackend {
    /// The account that has the request's target, and the context. Rights are read anew for each request (I18).
    pub(super) async fn gather(&self, user: &Account, request: &Request) -> Result<(Account, Context), Error> {
        let lists_shares = matches!(request.path, Path::Home(..)) && request.method.is_read();
        let is_guest = request.path.owner().is_some_and(|owner| owner != user.id);
        // The barrier also brings tenants, hints and new accounts into this node's copy of the directory.
        let groups = match lists_shares || is_guest {
            true => self.mailboxes.groups_of(user.id).await.map_err(refusal)?,
            false => BTreeSet::new(),
        };
        let may_share = request.method == Method::Post && matches!(request.path, Path::Collection(..));
        if may_share && !self.outbox.directory.catch_up().await {
            return Err(Error::Unavailable);
        }
        let (own, asked, now) = (user.clone(), request.clone(), self.now());
        let look = move |directory: &Directory| from_directory(directory, &own, &asked, now);
        let (owner, mut context) = in_directory(&self.outbox.directory, look).await?;
        if is_guest && !self.mailboxes.may_share(owner.id, user.id)? {
            return Err(Error::not_found());
        }
        context.access = self.mailboxes.grantees_at(owner.id, user.id, &access(user.id, &groups))?;
        if let Path::Home(service, _) = request.path
            && lists_shares
        {
            context.shares = self.shares(user, &groups, &context, service).await?;
        }
        Ok((owner, context))
    }

    /// As [`Self::gather`], for a JMAP call about the calendars of `owner`. The user may have no right on any of them.
    pub(crate) async fn open(&self, user: &Account, owner: AccountId) -> Result<(Account, Context), Error> {
        let segment = Segment::Shared { owner, id: String::new() };
        let path = Path::Collection(Service::Calendars, User::Id(user.id), segment);
        let request = Request { method: Method::Get, path, headers: Headers::default(), body: Bytes::new() };
        self.gather(user, &request).await
    }

    /// Where the user's home has the calendar of `owner` with this id.
    pub(super) async fn segment(&self, user: &Account, owner: AccountId, id: String) -> Result<Segment, Error> {
        if owner != user.id {
            return Ok(Segment::Shared { owner, id });
        }
        let find = move |store: &dyn Store| {
            let found = collection::own(store, Service::Calendars)?.into_iter().find(|calendar| calendar.id == id);
            found.map(|calendar| calendar.segment).ok_or_else(Error::not_found)
        };
        dav::look(&self.mailboxes, user, find).await
    }

    pub(super) fn now(&self) -> UnixMillis {
        self.mailboxes.proposer.clock.now()
    }
}

/// A context without rights and without other people.
pub(super) fn bare(now: UnixMillis, user: Person, owner: Person) -> Context {
    Context {
        now,
        user,
        owner,
        access: Vec::new(),
        shares: Vec::new(),
        others: Vec::new(),
        undeliverable: BTreeSet::new(),
        grantees: BTreeMap::new(),
    }
}

fn from_directory(
    directory: &Directory,
    user: &Account,
    request: &Request,
    now: UnixMillis,
) -> Result<(Account, Context), Error> {
    let others = others(directory, user, request)?;
    let own = person(directory, user)?;
    // As with mailboxes, what a disabled account has shared stays shared.
    let (owner, shown) = match request.path.owner().filter(|owner| *owner != user.id) {
        Some(id) => {
            let owner = Account::of(id, directory.account_by_id(id)?.ok_or_else(Error::not_found)?);
            let shown = person(directory, &owner)?;
            (owner, shown)
        }
        None => (user.clone(), own.clone()),
    };
    let mut context = Context { others, ..bare(now, own, shown) };
    for address in sharing::named(request) {
        context.grantees.extend(dav::grantee(directory, owner.id, &address)?.map(|grantee| (address, grantee)));
    }
    Ok((owner, context))
}

/// The principals that the response may show. Other paths of another user are refused, even of an unknown one.
fn others(directory: &Directory, user: &Account, request: &Request) -> Result<Vec<Person>, Error> {
    if let Some(named) = request.headers.destination.as_ref().and_then(Path::user)
        && !is_user(directory, user, named)?
    {
        return Err(Error::forbidden());
    }
    if let Some(named) = request.path.user()
        && !is_user(directory, user, named)?
    {
        if !matches!(request.path, Path::Principal(_)) || !request.method.is_read() {
            return Err(Error::forbidden());
        }
        let (id, row) = find(directory, named)?.filter(|(_, row)| row.enabled).ok_or_else(Error::not_found)?;
        if !directory.with_rows(|rows| is_colleague(rows, &row.address, &user.address))? {
            return Err(Error::not_found());
        }
        return Ok(vec![person(directory, &Account::of(id, row))?]);
    }
    let terms = match request.path {
        Path::Collection(..) | Path::Resource(..) => return Ok(Vec::new()),
        _ => principal_terms(request),
    };
    let lists_all = match (&request.path, request.method) {
        (Path::Principals, Method::Propfind) => request.headers.depth != Some(Depth::Zero),
        (Path::Principals | Path::Root, Method::Report) => true,
        _ => false,
    };
    if lists_all || !terms.is_empty() { colleagues(directory, user, &terms) } else { Ok(Vec::new()) }
}

fn is_user(directory: &Directory, user: &Account, named: &User) -> Result<bool, Error> {
    Ok(match named {
        User::Id(id) => *id == user.id,
        User::Address(_) => find(directory, named)?.is_some_and(|(id, _)| id == user.id),
    })
}

fn find(directory: &Directory, named: &User) -> Result<Option<(AccountId, AccountRow)>, Error> {
    Ok(match named {
        User::Id(id) => directory.account_by_id(*id)?.map(|row| (*id, row)),
        User::Address(address) => account_at(directory, address)?,
    })
}

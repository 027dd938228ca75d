//! A client that keeps copies of collections by `sync-collection` (RFC 6578), a few changes at a time. In the end each
//! copy equals the listing. Only after a rollback, which a salvage may follow, may a token be refused.

use super::resources::{BOOK, CALENDAR, OTHER_CALENDAR, OWNER, pause};
use crate::book::Replica;
use crate::sessions::dav_client::Call;
use crate::world::World;
use protocols_dav::{Element, Name};
use std::collections::BTreeMap;
use std::sync::Arc;

const ETAG: &str = "<prop><getetag/></prop>";

pub async fn run(world: Arc<World>, steps: u64) {
    let mut random = world.random.lock().fork();
    let mut replicas = [CALENDAR, OTHER_CALENDAR, BOOK].map(|collection| Replica { collection, ..Replica::default() });
    for _ in 0..steps {
        pause(&mut random).await;
        let (replica, limit) = (&mut replicas[random.below(3) as usize], random.range(1, 4));
        if sync(&world, replica, limit).await == Some(false) {
            world.happened("sync cut by its limit");
        }
    }
    world.book.lock().dav.replicas.extend(replicas);
}

/// One report. Whether no more changes are due; `None` when it has brought nothing.
pub async fn sync(world: &Arc<World>, replica: &mut Replica, limit: u64) -> Option<bool> {
    let body = format!(
        "<sync-collection xmlns='DAV:'><sync-token>{}</sync-token><sync-level>1</sync-level>\
         <limit><nresults>{limit}</nresults></limit>{ETAG}</sync-collection>",
        replica.token
    );
    let call = Call::new(OWNER, "REPORT", replica.collection).with_body(body);
    let answer = call.send(world, &[207, 403, 404]).await?;
    let has_rolled_back = world.book.lock().faults.contains_key("rollback");
    match answer.status {
        207 => {
            let report = Element::parse(answer.body.as_bytes()).expect("a report is XML");
            replica.token = report.child(&Name::dav("sync-token")).expect("a report has a token").text();
            return Some(!apply(&report, replica.collection, &mut replica.etags));
        }
        404 if replica.token.is_empty() => return Some(true),
        403 if has_rolled_back => world.happened("sync token refused"),
        status => world.violation(format!("dav: the token {} was answered with {status}", replica.token)),
    }
    *replica = Replica { collection: replica.collection, ..Replica::default() };
    None
}

pub async fn compare(world: &Arc<World>, replica: &mut Replica) -> Result<(), String> {
    let collection = replica.collection;
    while !sync(world, replica, 3).await.ok_or_else(|| format!("{collection} cannot be synced"))? {}
    let listed = list(world, collection).await?;
    if replica.etags == listed {
        return Ok(());
    }
    Err(format!("sync has led to {:?}, and PROPFIND lists {listed:?}", replica.etags))
}

/// The ETags of the members by href; none if the collection does not exist.
pub async fn list(world: &Arc<World>, collection: &str) -> Result<BTreeMap<String, String>, String> {
    let body = format!("<propfind xmlns='DAV:'>{ETAG}</propfind>");
    let call = Call::new(OWNER, "PROPFIND", collection).with("depth", "1").with_body(body);
    let answer = call.send(world, &[207, 404]).await.ok_or_else(|| format!("{collection} cannot be listed"))?;
    let mut etags = BTreeMap::new();
    if answer.status == 207 {
        apply(&Element::parse(answer.body.as_bytes()).expect("a listing is XML"), collection, &mut etags);
    }
    Ok(etags)
}

/// Enters the members of a multistatus, and returns whether a limit has cut it.
fn apply(multistatus: &Element, collection: &str, etags: &mut BTreeMap<String, String>) -> bool {
    let mut is_cut = false;
    for response in multistatus.all(Name::dav("response")) {
        let (href, status) = (text_at(response, &["href"]), text_at(response, &["status"]));
        if href == collection {
            is_cut |= status.contains(" 507 ");
        } else if status.contains(" 404 ") {
            etags.remove(&href);
        } else {
            etags.insert(href, text_at(response, &["propstat", "prop", "getetag"]));
        }
    }
    is_cut
}

/// Empty if there is no such element.
fn text_at(element: &Element, path: &[&'static str]) -> String {
    let found = path.iter().copied().try_fold(element, |parent, name| parent.child(&Name::dav(name)));
    found.map(Element::text).unwrap_or_default()
}

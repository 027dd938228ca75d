//! Counters in shared events and a card. An edit reads the resource and adds a line with a number of its own, by a
//! conditional PUT or by JMAP. No two PUTs win on one ETag, and a read has each acknowledged edit and no refused one.

use super::resources::{OWNER, any_padding, draw, event, numbers, padding, pause, put};
use crate::random::Random;
use crate::sessions::dav_client::{Call, PATIENCE};
use crate::sessions::jmap_client::JmapClient;
use crate::world::World;
use futures::future::join_all;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::Arc;

const EVENTS: [&str; 2] =
    ["/dav/calendars/w5010@example.org/calendar/a.ics", "/dav/calendars/w5010@example.org/calendar/b.ics"];
const CARD: &str = "/dav/addressbooks/w5010@example.org/contacts/ann.vcf";
const NEW_CARD: &str = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:ann\r\nFN:Ann\r\nN:;Ann;;;\r\nEND:VCARD\r\n";

pub async fn edit_events(world: Arc<World>, steps: u64) {
    let mut random = world.random.lock().fork();
    for _ in 0..steps {
        pause(&mut random).await;
        let path = EVENTS[usize::from(random.chance(50))];
        by_dav(&world, path, &mut random).await;
    }
}

/// By CardDAV and JMAP in turn.
pub async fn edit_card(world: Arc<World>, steps: u64) {
    let mut random = world.random.lock().fork();
    for step in 0..steps {
        pause(&mut random).await;
        if step.is_multiple_of(2) {
            by_dav(&world, CARD, &mut random).await;
        } else if by_jmap(&world).await.is_some() {
            world.happened("card edited by JMAP");
        }
    }
}

/// Reads each resource once more.
pub async fn compare(world: &Arc<World>) -> Result<(), String> {
    for path in [EVENTS[0], EVENTS[1], CARD] {
        read(world, path).await.ok_or_else(|| format!("{path} cannot be read"))?;
    }
    read_by_jmap(world).await.ok_or("JMAP cannot read the card")?;
    Ok(())
}

/// Up to three PUTs of one version race on any machines.
async fn by_dav(world: &Arc<World>, path: &'static str, random: &mut Random) {
    let Some((etag, text)) = read(world, path).await else { return };
    let (name, end) = if path == CARD { ("NOTE", "END:VCARD") } else { ("COMMENT", "END:VEVENT") };
    let (text, mut rivals) = (text.replace(&padding(), ""), Vec::new());
    for _ in 0..random.range(1, 4) {
        let number = draw(world);
        let edited = text.replace(end, &format!("{name}:edit-{number}-\r\n{}{end}", any_padding(random)));
        rivals.push(replace(world, path, etag.clone(), number, edited));
    }
    join_all(rivals).await;
}

async fn replace(world: &Arc<World>, path: &'static str, etag: Option<String>, number: u64, text: String) {
    let call = put(path, etag.as_deref(), text);
    let Some(answer) = call.send(world, &[201, 204, 412]).await else { return };
    if answer.status == 412 {
        world.book.lock().dav.edits.entry(path).or_default().refused.insert(number);
        return world.happened("conditional PUT refused");
    }
    acknowledge(world, path, number);
    world.happened("conditional PUT");
    let is_first = world.book.lock().dav.edits.entry(path).or_default().replaced.insert(etag.clone());
    if !is_first {
        world.violation(format!("dav: two PUTs of {path} have won on the ETag {etag:?}"));
    }
}

/// The ETag and the text; without an ETag, the text of the resource to create.
async fn read(world: &Arc<World>, path: &'static str) -> Option<(Option<String>, String)> {
    let (acknowledged, call) = (acknowledged(world, path), Call::new(OWNER, "GET", path));
    let answer = call.send(world, &[200, 404]).await?;
    let text = match answer.status {
        200 => answer.body,
        _ if path == CARD => NEW_CARD.to_owned(),
        _ => event(path, ""),
    };
    check(world, path, &acknowledged, &text);
    Some((answer.etag, text))
}

/// `None` when it is not known to be done.
async fn by_jmap(world: &Arc<World>) -> Option<()> {
    let card = read_by_jmap(world).await?;
    let (id, number) = (card["id"].as_str()?, draw(world));
    let update = json!({ "update": { id: { format!("notes/e{number}"): { "note": format!("edit-{number}-") } } } });
    let set = call(world, "ContactCard/set", update).await?;
    set["updated"].get(id).map(|_| acknowledge(world, CARD, number))
}

/// `Null` when there is no card.
async fn read_by_jmap(world: &Arc<World>) -> Option<Value> {
    let acknowledged = acknowledged(world, CARD);
    let got = call(world, "ContactCard/get", json!({ "ids": null })).await?;
    let card = got["list"][0].clone();
    check(world, CARD, &acknowledged, &card["notes"].to_string());
    Some(card)
}

async fn call(world: &Arc<World>, method: &str, arguments: Value) -> Option<Value> {
    let client = JmapClient { world: world.clone(), machine: world.any_machine(), account: OWNER };
    client.call(method, arguments, PATIENCE).await?.ok()
}

fn acknowledge(world: &World, path: &'static str, number: u64) {
    world.book.lock().dav.edits.entry(path).or_default().acknowledged.insert(number);
}

fn acknowledged(world: &World, path: &'static str) -> BTreeSet<u64> {
    world.book.lock().dav.edits.entry(path).or_default().acknowledged.clone()
}

/// `acknowledged` is from before the read of `text` began.
fn check(world: &World, path: &'static str, acknowledged: &BTreeSet<u64>, text: &str) {
    let found = numbers(text, "edit-");
    let unique = BTreeSet::from_iter(found.iter().copied());
    let refused = world.book.lock().dav.edits.entry(path).or_default().refused.clone();
    if unique.len() != found.len() || !unique.is_superset(acknowledged) || !unique.is_disjoint(&refused) {
        world.violation(format!("dav: {path} has {found:?}; acknowledged {acknowledged:?}, refused {refused:?}"));
    }
}

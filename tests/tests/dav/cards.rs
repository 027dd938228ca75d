//! Large cards, and the quota that cards and events share.

use super::{ANN, Site, assert_only_noted, card, create, event};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use clients::dav::{If, address_book, calendar};
use serde_json::json;

/// A card with a picture of this size.
pub fn with_photo(uid: &str, bytes: usize) -> String {
    let mut picture = vec![0; bytes];
    fastrand::Rng::with_seed(1).fill(&mut picture);
    picture[..4].copy_from_slice(b"\xff\xd8\xff\xe0");
    let lines = Vec::from_iter(picture.chunks(54).map(|chunk| BASE64_STANDARD.encode(chunk)));
    card(uid, "Zoe", &format!("PHOTO;ENCODING=b;TYPE=JPEG:\r\n {}\r\n", lines.join("\r\n ")))
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_picture_of_five_mebibytes_returns_unchanged_and_survives_an_edit_by_jmap() {
    let site = Site::start(&[]);
    let (mut ann, path, sent) = (site.dav(ANN), address_book(ANN) + "zoe.vcf", with_photo("zoe", 5 << 20));
    let stored = ann.put(&path, If::Absent, &sent).unwrap().expect(201).unwrap();
    let served = ann.get(&path).unwrap();
    assert!(served.body == sent.as_bytes() && served.etag() == stored.etag(), "{served:?}");

    site.add_note("Zoe", "Met in Lisbon");
    assert_only_noted(&sent, &ann.get(&path).unwrap().text(), "Met in Lisbon");
    ann.put(&path, If::Match(stored.etag().unwrap()), card("zoe", "Zoe", "")).unwrap().expect(412).unwrap();
}

#[test]
fn cards_and_events_count_towards_the_quota() {
    let site = Site::start(&[]);
    site.run(&["quota", "set", ANN, "1M"]);
    let (mut ann, photo) = (site.dav(ANN), with_photo("zoe", 500_000));
    let (card_path, event_path) = (address_book(ANN) + "zoe.vcf", calendar(ANN) + "long.ics");
    assert_eq!(create(&mut ann, &card_path, &photo), 201);
    let used = ann.propfind(&calendar(ANN), 0, &["d:quota-used-bytes"]).unwrap().multistatus().unwrap();
    assert_eq!(used.entries[0].text("quota-used-bytes"), Some(photo.len().to_string().as_str()));

    let long = event("long", &format!("DESCRIPTION:{}\r\n", "x".repeat(500_000)));
    let refused = ann.put(&event_path, If::Absent, &long).unwrap();
    assert!(refused.status == 507 && refused.text().contains("quota-not-exceeded"), "{refused:?}");
    ann.get(&event_path).unwrap().expect(404).unwrap();
    ann.delete(&card_path, If::Always).unwrap().expect(204).unwrap();
    assert_eq!(create(&mut ann, &event_path, &long), 201);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_contact_made_by_jmap_counts_for_no_quota() {
    let site = Site::start(&[]);
    site.run(&["quota", "set", ANN, "1k"]);
    let zoe = json!({ "addressBookIds": { "contacts": true }, "notes": { "n": { "note": "x".repeat(5_000) } } });
    let set = site.jmap("ContactCard/set", json!({ "create": { "zoe": zoe } }));
    assert!(set["created"]["zoe"].is_object(), "{set}");
    let mut ann = site.dav(ANN);
    ann.get(&address_book(ANN)).unwrap().expect(200).unwrap();
    assert_eq!(create(&mut ann, &(calendar(ANN) + "a.ics"), &event("a", "")), 201);
}

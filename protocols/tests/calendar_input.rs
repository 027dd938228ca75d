//! What must hold for any bytes as calendar data or as a DAV request. Four fuzz targets share this file.

use bytes::Bytes;
use protocols_dav::{Element, Path, Request};
use protocols_ical::content::{Component, as_text};
use protocols_ical::file::{self, Joiner};
use protocols_ical::object::Object;
use protocols_ical::recurrence::{self, Budget};
use protocols_ical::time::Range;
use protocols_ical::view;
use protocols_ical::zone::Zones;

pub fn object(bytes: &[u8]) {
    let Ok(component) = Component::parse(bytes) else { return };
    assert_eq!(Component::parse(&component.write()).as_ref(), Ok(&component));
    assert_eq!(Component::parse(as_text(bytes).as_bytes()).as_ref(), Ok(&component));
    // An edit writes the line anew.
    let mut edited = component.clone();
    edited.properties.iter_mut().for_each(|property| property.add_parameter("X-EDITED", "a:\"b\""));
    assert_eq!(Component::parse(&edited.write()), Ok(edited));
    let Ok(object) = Object::new(component) else { return };
    assert_eq!(Object::parse(&view::busy_only(&object).write()).unwrap().uid, object.uid);
    assert!(!view::differs_beyond_alarms(&object, &view::with_alarms(&object, &view::alarms(&object))));
}

pub fn series(bytes: &[u8]) {
    let Ok(object) = Object::parse(bytes) else { return };
    let zones = Zones::of(&object.calendar);
    let (_, bounds) = (recurrence::check(&object), recurrence::bounds(&object));
    for range in [Range::ALL, Range { start: 1_800_000_000, end: 1_803_000_000 }] {
        if let Ok(found) = recurrence::occurrences(&object, &zones, range, &mut Budget::new(10_000)) {
            assert!(found.is_sorted_by_key(|occurrence| occurrence.start));
            assert!(found.iter().all(|occurrence| bounds.start <= occurrence.start && occurrence.end <= bounds.end));
        }
    }
}

pub fn whole_file(bytes: &[u8]) {
    let contents = file::read(bytes);
    let (mut joiner, mut export) = (Joiner::default(), contents.header.write());
    for object in contents.flatten() {
        assert_eq!(Object::parse(&object.write()).as_ref(), Ok(&object));
        export.extend(joiner.add(&object));
    }
    export.extend(Joiner::tail());
    assert!(Component::parse(&export).is_ok());
}

/// A line with method and path, header fields, an empty line, and the body.
pub fn request(bytes: &[u8]) {
    let (head, body) = bytes.split_at(bytes.windows(2).position(|two| two == b"\n\n").map_or(0, |at| at + 2));
    if let Ok(element) = Element::parse(body) {
        assert_eq!(Element::parse(&element.document()).unwrap().name, element.name);
    }
    let head = String::from_utf8_lossy(head);
    let mut lines = head.lines();
    let Some((method, path)) = lines.next().and_then(|line| line.split_once(' ')) else { return };
    let fields = lines.filter_map(|line| line.split_once(": "));
    let fields: Vec<_> = fields.map(|(name, value)| (name.to_ascii_lowercase(), value.to_owned())).collect();
    if let Ok(request) = Request::parse(method, path, &fields, Bytes::copy_from_slice(body)) {
        assert!(Path::parse(&request.path.href()).is_some());
    }
}

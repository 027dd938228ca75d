//! Questions about a message beside the stored event, by meaning and not by spelling.

use super::history::Version;
use super::series::{Change, Series, version};
use crate::object::Object;
use crate::time::Time;

/// The greatest version of any instance.
pub fn latest(object: &Object) -> Version {
    object.instances().map(version).max().unwrap_or_default()
}

/// The original start of the occurrence, if `message` is about just one.
pub fn sole_occurrence(message: &Object, stored: &Object) -> Option<i64> {
    let keys = Vec::from_iter(Series::about(message, &Series::of(stored)).instances.into_keys());
    keys.first().copied().filter(|_| keys.len() == 1)?
}

/// The RECURRENCE-ID by which `stored` has the occurrence with this original start.
pub fn occurrence_at(stored: &Object, instant: i64) -> Option<Time> {
    let series = Series::of(stored);
    let own = series.instances.get(&Some(instant)).map(|exception| exception.component.clone());
    Time::of(own.or_else(|| series.derive(Some(instant)))?.property("RECURRENCE-ID")?)
}

/// Whether `stored` has each instance of `message`, with its times, rules and texts.
pub fn has_content_of(stored: &Object, message: &Object) -> bool {
    let old = Series::of(stored);
    let new = Series::beside(message, Some(&old));
    let has_text = |key| old.covering(key).zip(new.instances.get(&key)).is_some_and(|(a, b)| a.content == b.content);
    new.changes(&old).into_iter().all(|(key, change)| change < Change::Extended && has_text(key))
}

/// Whether every attendee has the same answers in both versions of an event.
pub fn has_answers_of(stored: &Object, answered: &Object) -> bool {
    let (old, new) = (Series::of(stored), Series::of(answered));
    new.instances.values().all(|instance| {
        let is_same =
            |address: &String| old.covering(instance.key).and_then(|it| it.answer(address)) == instance.answer(address);
        instance.attendees.keys().all(is_same)
    })
}

//! The order in which a trace is shown. A message is accepted only when it is stored, so that event is recorded after
//! those of its storing. A person expects it before them.

use mail_core::trace::TraceEvent;
use serde_json::{Map, Value};
use std::collections::HashMap;

type Event = (String, Map<String, Value>);

/// By time. An acceptance takes the place and the time of the first step of its message's delivery.
pub fn sort(events: &mut Vec<Event>) {
    events.sort_by_key(|(_, event)| event.get("at").and_then(Value::as_u64));

    let mut deliveries: HashMap<String, (usize, Value)> = HashMap::new();
    let mut placed = Vec::new();
    for (mut place, (node, mut event)) in events.drain(..).enumerate() {
        let text = |name| event.get(name).and_then(Value::as_str).unwrap_or_default();
        // The parts of a message in the queue differ in the last digit of their ids.
        let message = text("id").get(..31).unwrap_or_default().to_owned();
        let kind = TraceEvent::parse(text("message"));
        let is_acceptance = kind.is_some_and(TraceEvent::is_acceptance);

        if is_acceptance && let Some((first, at)) = deliveries.remove(&message) {
            place = first;
            event.insert("at".to_owned(), at);
        } else if !is_acceptance && !kind.is_some_and(TraceEvent::precedes_acceptance) {
            deliveries.entry(message).or_insert((place, event.get("at").cloned().unwrap_or_default()));
        }
        placed.push(((place, !is_acceptance), (node, event)));
    }
    placed.sort_by_key(|(place, _)| *place);
    events.extend(placed.into_iter().map(|(_, event)| event));
}

#[cfg(test)]
mod tests {
    use super::*;
    use TraceEvent::*;
    use serde_json::json;

    #[test]
    fn a_message_is_accepted_after_its_checks_and_before_its_delivery() {
        let event = |(id, kind, at): (u8, TraceEvent, u64)| {
            let fields = json!({ "id": format!("{id:0<32}"), "message": kind.to_string(), "at": at });
            (String::new(), fields.as_object().unwrap().clone())
        };
        let recorded = [(1, Filed, 4), (1, SenderChecked, 1), (2, Accepted, 2), (1, Judged, 3), (1, Accepted, 5)];
        let shown = [(1, SenderChecked, 1), (2, Accepted, 2), (1, Accepted, 3), (1, Judged, 3), (1, Filed, 4)];
        let mut events = recorded.map(event).to_vec();
        sort(&mut events);
        assert_eq!(events, shown.map(event));
    }
}

//! CalendarEvent/query. Filters see what the user gets, so a guest's search cannot probe a private event.

use super::event::{self, Event};
use super::{Access, Members};
use crate::arguments::read;
use crate::calendar_call::Subject;
use crate::error::MethodError;
use crate::jscalendar;
use crate::limits::calendars::{OCCURRENCES_PER_SERIES_MAX, QUERIED_EVENTS_MAX};
use crate::limits::jmap::RESULTS_MAX;
use crate::standard::Query;
use model::mailbox::dav::{self, Span};
use model::mailbox::journal::Kind;
use protocols_dav::Collection;
use protocols_dav::limits::dav::{MATCH_TEXT_BYTES_MAX, STEPS_PER_REQUEST_MAX};
use protocols_dav::resource::uid_key;
use protocols_ical::content::Component;
use protocols_ical::recurrence::{self, Budget};
use protocols_ical::time::{Form, Range, Time};
use protocols_ical::zone::Zones;
use serde::Deserialize;
use serde_json::{Value, json};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Arguments {
    #[serde(default)]
    expand_recurrences: bool,
    #[serde(default)]
    time_zone: Option<String>,
    #[serde(flatten)]
    query: Query,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
struct Filter {
    in_calendars: Option<Vec<String>>,
    after: Option<String>,
    before: Option<String>,
    text: Option<String>,
    uid: Option<String>,
}

struct Search {
    filter: Filter,
    range: Range,
    expands: bool,
    floating: Component,
}

/// A start in UTC seconds, an id, and whether that stands for all occurrences.
type Hit = (i64, String, bool);

pub fn query(access: &Access<'_>, arguments: Members) -> Result<Value, MethodError> {
    let is_bounded = arguments.get("limit").and_then(Value::as_u64).is_none_or(|limit| limit > RESULTS_MAX as u64);
    let Arguments { expand_recurrences, time_zone, query } = read(arguments)?;
    let is_ascending = match query.sort.as_deref().unwrap_or_default() {
        [] => true,
        [only] if only.property == "start" => only.is_ascending,
        _ => return Err(MethodError::new("unsupportedSort", "events are sorted only by start")),
    };
    let search = Search::new(query.filter.as_ref(), expand_recurrences, time_zone.as_deref())?;
    let mut calendars = access.calendars()?;
    calendars.retain(|calendar| search.filter.in_calendars.as_ref().is_none_or(|ids| ids.contains(&calendar.id)));
    let mut hits = search.run(access, &calendars)?;
    hits.sort_unstable();
    if !is_ascending {
        hits.reverse();
    }
    let ids = Vec::from_iter(hits.iter().map(|hit| hit.1.as_str()));
    let mut response = query.response(&access.state(Subject::Events)?, false, &ids)?;
    if expand_recurrences {
        response["notExpanded"] = hits.iter().filter(|hit| hit.2).map(|hit| hit.1.as_str()).collect();
    }
    if is_bounded {
        response["limit"] = json!(RESULTS_MAX);
    }
    Ok(response)
}

impl Search {
    fn new(filter: Option<&Value>, expands: bool, time_zone: Option<&str>) -> Result<Search, MethodError> {
        let unsupported = |text: String| MethodError::new("unsupportedFilter", text);
        let filter = filter.map(Filter::deserialize).transpose().map_err(|error| unsupported(error.to_string()))?;
        let filter = filter.unwrap_or_default();
        if filter.text.as_ref().is_some_and(|text| text.len() > MATCH_TEXT_BYTES_MAX) {
            return Err(unsupported(format!("a text is limited to {MATCH_TEXT_BYTES_MAX} bytes")));
        }
        let floating = event::floating_zone(time_zone)?;
        let zones = Zones::default().with_floating(Some(&floating));
        let start = filter.after.as_deref().map(|text| instant(text, &zones)).transpose()?;
        let end = filter.before.as_deref().map(|text| instant(text, &zones)).transpose()?;
        if expands && (start.is_none() || end.is_none()) {
            return Err(MethodError::invalid_arguments("expandRecurrences needs after and before"));
        }
        let range = Range { start: start.unwrap_or(i64::MIN), end: end.unwrap_or(i64::MAX) };
        if range.end < range.start {
            return Err(MethodError::invalid_arguments("after must not be later than before"));
        }
        Ok(Search { filter, range, expands, floating })
    }

    fn run(&self, access: &Access<'_>, calendars: &[Collection]) -> Result<Vec<Hit>, MethodError> {
        let (mut hits, mut steps) = (Vec::new(), 0);
        for calendar in calendars {
            for id in self.candidates(access, calendar)? {
                let Some(event) = Event::load(access, calendars, &id)? else { continue };
                let mut budget = Budget::default();
                let allowed = budget.left();
                hits.extend(self.hits(&event, &mut budget));
                steps += allowed - budget.left();
                if steps > STEPS_PER_REQUEST_MAX || hits.len() > QUERIED_EVENTS_MAX {
                    return Err(MethodError::new("cannotCalculateOccurrences", "the range has too many occurrences"));
                }
            }
        }
        Ok(hits)
    }

    fn candidates(&self, access: &Access<'_>, calendar: &Collection) -> Result<Vec<Vec<u8>>, MethodError> {
        let (rows, account) = (access.store.rows(), access.store.account());
        let Some(uid) = &self.filter.uid else {
            let span = Span { start: self.range.start, end: self.range.end };
            return Ok(dav::overlapping(rows, account, Kind::EVENT, &calendar.id, span)?);
        };
        let found = dav::by_uid(rows, account, Kind::EVENT, &calendar.id, uid_key(uid))?;
        Ok(Vec::from_iter(found.map(|stored| stored.id)))
    }

    /// A series that is too dense or too costly is listed once, so that one invitation cannot hide a whole calendar.
    fn hits(&self, event: &Event<'_>, budget: &mut Budget) -> Vec<Hit> {
        let (object, resource, text) = (&event.object, event.stored.id.as_slice(), self.filter.text.as_deref());
        let has_text = |instance: &&Component| text.is_none_or(|text| jscalendar::matches_text(instance, text));
        let matching = Vec::from_iter(object.instances().filter(has_text));
        if matching.is_empty() {
            return Vec::new();
        }
        let is_matching = |instance: &Component| matching.iter().any(|it| std::ptr::eq(*it, instance));
        let zones = event.zones(&self.floating);
        if self.expands {
            if let Ok(all) = recurrence::occurrences(object, &zones, self.range, budget)
                && all.len() <= OCCURRENCES_PER_SERIES_MAX
            {
                let found = all.iter().filter(|occurrence| is_matching(occurrence.component)).map(|occurrence| {
                    let key = occurrence.recurrence_id.as_ref().map(|id| jscalendar::occurrence_key(id, &zones));
                    (occurrence.start, event::id(resource, key.as_deref()), false)
                });
                return found.collect();
            }
        } else if self.range != Range::ALL
            && let Ok(overlapping) = recurrence::overlapping(object, &zones, self.range, budget)
            && !overlapping.into_iter().any(is_matching)
        {
            return Vec::new();
        }
        let starts = object.instances().filter_map(|instance| Time::of(instance.property("DTSTART")?));
        vec![(starts.map(|start| zones.resolve(&start)).min().unwrap_or(i64::MIN), event::id(resource, None), true)]
    }
}

/// Of a LocalDateTime.
fn instant(text: &str, zones: &Zones) -> Result<i64, MethodError> {
    let time = Time::parse(&text.replace(['-', ':'], ""), None).filter(|time| time.form == Form::Floating);
    let time = time.ok_or_else(|| MethodError::invalid_arguments(format!("{text} is no LocalDateTime")))?;
    Ok(zones.resolve(&time))
}

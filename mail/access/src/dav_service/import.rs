//! A user's import: POST of an `.ics` file to one of their own calendars, answered with a report in JSON.

use super::DavBackend;
use crate::limits::dav::{IMPORT_REPORTED_MAX, IMPORT_VALUES_MAX};
use cluster::runtime::blocking;
use mail_core::accounts::Account;
use mail_flow::dav;
use protocols_dav::import::{Batch, Imported};
use protocols_dav::{Error, Head, Method, Name, Path, Request, Response, Segment, Service, Store, collection};
use protocols_ical::file::{self, Contents};
use serde::Serialize;

#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct Report {
    created: usize,
    /// Those that were there already.
    known: usize,
    left_out_count: usize,
    /// The first ones.
    left_out: Vec<Entry>,
    failed_count: usize,
    /// The first ones.
    failed: Vec<Entry>,
    /// The file is not valid Unicode, so its text may be wrong.
    charset_guessed: bool,
    /// The file lacks its end.
    cut_short: bool,
    /// Why the rest of the file was not imported.
    stopped: Option<String>,
}

#[derive(Serialize)]
struct Entry {
    name: String,
    reason: String,
}

pub(super) fn is_import(request: &Request) -> bool {
    let media_type = request.headers.content_type.as_deref().and_then(|field| field.split(';').next());
    request.method == Method::Post
        && matches!(request.path, Path::Collection(Service::Calendars, _, Segment::Own(_) | Segment::Shared { .. }))
        && media_type.is_some_and(|given| given.trim().eq_ignore_ascii_case("text/calendar"))
}

impl DavBackend {
    /// Not for guests: they would set the owner's alarms, and learn from the report what private events say.
    pub(super) async fn import(&self, user: &Account, request: Request) -> Result<Response, Error> {
        let Request { path: Path::Collection(service, _, segment @ Segment::Own(_)), body, .. } = request else {
            return Err(Error::forbidden());
        };
        let find =
            move |store: &dyn Store| Ok(collection::own(store, service)?.into_iter().find(|it| it.segment == segment));
        let calendar = dav::look(&self.mailboxes, user, find).await?.ok_or_else(Error::not_found)?;
        let mut contents = blocking(move || read(&body)).await.map_err(|_| Error::Unavailable)??;
        let (charset_guessed, cut_short) = (contents.encoding_doubt.is_some(), contents.is_cut_short);
        let mut report = Report { charset_guessed, cut_short, ..Report::default() };
        let stopped = loop {
            let next = blocking(move || (Batch::of_file(&mut contents), contents)).await;
            let (batch, rest) = next.map_err(|_| Error::Unavailable)?;
            let Some(Batch { items, labels, skipped, .. }) = batch else { break None };
            contents = rest;
            let (results, stopped) = dav::import(&self.mailboxes, user, (service, &calendar.id), items).await;
            let skipped = skipped.into_iter().map(|(label, reason)| (label, Imported::Refused(reason)));
            labels.into_iter().zip(results).chain(skipped).for_each(|(label, result)| report.add(label, result));
            if stopped.is_some() {
                break stopped;
            }
        };
        report.stopped = stopped.as_ref().map(ToString::to_string);
        let head = Head::new(stopped.map_or(200, |error| error.status())).with("content-type", "application/json");
        Ok(Response { head, body: serde_json::to_vec(&report).map_err(|_| Error::Unavailable)? })
    }
}

fn read(body: &[u8]) -> Result<Contents, Error> {
    if body.iter().filter(|byte| matches!(**byte, b':' | b';' | b',')).count() > IMPORT_VALUES_MAX {
        let text = format!("The file has more than {IMPORT_VALUES_MAX} lines and values. Import it in parts.");
        return Err(Error::Status(413, text));
    }
    let contents = file::read(body);
    if contents.is_other_data {
        return Err(Error::precondition(403, Name::caldav("valid-calendar-data"), "This is no iCalendar file."));
    }
    Ok(contents)
}

impl Report {
    fn add(&mut self, name: String, result: Imported) {
        let (count, list, reason) = match (result.why_left_out(), result) {
            (Some(reason), _) => (&mut self.left_out_count, &mut self.left_out, reason),
            (None, Imported::Refused(reason)) => (&mut self.failed_count, &mut self.failed, reason),
            (None, stored) => {
                *(if stored == Imported::Created { &mut self.created } else { &mut self.known }) += 1;
                return;
            }
        };
        *count += 1;
        if list.len() < IMPORT_REPORTED_MAX {
            list.push(Entry { name, reason });
        }
    }
}

//! Calendars from `.ics` files: one, or all in a directory or a ZIP archive.

use super::super::bundle::Bundle;
use super::super::report::Report;
use super::super::source::Stop;
use super::{Target, readpst};
use mail_api::admin::CollectionKind;
use node_server::admin::TransferClient;
use node_server::limits::CALENDAR_FILE_BYTES_MAX;
use node_server::text_file;
use protocols_dav::Service;
use protocols_dav::import::{Batch, Wanted};
use protocols_dav::resource::hash_of;
use protocols_ical::file::{self, Contents};
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use zeroize::Zeroizing;

type Decode<'a> = &'a dyn Fn(Zeroizing<Vec<u8>>) -> io::Result<Zeroizing<Vec<u8>>>;

/// One import of files.
pub struct CalendarFiles<'a> {
    /// The account's connection.
    pub node: &'a mut TransferClient,
    /// The account's address, which is the name of its main calendar at Google.
    pub address: &'a str,
    /// The calendar that gets everything.
    pub calendar: Option<&'a str>,
    /// Converts a file from the code page that the operator has named.
    pub decode: Decode<'a>,
    /// Gets what is done, also when the import ends early.
    pub report: &'a mut Report,
}

impl CalendarFiles<'_> {
    /// An exported file goes to its path, another single one into the default calendar, and each of several into its own.
    ///
    /// # Errors
    /// When the path has no calendar at all, or the node fails.
    pub fn import(mut self, path: &Path) -> Result<(), Stop> {
        let place = path.display().to_string();
        let failed = |error: io::Error| Stop::Source(format!("{place}: {error}"));
        if let Some(bundle) = Bundle::open(path, self.report).map_err(failed)? {
            return self.import_all(&place, bundle);
        }
        let is_piped = path == Path::new("-");
        let source: Box<dyn Read> =
            if is_piped { Box::new(io::stdin()) } else { Box::new(File::open(path).map_err(failed)?) };
        let bytes = text_file::bytes(source, CALENDAR_FILE_BYTES_MAX);
        let contents = bytes.and_then(|bytes| self.parse(&place, bytes)).map_err(failed)?;
        let wanted = self.wanted(&contents, None, &mut BTreeSet::new());
        self.store(&place, contents, &wanted, "")
    }

    /// A file that fails does not stop the others.
    fn import_all(&mut self, place: &str, mut bundle: Bundle) -> Result<(), Stop> {
        let (calendars, others) = bundle.partition(|name| is_calendar_file(&Path::new(place).join(name)));
        if calendars.is_empty() {
            return Err(Stop::Source(format!("{place}: no .ics file found; unpack any archive that is inside")));
        }
        if let Some(first) = others.first() {
            let (count, first) = (others.len(), &first.name);
            self.report.note(place, format!("files that are not read: {count}, such as {first}"));
        }
        let mut taken = BTreeSet::new();
        for member in &calendars {
            let name = &member.name;
            match bundle.read(member, CALENDAR_FILE_BYTES_MAX).and_then(|bytes| self.parse(name, bytes)) {
                Ok(contents) => {
                    let wanted = self.wanted(&contents, Some(name.as_str()), &mut taken);
                    self.store(name, contents, &wanted, &format!("{name}: "))?;
                }
                Err(error) => self.report.problem(name, error.to_string()),
            }
        }
        Ok(())
    }

    fn parse(&mut self, place: &str, bytes: Zeroizing<Vec<u8>>) -> io::Result<Contents> {
        Bundle::refuse_archive(&bytes)?;
        text_file::refuse_binary(&bytes)?;
        if bytes.trim_ascii().is_empty() {
            return Err(io::Error::other("the file is empty"));
        }

        let mut bytes = (self.decode)(bytes)?;
        if let Some(readpst::Mended { bytes: mended, series }) = readpst::mend(&bytes) {
            *bytes = mended;
            if series > 0 {
                let text = "series without a time zone, which shift by an hour with daylight saving time";
                self.report.note(place, format!("{text}: {series}; Outlook's own .ics export keeps the zone"));
            }
        }

        let contents = file::read(&bytes);
        if contents.is_other_data {
            return Err(io::Error::other("no calendar found; expected iCalendar, which begins with BEGIN:VCALENDAR"));
        }
        Ok(contents)
    }

    /// `file` is the path of one of several files, and `taken` has the segments of those before it.
    fn wanted(&self, contents: &Contents, file: Option<&str>, taken: &mut BTreeSet<String>) -> Wanted {
        let header = &contents.header;
        if let Some(name) = self.calendar {
            return Wanted { name: Some(name.to_owned()), segment: None, ..Wanted::of_file(header) };
        }
        let name = contents.western_name.as_deref().unwrap_or_default();
        if header.path.is_none() {
            let is_main = name.eq_ignore_ascii_case(self.address);
            if file.is_none() || name.is_empty() || (is_main && taken.insert(Service::Calendars.default_id().into())) {
                return Wanted::default();
            }
        }
        let file = file.unwrap_or_default();
        let derived = |key: String| format!("import-{:.32}", hash_of(key.as_bytes()).to_hex());
        // Without its directory, which differs between an archive and its unpacked files.
        let base = file.rsplit('/').next().unwrap_or_default();
        let mut segment = header.path.clone().unwrap_or_else(|| derived(format!("{name}/{base}")));
        while !taken.insert(segment.clone()) {
            segment = derived(format!("{segment}/{file}"));
        }
        Wanted { segment: Some(segment), ..Wanted::of_file(header) }
    }

    /// `prefix` goes before the name of each item in the report.
    fn store(&mut self, place: &str, mut contents: Contents, wanted: &Wanted, prefix: &str) -> Result<(), Stop> {
        if contents.is_cut_short {
            self.report.problem(place, "the file ends before END:VCALENDAR, so events may be missing");
        }
        if let Some(doubt) = contents.encoding_doubt {
            let remedy = "if it looks wrong, delete these events and import them again with the right --encoding";
            self.report.note(place, format!("{doubt}; {remedy}"));
        }
        if contents.mended > 0 {
            let count = contents.mended;
            self.report.note(place, format!("events with broken lines, which were joined or left out: {count}"));
        }
        let target = Target::open(self.node, CollectionKind::Calendar, wanted, self.report)?;
        while let Some(mut batch) = Batch::of_file(&mut contents) {
            let skipped = batch.skipped.iter_mut().map(|(label, _)| label);
            batch.labels.iter_mut().chain(skipped).for_each(|label| label.insert_str(0, prefix));
            target.store(self.node, batch, self.report)?;
        }
        Ok(())
    }
}

/// readpst writes `calendar` or `NAME.calendar`.
fn is_calendar_file(path: &Path) -> bool {
    let kind = path.extension().or(path.file_name()).unwrap_or_default();
    !Bundle::is_in_drive(path) && (kind.eq_ignore_ascii_case("ics") || kind == "calendar")
}

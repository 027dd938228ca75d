//! Calendars that readpst has written. Its UIDs, such as `0x1268`, are numbers within one PST, so other events of
//! another PST have them too. Its times are in UTC, without the zone in which a series repeats.

const PRODUCT: &[u8] = b"PRODID:LibPST";

/// See the module.
pub struct Mended {
    /// Without UIDs. The reader derives them from the content, which is the same on each run.
    pub bytes: Vec<u8>,
    /// How many events repeat.
    pub series: usize,
}

/// `None` for the file of another program.
pub fn mend(file: &[u8]) -> Option<Mended> {
    let lines = || file.split_inclusive(|byte| *byte == b'\n');
    if !lines().any(|line| line.starts_with(PRODUCT)) {
        return None;
    }

    let is_number = |digits: &[u8]| digits.trim_ascii_end().iter().all(u8::is_ascii_hexdigit);
    let kept = lines().filter(|line| !line.strip_prefix(b"UID:0x").is_some_and(is_number));
    let series = lines().filter(|line| line.starts_with(b"RRULE:")).count();
    Some(Mended { bytes: kept.flatten().copied().collect(), series })
}

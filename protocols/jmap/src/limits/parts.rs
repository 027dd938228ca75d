//! Bounds of reading what is inside a part: winmail.dat, S/MIME, calendars and delivery reports.

/// Containers of one kind that are unpacked in a message. Programs write one; further ones stay files.
pub const CONTAINERS_MAX: usize = 4;
/// Opaque signatures around each other: the author's and a gateway's.
pub const SIGNATURE_LAYERS_MAX: usize = 2;
/// Segments of signed content. CER cuts it every 1,000 bytes, so that the largest message has some 60,000.
pub const CMS_SEGMENTS_MAX: usize = 100_000;
/// Attributes and property values of a winmail.dat, with those of the messages in it. A file has about 40.
pub const TNEF_VALUES_MAX: usize = 100_000;
/// Files in a winmail.dat: twice what Exchange Online allows in a message.
pub const TNEF_FILES_MAX: usize = 500;
/// Messages within messages in a winmail.dat; bounds a recursion.
pub const TNEF_DEPTH_MAX: usize = 4;
/// Bytes of a name or subject in a winmail.dat: Windows allows 255 characters of UTF-16.
pub const TNEF_NAME_BYTES_MAX: usize = 1_024;
/// Bytes of RTF that are decompressed, in memory, for one winmail.dat. The reader shows no more text than this.
pub const RTF_BYTES_MAX: usize = 2_000_000;
/// Groups within groups in RTF; Word writes about ten.
pub const RTF_DEPTH_MAX: usize = 256;
/// Bytes of a calendar that is read; invitations to hundreds of people have some 50,000.
pub const CALENDAR_BYTES_MAX: usize = 256_000;
/// Bytes of a delivery report that are read: enough for 500 recipients.
pub const REPORT_BYTES_MAX: usize = 256_000;

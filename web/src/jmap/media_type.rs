//! The Content-Type of a download. A client asks for one (RFC 8620 section 6.2), but anybody can send a user a link to it, so
//! the field is put together from the lists here and never from the client's text.

/// What browsers show by themselves, without running anything that is in it. Not SVG, which has scripts.
const INLINE: [&str; 7] =
    ["image/png", "image/jpeg", "image/gif", "image/webp", "image/avif", "text/plain", "application/pdf"];
/// What is saved. Nothing that a browser takes as a document, a script or a style sheet: the page trusts those of its own origin.
const SAVED: &[&str] = &[
    "application/gzip",
    "application/json",
    "application/mbox",
    "application/msword",
    "application/pgp-encrypted",
    "application/pgp-keys",
    "application/pgp-signature",
    "application/pkcs7-mime",
    "application/pkcs7-signature",
    "application/rtf",
    "application/sieve",
    "application/vnd.apple.pkpass",
    "application/vnd.ms-excel",
    "application/vnd.ms-powerpoint",
    "application/vnd.oasis.opendocument.presentation",
    "application/vnd.oasis.opendocument.spreadsheet",
    "application/vnd.oasis.opendocument.text",
    "application/vnd.openxmlformats-officedocument.presentationml.presentation",
    "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
    "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
    "application/zip",
    "audio/mp4",
    "audio/mpeg",
    "audio/ogg",
    "audio/wav",
    "image/bmp",
    "image/heic",
    "image/heif",
    "image/tiff",
    "message/delivery-status",
    "message/global",
    "message/rfc822",
    "text/calendar",
    "text/csv",
    "text/markdown",
    "text/vcard",
    "video/mp4",
    "video/quicktime",
    "video/webm",
];
const UNKNOWN: &str = "application/octet-stream";
/// Charsets that are named for a text.
const CHARSETS: &str = "utf-8 us-ascii utf-16 utf-16be utf-16le iso-8859-1 iso-8859-2 iso-8859-3 iso-8859-4 iso-8859-5 \
    iso-8859-6 iso-8859-7 iso-8859-8 iso-8859-9 iso-8859-10 iso-8859-13 iso-8859-14 iso-8859-15 iso-8859-16 windows-874 \
    windows-1250 windows-1251 windows-1252 windows-1253 windows-1254 windows-1255 windows-1256 windows-1257 windows-1258 \
    koi8-r koi8-u big5 gb2312 gbk gb18030 euc-jp iso-2022-jp shift_jis euc-kr";

/// A type and a charset of our lists.
pub struct MediaType {
    name: &'static str,
    charset: Option<&'static str>,
}

impl MediaType {
    /// The one that `wanted` names; `application/octet-stream` for any other. Of the parameters only a text's charset counts.
    pub fn closest_to(wanted: &str) -> MediaType {
        let mut parts = wanted.split(';').map(str::trim);
        let name = parts.next().unwrap_or_default();
        let name = INLINE.iter().chain(SAVED).copied().find(|known| known.eq_ignore_ascii_case(name));
        let name = name.unwrap_or(UNKNOWN);
        let charset = parts
            .filter_map(|parameter| parameter.split_once('='))
            .find(|(key, _)| key.eq_ignore_ascii_case("charset") && name.starts_with("text/"))
            .and_then(|(_, value)| {
                CHARSETS.split(' ').find(|known| known.eq_ignore_ascii_case(value.trim_matches('"')))
            });
        MediaType { name, charset }
    }

    /// Whether a browser may show it on our origin.
    pub fn may_be_inline(&self) -> bool {
        INLINE.contains(&self.name)
    }

    /// The value of the header field.
    pub fn field(&self) -> String {
        self.charset.map_or_else(|| self.name.to_owned(), |charset| format!("{}; charset={charset}", self.name))
    }
}

//! Converts Outlook's winmail.dat to MIME: its text, its files and the messages that are attached in it.

mod code_page;
mod compressed_rtf;
mod rtf;
mod stream;

use super::View;
use super::cursor::{Cursor, unless_malformed};
use super::entity::{self, Boundaries};
use crate::limits::parts::{RTF_BYTES_MAX, TNEF_DEPTH_MAX, TNEF_FILES_MAX, TNEF_NAME_BYTES_MAX, TNEF_VALUES_MAX};
use encoding_rs::{Encoding, UTF_16LE};
use protocols_base::mime::{Part, ReadAt, write};
use rtf::Origin;
use std::io;
use stream::{GUID_BYTES, Message, OBJECT, Properties, SIGNATURE, UNICODE, Value, id};

/// A FILETIME counts from 1601.
const FILETIME_TICKS_PER_SECOND: i64 = 10_000_000;
const FILETIME_SECONDS_TO_1970: i64 = 11_644_473_600;

pub fn is_tnef(part: &Part) -> bool {
    matches!(&*part.subtype, "ms-tnef" | "vnd.ms-tnef")
        || part.file_name().is_some_and(|name| name.eq_ignore_ascii_case("winmail.dat"))
}

/// A `multipart/mixed`, which includes `stream` itself if something in it was left out. `plain` is an entity with the
/// same text as the stream's. `None` if there is nothing to show.
pub fn to_mime(
    stream: &View,
    plain: Option<View>,
    body: &mut dyn ReadAt,
    boundaries: &mut Boundaries,
) -> io::Result<Option<View>> {
    let (values_left, files_left, rtf_bytes_left) = (TNEF_VALUES_MAX, TNEF_FILES_MAX, RTF_BYTES_MAX);
    let mut converter = Converter { body, boundaries, values_left, files_left, rtf_bytes_left, is_complete: true };
    let message = converter.read(stream.clone())?;
    let mut parts = converter.parts(&message, plain, 0)?;
    if parts.is_empty() {
        return Ok(None);
    }
    if !converter.is_complete {
        parts.push(entity::file("application/ms-tnef", "winmail.dat", "", stream));
    }
    Ok(Some(boundaries.multipart("mixed", parts)))
}

struct Converter<'a> {
    body: &'a mut dyn ReadAt,
    boundaries: &'a mut Boundaries,
    values_left: usize,
    files_left: usize,
    rtf_bytes_left: usize,
    is_complete: bool,
}

impl Converter<'_> {
    fn read(&mut self, rest: View) -> io::Result<Message> {
        let mut message = Message::default();
        let result = message.read(&mut Cursor { rest, body: self.body }, &mut self.values_left);
        // Meetings, tasks and contacts have their content in properties that are not converted.
        let class = self.string(&message, &message.properties, &[id::MESSAGE_CLASS])?.to_ascii_lowercase();
        self.is_complete &= unless_malformed(result)?.is_some() && (class.is_empty() || class.contains(".note"));
        Ok(message)
    }

    fn parts(&mut self, message: &Message, plain: Option<View>, depth: usize) -> io::Result<Vec<View>> {
        let mut parts = self.texts(message, plain)?;
        for attachment in &message.attachments {
            let part = self.attachment(message, attachment, depth)?;
            self.is_complete &= part.is_some();
            parts.extend(part);
        }
        Ok(parts)
    }

    /// The text in its alternatives. Text that was written as RTF is a file too, which has its pictures and tables.
    fn texts(&mut self, message: &Message, plain: Option<View>) -> io::Result<Vec<View>> {
        let html_code_page = self.fixed(message, id::INTERNET_CODEPAGE)?.map_or(message.code_page, u32::from_le_bytes);
        let mut html = self.text("html", message.properties.get(&id::HTML), html_code_page)?;
        let mut plain = plain.or(self.text("plain", message.properties.get(&id::BODY), message.code_page)?);
        let mut file = None;
        if let Some(value) = message.properties.get(&id::RTF_COMPRESSED).filter(|_| html.is_none()) {
            let compressed = value.content.head(self.body, self.rtf_bytes_left)?;
            let source = compressed_rtf::decompress(&compressed, self.rtf_bytes_left).unwrap_or_default();
            self.rtf_bytes_left -= source.len();
            match rtf::read(&source) {
                Some((Origin::Html, text)) => html = Some(entity::text("html", "utf-8", &View::bytes(text))),
                Some((origin, text)) => {
                    plain.get_or_insert_with(|| entity::text("plain", "utf-8", &View::bytes(text)));
                    let source = (origin == Origin::Rtf).then(|| View::bytes(source));
                    file = source.map(|source| entity::file("application/rtf", "message.rtf", "", &source));
                }
                None => self.is_complete = false,
            }
        }
        let text = match (plain, html) {
            (Some(plain), Some(html)) => Some(self.boundaries.multipart("alternative", vec![plain, html])),
            (plain, html) => plain.or(html),
        };
        Ok(text.into_iter().chain(file).collect())
    }

    fn text(&mut self, subtype: &str, value: Option<&Value>, code_page: u32) -> io::Result<Option<View>> {
        let Some(value @ Value { kind, content }) = value else { return Ok(None) };
        let last = content.length().saturating_sub(if *kind == UNICODE { 2 } else { 1 });
        let is_terminated = content.slice(last..u64::MAX).head(self.body, 2)?.iter().all(|octet| *octet == 0);
        let content = content.slice(0..if is_terminated { last } else { u64::MAX });
        Ok((content.length() > 0).then(|| entity::text(subtype, encoding(value, code_page).name(), &content)))
    }

    fn attachment(&mut self, message: &Message, attachment: &Properties, depth: usize) -> io::Result<Option<View>> {
        let Some(data) = attachment.get(&id::ATTACH_DATA).filter(|_| self.files_left > 0) else { return Ok(None) };
        self.files_left -= 1;
        let content = data.content.slice(if data.kind == OBJECT { GUID_BYTES } else { 0 }..u64::MAX);
        if data.kind == OBJECT && content.head(self.body, SIGNATURE.len())? == SIGNATURE {
            return (depth < TNEF_DEPTH_MAX).then(|| self.attached_message(content, depth + 1)).transpose();
        }
        let path =
            self.string(message, attachment, &[id::ATTACH_LONG_FILENAME, id::ATTACH_FILENAME, id::DISPLAY_NAME])?;
        let name = path.rsplit(['/', '\\']).next().unwrap_or_default();
        let media_type = self.string(message, attachment, &[id::ATTACH_MIME_TAG])?;
        let content_id = self.string(message, attachment, &[id::ATTACH_CONTENT_ID])?;
        Ok(Some(entity::file(&media_type, name, &content_id, &content)))
    }

    fn attached_message(&mut self, stream: View, depth: usize) -> io::Result<View> {
        let message = self.read(stream)?;
        let mut string = |ids: &[u16]| self.string(&message, &message.properties, ids);
        let mut header = write::text_field("Subject", &string(&[id::SUBJECT])?);
        let (name, address) = (string(&[id::SENDER_NAME])?, string(&[id::SENDER_SMTP_ADDRESS, id::SENDER_ADDRESS])?);
        // Within Exchange an address is an X.500 name.
        let from = write::mailbox(Some(&name), if address.contains('@') { &address } else { "" });
        header.extend(from.map(|from| write::field("From", &from)));
        if let Some(ticks) = self.fixed(&message, id::SUBMIT_TIME)?.map(i64::from_le_bytes) {
            let seconds = ticks / FILETIME_TICKS_PER_SECOND - FILETIME_SECONDS_TO_1970;
            header += &write::date_field(seconds);
        }
        let parts = self.parts(&message, None, depth)?;
        let content = if parts.is_empty() { View::bytes("\r\n") } else { self.boundaries.multipart("mixed", parts) };
        let header = format!("Content-Type: message/rfc822\r\n\r\n{header}MIME-Version: 1.0\r\n");
        Ok(View::join([View::bytes(header), content]))
    }

    /// The first of these properties that is not empty.
    fn string(&mut self, message: &Message, properties: &Properties, ids: &[u16]) -> io::Result<String> {
        for value in ids.iter().filter_map(|id| properties.get(id)) {
            let bytes = value.content.head(self.body, TNEF_NAME_BYTES_MAX)?;
            let text = encoding(value, message.code_page).decode(&bytes).0;
            if let Some(text) = text.split('\0').next().filter(|text| !text.is_empty()) {
                return Ok(text.to_owned());
            }
        }
        Ok(String::new())
    }

    fn fixed<const N: usize>(&mut self, message: &Message, id: u16) -> io::Result<Option<[u8; N]>> {
        let bytes = message.properties.get(&id).map(|value| value.content.head(self.body, N)).transpose()?;
        Ok(bytes.and_then(|bytes| bytes.try_into().ok()))
    }
}

fn encoding(value: &Value, code_page: u32) -> &'static Encoding {
    if value.kind == UNICODE { UTF_16LE } else { code_page::encoding(code_page) }
}

//! Parses a TNEF stream (MS-OXTNEF) into the MAPI properties of a message and of its attachments. Values stay views.

use crate::unpack::View;
use crate::unpack::cursor::{Cursor, Fault, require};
use std::collections::BTreeMap;

/// Property ids (MS-OXPROPS).
pub mod id {
    pub const MESSAGE_CLASS: u16 = 0x001a;
    pub const SUBJECT: u16 = 0x0037;
    pub const SUBMIT_TIME: u16 = 0x0039;
    pub const SENDER_NAME: u16 = 0x0c1a;
    pub const SENDER_ADDRESS: u16 = 0x0c1f;
    pub const BODY: u16 = 0x1000;
    pub const RTF_COMPRESSED: u16 = 0x1009;
    pub const HTML: u16 = 0x1013;
    pub const DISPLAY_NAME: u16 = 0x3001;
    pub const ATTACH_DATA: u16 = 0x3701;
    pub const ATTACH_FILENAME: u16 = 0x3704;
    pub const ATTACH_LONG_FILENAME: u16 = 0x3707;
    pub const ATTACH_MIME_TAG: u16 = 0x370e;
    pub const ATTACH_CONTENT_ID: u16 = 0x3712;
    pub const INTERNET_CODEPAGE: u16 = 0x3fde;
    pub const SENDER_SMTP_ADDRESS: u16 = 0x5d01;
    /// From here on a property has a name.
    pub const NAMED: u16 = 0x8000;
}

pub const SIGNATURE: [u8; 4] = [0x78, 0x9f, 0x3e, 0x22];
pub const GUID_BYTES: u64 = 16;
/// Level, id, length and checksum.
const ATTRIBUTE_FRAME_BYTES: u64 = 11;

const ATT_SUBJECT: u16 = 0x8004;
const ATT_MESSAGE_CLASS: u16 = 0x8008;
const ATT_BODY: u16 = 0x800c;
const ATT_ATTACH_DATA: u16 = 0x800f;
const ATT_ATTACH_TITLE: u16 = 0x8010;
const ATT_ATTACH_REND_DATA: u16 = 0x9002;
const ATT_MSG_PROPS: u16 = 0x9003;
const ATT_ATTACHMENT: u16 = 0x9005;
const ATT_OEM_CODEPAGE: u16 = 0x9007;

pub const OBJECT: u16 = 0x000d;
const STRING8: u16 = 0x001e;
pub const UNICODE: u16 = 0x001f;
const BINARY: u16 = 0x0102;
const MULTIPLE: u16 = 0x1000;

pub struct Value {
    pub kind: u16,
    pub content: View,
}

pub type Properties = BTreeMap<u16, Value>;

#[derive(Default)]
pub struct Message {
    pub code_page: u32,
    pub properties: Properties,
    pub attachments: Vec<Properties>,
}

impl Message {
    /// After a fault, `self` has what could be read. Checksums are ignored: old programs wrote wrong ones.
    pub fn read(&mut self, cursor: &mut Cursor, values_left: &mut usize) -> Result<(), Fault> {
        require(cursor.array()? == SIGNATURE)?;
        let _key = cursor.u16_le()?;
        let mut is_intact = true;
        while cursor.rest.length() >= ATTRIBUTE_FRAME_BYTES {
            spend(values_left)?;
            let ([level], name, _type, length) =
                (cursor.array()?, cursor.u16_le()?, cursor.u16_le()?, cursor.u32_le()?);
            require(matches!(level, 1 | 2))?;
            let rest = cursor.take(length.into())?;
            match self.attribute(name, &mut Cursor { rest, body: cursor.body }, values_left) {
                Err(Fault::Malformed) => is_intact = false,
                other => other?,
            }
            let _checksum = cursor.u16_le()?;
        }
        // Some gateways append a line break.
        require(is_intact && cursor.rest.head(cursor.body, usize::MAX)?.trim_ascii().is_empty())
    }

    fn attribute(&mut self, name: u16, data: &mut Cursor, values_left: &mut usize) -> Result<(), Fault> {
        let value = Value { kind: STRING8, content: data.rest.clone() };
        let attachment = self.attachments.last_mut().ok_or(Fault::Malformed);
        match name {
            ATT_OEM_CODEPAGE => self.code_page = data.u32_le()?,
            ATT_SUBJECT => _ = self.properties.entry(id::SUBJECT).or_insert(value),
            ATT_MESSAGE_CLASS => _ = self.properties.entry(id::MESSAGE_CLASS).or_insert(value),
            ATT_BODY => _ = self.properties.entry(id::BODY).or_insert(value),
            ATT_MSG_PROPS => read_properties(data, &mut self.properties, values_left)?,
            ATT_ATTACH_REND_DATA => self.attachments.push(Properties::new()),
            ATT_ATTACH_TITLE => _ = attachment?.entry(id::ATTACH_FILENAME).or_insert(value),
            ATT_ATTACH_DATA => require(attachment?.insert(id::ATTACH_DATA, value).is_none())?,
            ATT_ATTACHMENT => read_properties(data, attachment?, values_left)?,
            _ => {}
        }
        Ok(())
    }
}

fn read_properties(data: &mut Cursor, into: &mut Properties, values_left: &mut usize) -> Result<(), Fault> {
    for _ in 0..data.u32_le()? {
        spend(values_left)?;
        let (kind, id) = (data.u16_le()?, data.u16_le()?);
        if id >= id::NAMED {
            data.take(GUID_BYTES)?;
            let is_number = data.u32_le()? == 0;
            padded(data, is_number.then_some(4))?;
        }
        let size = match kind & !MULTIPLE {
            // Null, integers, float, error and boolean.
            0x01..=0x04 | 0x0a | 0x0b => Some(4),
            // Double, currency, long integer and times.
            0x05..=0x07 | 0x14 | 0x40 => Some(8),
            0x48 => Some(GUID_BYTES),
            OBJECT | STRING8 | UNICODE | BINARY => None,
            _ => return Err(Fault::Malformed),
        };
        let count = if size.is_none() || kind & MULTIPLE != 0 { data.u32_le()? } else { 1 };
        for _ in 0..count {
            spend(values_left)?;
            into.insert(id, Value { kind, content: padded(data, size)? });
        }
    }
    Ok(())
}

/// A value of this size, or else of the size in front of it.
fn padded(data: &mut Cursor, size: Option<u64>) -> Result<View, Fault> {
    let size = size.map_or_else(|| data.u32_le().map(u64::from), Ok)?;
    let value = data.take(size)?;
    data.skip(size.next_multiple_of(4) - size);
    Ok(value)
}

fn spend(left: &mut usize) -> Result<(), Fault> {
    *left = left.checked_sub(1).ok_or(Fault::Malformed)?;
    Ok(())
}

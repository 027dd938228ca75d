//! The extension property `protection`: what in a message claims to be signed or encrypted (RFC 1847, RFC 3156,
//! RFC 8551). Only the structure is read; no signature is verified.

use crate::unpack::{cms, own_parts};
use protocols_base::mime::{Part, ReadAt, Structure};
use serde_json::{Value, json};
use std::io;

pub fn property(structure: &Structure, source: &mut dyn ReadAt) -> io::Result<Value> {
    let mut found = Vec::new();
    for (index, part) in own_parts(structure) {
        let child = |is_wanted: fn(&str) -> bool| {
            let mut children = part.children.iter().zip(structure.children(part)).filter(|_| part.is_multipart());
            children.find(|(_, child)| is_wanted(&child.subtype))
        };
        let (kind, format, control) = if part.is_multipart() && &*part.subtype == "signed" {
            let signature = child(|subtype| subtype.ends_with("-signature"));
            let Some(format) = signature_format(part, signature.map(|(_, part)| part)) else { continue };
            ("signed", format, signature)
        } else if let Some(version) = child(|subtype| subtype == "pgp-encrypted") {
            // Exchange turns multipart/encrypted into multipart/mixed. There, an attached file may have this type too.
            let is_version = &*part.subtype == "encrypted";
            ("encrypted", "OpenPGP", is_version.then_some(version))
        } else if cms::is_smime(part) && cms::is_encrypted(part, source)? {
            ("encrypted", "S/MIME", None)
        } else {
            continue;
        };
        let is_whole = index == 0 && &*part.subtype != "mixed" && part.children.len() <= 2;
        let control = control.map(|(index, _)| index.to_string());
        found.push(json!({ "kind": kind, "format": format, "isWhole": is_whole, "controlPartId": control }));
    }
    Ok(found.into())
}

fn signature_format(signed: &Part, signature: Option<&Part>) -> Option<&'static str> {
    let parameter =
        || signed.parameters.iter().find(|it| &*it.name == "protocol").map(|it| it.decoded().to_lowercase());
    let protocol = signature.map(|part| part.subtype.to_string()).or_else(parameter)?;
    let formats = [("pgp-signature", "OpenPGP"), ("pkcs7-signature", "S/MIME")];
    formats.into_iter().find(|(subtype, _)| protocol.ends_with(subtype)).map(|(_, format)| format)
}

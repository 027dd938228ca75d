//! Writes MIME entities around views. Leaves are in base64, so that no content can pass for a boundary.

use super::View;
use model::hex;
use protocols_base::mime::write::{field, parameter, with_parameters};
use sha2::{Digest, Sha256};

/// Makes the same distinct boundaries for the same message, because a blob id always means the same bytes.
pub struct Boundaries(Vec<u8>);

impl Boundaries {
    pub fn new(seed: &[u8], message_bytes: u64) -> Boundaries {
        Boundaries([seed, &message_bytes.to_be_bytes()].concat())
    }

    pub fn multipart(&mut self, subtype: &str, parts: Vec<View>) -> View {
        self.0 = Sha256::digest(&self.0).to_vec();
        let boundary = hex::encode(&self.0);
        let header = View::bytes(format!("Content-Type: multipart/{subtype};\r\n boundary={boundary}\r\n"));
        let delimiter = View::bytes(format!("\r\n--{boundary}\r\n"));
        let parts = parts.into_iter().flat_map(|part| [delimiter.clone(), part]);
        View::join([header].into_iter().chain(parts).chain([View::bytes(format!("\r\n--{boundary}--\r\n"))]))
    }
}

pub fn text(subtype: &str, charset: &str, content: &View) -> View {
    leaf(format!("Content-Type: text/{subtype}; charset={charset}\r\n"), content)
}

/// Any text is safe as an argument: a type or Content-ID that a header cannot carry is left out.
pub fn file(media_type: &str, name: &str, content_id: &str, content: &View) -> View {
    let is_token =
        |text: &str| !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "+-.".contains(c));
    let is_leaf = |(kind, subtype)| is_token(kind) && is_token(subtype) && !kind.eq_ignore_ascii_case("multipart");
    let media_type =
        if media_type.split_once('/').is_some_and(is_leaf) { media_type } else { "application/octet-stream" };
    let mut header = format!("Content-Type: {media_type}\r\n");
    let content_id = content_id.trim_matches(['<', '>']);
    let has_id = !content_id.is_empty() && content_id.chars().all(|c| c.is_ascii_graphic());
    if has_id {
        header += &format!("Content-ID: <{content_id}>\r\n");
    }
    let disposition = if has_id && media_type.starts_with("image/") { "inline" } else { "attachment" };
    let name = (!name.is_empty()).then(|| parameter("filename", name));
    header += &field("Content-Disposition", &with_parameters(disposition, name));
    leaf(header, content)
}

fn leaf(header: String, content: &View) -> View {
    View::join([View::bytes(header + "Content-Transfer-Encoding: base64\r\n\r\n"), content.base64()])
}

//! The text of a message's body in which words are searched, as a person sees it. However long it is, it comes in pieces of
//! bounded length, which overlap so that every phrase is whole in one of them.

use super::envelope::{AddressField, Envelope};
use super::html::VisibleText;
use super::read_at::ReadAt;
use super::search::display;
use super::searched_parts::{SearchedPart, visit_parts};
use super::structure::{Part, Structure};
use super::unwrapped::visit_unwrapped;
use crate::limits::mime::{SEARCHED_OVERLAP_BYTES, SEARCHED_PIECE_BYTES};
use std::io;
use std::ops::ControlFlow;

/// Feeds the pieces to `visit` until it breaks, each with whether it is the last. There is at least one.
pub(super) fn visit_body(
    structure: &Structure,
    source: &mut dyn ReadAt,
    visit: &mut dyn FnMut(&str, bool) -> ControlFlow<()>,
) -> io::Result<()> {
    let mut body = Body { text: String::new(), visit, flow: ControlFlow::Continue(()) };
    visit_parts(structure, source, &mut |SearchedPart { part, source, .. }| {
        if let Some(envelope) = &part.envelope {
            body.add_envelope(envelope);
        } else if part.is_searched() {
            body.add_part(part, source)?;
        }
        Ok(body.flow)
    })?;
    if body.flow.is_continue() {
        let _ = (body.visit)(&body.text, true);
    }
    Ok(())
}

struct Body<'a> {
    /// What has not been visited yet, and the overlap before it.
    text: String,
    visit: &'a mut dyn FnMut(&str, bool) -> ControlFlow<()>,
    flow: ControlFlow<()>,
}

impl Body<'_> {
    /// What is shown above an attached message.
    fn add_envelope(&mut self, envelope: &Envelope) {
        let fields = [AddressField::From, AddressField::To, AddressField::Cc];
        let people = fields.into_iter().flat_map(|field| envelope.addresses(field)).map(display);
        for line in people.chain(envelope.decoded_subject()) {
            self.text.push_str(&line);
            self.text.push('\n');
        }
        self.flush();
    }

    fn add_part(&mut self, part: &Part, source: &mut dyn ReadAt) -> io::Result<()> {
        let mut html = (&*part.subtype == "html").then(VisibleText::default);
        visit_unwrapped(part, source, |text| {
            match &mut html {
                Some(html) => html.push(text, false, &mut self.text),
                None => self.text.push_str(text),
            }
            self.flush();
            self.flow
        })?;
        if let Some(html) = &mut html {
            html.push("", true, &mut self.text);
        }
        self.text.push('\n');
        Ok(())
    }

    /// Visits a piece if there is enough text.
    fn flush(&mut self) {
        if self.text.len() > SEARCHED_PIECE_BYTES && self.flow.is_continue() {
            let end = word_start(&self.text, self.text.len());
            self.flow = (self.visit)(&self.text[..end], false);
            self.text.drain(..word_start(&self.text, end - SEARCHED_OVERLAP_BYTES));
        }
    }
}

/// A place at or shortly before `at` that is not within a word, if there is one.
fn word_start(text: &str, at: usize) -> usize {
    let mut before = text.as_bytes()[..at].iter().rev().take(SEARCHED_OVERLAP_BYTES);
    let distance = before.position(|octet| octet.is_ascii() && !octet.is_ascii_alphanumeric());
    distance.map_or_else(|| text.floor_char_boundary(at), |distance| at - distance)
}

//! Which properties a PROPFIND or REPORT asks for (RFC 4918 section 14.20).

use super::data::Data;
use crate::error::Error;
use crate::limits::dav::ASKED_PROPERTIES_MAX;
use crate::xml::{Element, Name};

/// The live properties of RFC 4918, which `allprop` covers. Those of later RFCs must be asked for by name.
const ALLPROP: [&str; 5] = ["resourcetype", "displayname", "getetag", "getcontenttype", "getcontentlength"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mode {
    /// `prop`.
    Named,
    /// `allprop`: also the dead properties.
    All,
    /// `propname`: all names, and no values.
    Names,
}

pub(super) struct Asked {
    pub mode: Mode,
    /// Unique. The flag says that the client named it, and so is told if it is missing.
    pub names: Vec<(Name, bool)>,
    /// What `calendar-data` or `address-data` is to contain.
    pub data: Data,
    /// Missing properties are left out (RFC 8144 section 2.1).
    pub is_minimal: bool,
}

impl Asked {
    /// Reads the root element of a request. Without `prop` and `propname` it means `allprop`.
    pub fn parse(root: &Element, is_minimal: bool) -> Result<Asked, Error> {
        let (mode, list) = match (root.child(&Name::dav("prop")), root.child(&Name::dav("propname"))) {
            (Some(prop), _) => (Mode::Named, Some(prop)),
            (None, Some(_)) => (Mode::Names, None),
            (None, None) => (Mode::All, root.child(&Name::dav("include"))),
        };
        Asked::new(mode, list.into_iter().flat_map(Element::elements), is_minimal)
    }

    pub fn new<'a>(mode: Mode, named: impl Iterator<Item = &'a Element>, is_minimal: bool) -> Result<Asked, Error> {
        let mut asked = Asked { mode, names: Vec::new(), data: Data::default(), is_minimal };
        for (number, element) in named.enumerate() {
            if number == ASKED_PROPERTIES_MAX {
                return Err(Error::Status(413, format!("More than {ASKED_PROPERTIES_MAX} properties are asked for.")));
            }
            if Data::service_of(&element.name).is_some() {
                asked.data = Data::parse(element)?;
            }
            asked.add(element.name.clone(), true);
        }
        if mode != Mode::Named {
            ALLPROP.into_iter().for_each(|name| asked.add(Name::dav(name), false));
        }
        Ok(asked)
    }

    pub fn has(&self, name: &Name) -> bool {
        self.names.iter().any(|(own, _)| own == name)
    }

    fn add(&mut self, name: Name, is_named: bool) {
        if !self.has(&name) {
            self.names.push((name, is_named));
        }
    }
}

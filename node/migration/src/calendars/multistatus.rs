//! Asks another server for properties, and reads its multistatus (RFC 4918 section 13).

use node_server::http_client::{Login, NoAnswer, Question};
use node_server::limits::DAV_RESPONSE_NODES_MAX;
use protocols_dav::{Element, Name, Node, path};
use url::Url;

/// Why a request gave nothing.
#[derive(Debug, thiserror::Error)]
pub enum Fault {
    #[error(transparent)]
    Http(#[from] NoAnswer),
    #[error("{0}")]
    Content(String),
}

/// One `DAV:response`.
#[derive(Debug)]
pub struct Entry {
    pub url: Url,
    /// Its own status, unless that is 2xx.
    pub failure: Option<String>,
    /// Those that it has.
    pub properties: Vec<Element>,
}

impl Fault {
    /// Whether other requests would fail too.
    pub fn is_final(&self) -> bool {
        matches!(self, Fault::Http(error) if matches!(error, NoAnswer::Unreachable(_)) || error.is_status(401))
    }
}

impl Entry {
    pub fn property(&self, name: &Name) -> Option<&Element> {
        self.properties.iter().find(|property| property.name == *name)
    }

    pub fn is(&self, resource_type: &Name) -> bool {
        self.property(&Name::dav("resourcetype")).is_some_and(|types| types.child(resource_type).is_some())
    }

    /// The URLs in a property.
    pub fn links(&self, name: &Name) -> Vec<Url> {
        let hrefs = self.property(name).into_iter().flat_map(|property| property.all(Name::dav("href")));
        hrefs.filter_map(|href| self.url.join(href.text().trim()).ok()).collect()
    }

    /// The last segment of its path.
    pub fn name(&self) -> String {
        segments(&self.url).pop().unwrap_or_default()
    }
}

/// The decoded path. Servers encode one path in several ways, and leave out its final slash.
pub fn segments(url: &Url) -> Vec<String> {
    let encoded = url.path().split('/').filter(|segment| !segment.is_empty());
    encoded.map(|segment| path::decode(segment).unwrap_or_else(|| segment.to_owned())).collect()
}

pub fn prop(names: &[Name]) -> Element {
    Element::new(Name::dav("prop")).with_all(names.iter().cloned().map(Element::new))
}

pub fn propfind(login: &Login, url: &Url, depth: &str, names: &[Name]) -> Result<Vec<Entry>, Fault> {
    ask(login, url, ("PROPFIND", depth), &Element::new(Name::dav("propfind")).with(prop(names)))
}

pub fn ask(login: &Login, url: &Url, (method, depth): (&str, &str), body: &Element) -> Result<Vec<Entry>, Fault> {
    let answer = login.ask(url, Question { method, xml: Some((depth, body.document().as_slice())) })?;
    parse(&answer.url, &answer.body)
}

pub fn parse(base: &Url, body: &[u8]) -> Result<Vec<Entry>, Fault> {
    let root = Element::parse_within(body, DAV_RESPONSE_NODES_MAX);
    let root = root.map_err(|error| Fault::Content(format!("the response is unreadable: {error}")))?;
    if root.name != Name::dav("multistatus") {
        return Err(Fault::Content("the response is no multistatus".to_owned()));
    }
    children(root, Name::dav("response")).map(|response| entry(base, response)).collect()
}

fn entry(base: &Url, response: Element) -> Result<Entry, Fault> {
    let href = response.child(&Name::dav("href")).map(Element::text);
    let url = href.and_then(|href| base.join(&quirk_unescaped(href.trim())).ok());
    let url = url.ok_or_else(|| Fault::Content("a response has no valid href".to_owned()))?;
    let failure = failure_of(&response);
    let found = children(response, Name::dav("propstat")).filter(|propstat| failure_of(propstat).is_none());
    let lists = found.flat_map(|propstat| children(propstat, Name::dav("prop")));
    Ok(Entry { url, failure, properties: lists.flat_map(elements).collect() })
}

/// Some servers write names as they are. Cut at one of these characters, two names would become one.
fn quirk_unescaped(href: &str) -> String {
    href.replace('#', "%23").replace('?', "%3F").replace('\\', "%5C")
}

fn failure_of(element: &Element) -> Option<String> {
    let line = element.child(&Name::dav("status"))?.text();
    let (_, status) = line.trim().split_once(' ')?;
    (!status.trim_start().starts_with('2')).then(|| status.to_owned())
}

fn children(parent: Element, name: Name) -> impl Iterator<Item = Element> {
    elements(parent).filter(move |child| child.name == name)
}

fn elements(parent: Element) -> impl Iterator<Item = Element> {
    parent.children.into_iter().filter_map(|node| match node {
        Node::Element(element) => Some(element),
        Node::Text(_) => None,
    })
}

//! The reports about principals (RFC 3744 section 9), and `expand-property` (RFC 3253 section 3.8).

use super::asked::Asked;
use super::filter::{bounded, named};
use super::listing::respond_all;
use super::multistatus::{Propstats, failure, over_limit};
use super::page::{Flow, Page};
use super::properties;
use super::target::{Scope, Target};
use super::text_match::TextMatch;
use crate::collection::Rights;
use crate::context::Person;
use crate::error::Error;
use crate::limits::dav::NESTED_RESPONSES_MAX;
use crate::path::Path;
use crate::request::{Method, Request};
use crate::response::Response;
use crate::xml::{Element, Name, Node, Writer};

/// A `principal-property-search`.
pub(super) struct PrincipalSearch {
    conditions: Vec<(Name, TextMatch)>,
    /// Apple's clients send `test="anyof"`; the RFC knows only all.
    is_any: bool,
}

impl PrincipalSearch {
    pub fn parse(root: &Element) -> Result<PrincipalSearch, Error> {
        let mut conditions = Vec::new();
        for search in named(bounded(root)?, "property-search") {
            let missing = || Error::bad_request("A property-search has no match.");
            let text = search.child(&Name::dav("match")).ok_or_else(missing)?;
            for property in named(search, "prop").flat_map(Element::elements) {
                conditions.push((property.name.clone(), TextMatch::parse(text)?));
            }
        }
        Ok(PrincipalSearch { conditions, is_any: root.attribute("test") == Some("anyof") })
    }

    fn holds(&self, scope: Scope<'_>, person: &Person) -> bool {
        let mut results = self.conditions.iter().map(|(name, text)| {
            let nodes = properties::of_principal(scope, person, name).unwrap_or_default();
            let values = Vec::from_iter(nodes.into_iter().map(|node| match node {
                Node::Text(text) => text,
                Node::Element(element) => element.text(),
            }));
            text.holds(values.iter().flat_map(|value| [value.as_str(), value.trim_start_matches("mailto:")]))
        });
        if self.is_any && !self.conditions.is_empty() { results.any(|it| it) } else { results.all(|it| it) }
    }
}

/// The texts that a `principal-property-search` looks for, in lower case and without `mailto:`. They let the caller
/// choose `Context::others` from a large directory. Empty for any other request.
pub fn principal_terms(request: &Request) -> Vec<String> {
    let root = (request.method == Method::Report).then(|| Element::parse(&request.body).ok()).flatten();
    let root = root.filter(|root| root.name == Name::dav("principal-property-search") && bounded(root).is_ok());
    let texts = root.iter().flat_map(|root| named(root, "property-search")).flat_map(|it| named(it, "match"));
    let mut terms: Vec<String> =
        texts.map(|text| text.text().trim().to_lowercase().trim_start_matches("mailto:").to_owned()).collect();
    terms.sort();
    terms.dedup();
    terms
}

/// Searches the principals from any URL, since there is only one collection of them.
pub(super) fn search(
    scope: Scope<'_>,
    asked: &Asked,
    search: &PrincipalSearch,
    page: &mut Page,
) -> Result<Flow, Error> {
    let found = scope.people().filter(|person| search.holds(scope, person));
    respond_all(scope, found.cloned().map(Target::Principal).collect(), asked, page)
}

/// The answer to `principal-search-property-set`.
pub(super) fn searchable_properties() -> Response {
    let searchable = [
        (Name::dav("displayname"), "Name"),
        (Name::caldav("calendar-user-address-set"), "Calendar user addresses"),
        (Name::calendarserver("email-address-set"), "Email addresses"),
    ];
    let new = |local: &'static str| Element::new(Name::dav(local));
    let properties = searchable.map(|(name, description)| {
        let description = new("description").with_attribute("xml:lang", "en").with_text(description);
        new("principal-search-property").with(new("prop").with(Element::new(name))).with(description)
    });
    Response::xml(200, &new("principal-search-property-set").with_all(properties))
}

/// `principal-match`: the user's principal, or the children whose property `by` names it.
pub(super) fn matching(
    scope: Scope<'_>,
    target: &Target,
    asked: &Asked,
    by: Option<&Name>,
    page: &mut Page,
) -> Result<Flow, Error> {
    let Some(by) = by else {
        let has_user = matches!(target, Target::Root | Target::Principals | Target::Principal(_));
        let user = has_user.then(|| Target::Principal(scope.context.user.clone()));
        return respond_all(scope, Vec::from_iter(user), asked, page);
    };
    let user = Element::href(&Path::Principal(scope.user()).href());
    let mut found = Vec::new();
    for child in target.children(scope)? {
        let property = properties::property(scope, &child, &properties::dead(scope, &child)?, by)?;
        if property.is_some_and(|property| property.elements().any(|href| *href == user)) {
            found.push(child);
        }
    }
    respond_all(scope, found, asked, page)
}

/// `expand-property`, on the request's target alone.
pub(super) fn expand(scope: Scope<'_>, target: &Target, root: &Element, page: &mut Page) -> Result<Flow, Error> {
    let mut expansion = Expansion { scope, responses: 0 };
    expansion.respond(target, &scope.request.href(), root, &mut page.out)?;
    Ok(Flow::Done)
}

struct Expansion<'a> {
    scope: Scope<'a>,
    /// Nested ones so far.
    responses: usize,
}

impl Expansion<'_> {
    /// Writes the response with the properties that the `property` children of `wanted` name.
    fn respond(&mut self, target: &Target, href: &str, wanted: &Element, out: &mut Writer) -> Result<(), Error> {
        let mut asked: Vec<(Name, &Element)> = Vec::new();
        for property in named(wanted, "property") {
            let namespace = property.attribute("namespace").unwrap_or(Name::DAV);
            let name = property.attribute("name").and_then(|local| Name::checked(namespace, local));
            let name = name.ok_or_else(|| Error::bad_request("A property has no valid name."))?;
            if asked.iter().all(|(other, _)| *other != name) {
                asked.push((name, property));
            }
        }
        let dead = properties::dead(self.scope, target)?;
        let mut propstats = Propstats::default();
        for (name, nested) in &asked {
            match properties::property(self.scope, target, &dead, name)? {
                None => propstats.missing.push(name),
                Some(value) if nested.elements().next().is_none() => propstats.found.element(&value),
                Some(value) => {
                    propstats.found.open(name);
                    value.elements().try_for_each(|child| self.replace(child, nested, &mut propstats.found))?;
                    propstats.found.close(name);
                }
            }
        }
        propstats.write(out, href, self.scope.request.headers.prefers("return=minimal"));
        Ok(())
    }

    /// Writes the response about an href in its place, and any other element as it is.
    fn replace(&mut self, element: &Element, wanted: &Element, out: &mut Writer) -> Result<(), Error> {
        if element.name != Name::dav("href") {
            out.element(element);
            return Ok(());
        }
        self.responses += 1;
        if self.responses > NESTED_RESPONSES_MAX {
            return Err(over_limit());
        }
        let href = element.text();
        let path = Path::parse(href.trim()).filter(|path| !matches!(path, Path::Resource(..)));
        match path.ok_or_else(Error::forbidden).and_then(|path| Target::of(self.scope, &path)) {
            Ok(Target::Collection(it)) if it.collection.rights < Rights::Read => {
                failure(out, &href, &Error::forbidden())
            }
            Ok(target) => self.respond(&target, &href, wanted, out)?,
            Err(error) => failure(out, &href, &error),
        }
        Ok(())
    }
}

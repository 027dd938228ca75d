//! Names the aliases, forwardings and catch-alls that an address passes, by watching the walk that delivery makes.
//!
//! [`Steps`] collects the steps of one part of an explanation.

use crate::limits::admin::{EXPLAINED_NAMES_MAX, EXPLAINED_STEPS_MAX};
use mail_api::admin::{GROUP_PREFIX, RouteStep, RouteStepKind as Kind, RouteStepKind};
use mail_core::directory::routing::{ROLES, Routing, Rule};
use model::directory::postmaster::stands_in_for;
use model::directory::view::{self, Routes};
use model::directory::visitor::{Hop, Next, Visitor};
use model::directory::{domain_of, groups, masks};
use model::{Read, ReadError};
use std::collections::BTreeMap;

/// A sentence about an address that the walk has met at some depth.
struct Sentence {
    met: String,
    depth: usize,
    kind: Kind,
    subject: String,
    text: String,
}

struct Narrator<'a> {
    rows: &'a dyn Read,
    routing: &'a Routing,
    sentences: Vec<Sentence>,
}

/// The nearest addresses first, each once, from a normalised address. Groups are named, but not entered.
pub(super) fn describe(rows: &dyn Read, routing: &Routing, address: &str, steps: &mut Steps) -> Result<(), ReadError> {
    let mut narrator = Narrator { rows, routing, sentences: Vec::new() };
    view::trace(rows, address, routing, &mut narrator)?;
    narrator.sentences.sort_by_key(|sentence| sentence.depth);

    let mut told = BTreeMap::<String, Vec<Kind>>::new();
    for Sentence { met, kind, subject, text, .. } in narrator.sentences {
        if steps.is_full() && !told.contains_key(&met) {
            steps.add(Kind::Omitted, &met, "Further aliases and forwardings are not shown.".to_owned());
            break;
        }
        let kinds = told.entry(met).or_default();
        if !kinds.contains(&kind) {
            kinds.push(kind);
            steps.add(kind, &subject, text);
        }
    }
    Ok(())
}

impl Visitor for Narrator<'_> {
    fn hop(&mut self, address: &str, depth: usize, hop: Hop<'_>) -> Result<Next, ReadError> {
        let local = address.rsplit_once('@').map_or(address, |(local, _)| local);
        let (kind, subject, text) = match hop {
            Hop::Group => return Ok(Next::Stop),
            Hop::DomainAlias { main } => {
                let own = domain_of(address);
                (Kind::DomainAlias, address, format!("{own} is an alias of {main}, so {address} means {local}@{main}."))
            }
            Hop::Routed { form } if !self.routing.diverts(form, true) => {
                let text = format!("{form} is no account or alias here, and its domain has split delivery.");
                (Kind::SplitDomain, form, text)
            }
            Hop::Reserved => {
                let text =
                    format!("{address} has the form of a masked address, so no catch-all or split delivery takes it.");
                (Kind::Alias, address, text)
            }
            Hop::CatchAll { target } => {
                let text = format!("{address} is no account or alias, so the catch-all passes its mail to {target}.");
                (Kind::CatchAll, address, text)
            }
            Hop::Unknown if ROLES.contains(&local) || (depth > 0 && stands_in_for(address)) => {
                let text = format!(
                    "{address} is no account or alias, so the postmaster or the first administrator gets its mail."
                );
                (Kind::Postmaster, address, text)
            }
            Hop::Mask(mask) => {
                let text = format!("{} is a masked address of {}.", mask.address, holder(self.rows, mask)?);
                (Kind::Alias, mask.address.as_str(), text)
            }
            Hop::Alias { name, targets } => (Kind::Alias, name, format!("{name} is an alias of {}.", some_of(targets))),
            Hop::Forwarding { name, forward, .. } => {
                let copy = if forward.keeps_copy { ", and keeps a copy" } else { "" };
                (Kind::Forwarding, name, format!("{name} forwards its mail to {}{copy}.", some_of(&forward.targets)))
            }
            Hop::Routed { .. } | Hop::Unknown | Hop::Mailbox(_) => return Ok(Next::Follow),
        };

        self.sentences.push(Sentence { met: address.to_owned(), depth, kind, subject: subject.to_owned(), text });
        Ok(Next::Follow)
    }
}

fn holder(rows: &dyn Read, mask: &masks::Mask) -> Result<String, ReadError> {
    Ok(match mask.holder(rows)? {
        Some((_, row)) if mask.is_served(rows, &row.address)? => format!("{}, and {}", row.address, mask.state.name()),
        Some(_) => "an account that has left this tenant".to_owned(),
        None => "a removed account".to_owned(),
    })
}

fn some_of(targets: &[String]) -> String {
    let shown = |to: &String| groups::of_target(to).map_or_else(|| to.clone(), |name| format!("{GROUP_PREFIX}{name}"));
    let names = Vec::from_iter(targets.iter().take(EXPLAINED_NAMES_MAX).map(shown)).join(", ");
    match targets.len().saturating_sub(EXPLAINED_NAMES_MAX) {
        0 => names,
        more => format!("{names} and {more} more"),
    }
}

#[derive(Default)]
pub(super) struct Steps(pub Vec<RouteStep>);

impl Steps {
    pub fn add(&mut self, kind: RouteStepKind, address: &str, text: String) {
        self.add_by(None, kind, address, text);
    }

    /// A rule is written without the login of its host.
    pub fn add_by(&mut self, rule: Option<&Rule>, kind: RouteStepKind, address: &str, text: String) {
        self.0.push(RouteStep { kind, address: address.to_owned(), text, rule: rule.map(ToString::to_string) });
    }

    pub fn is_full(&self) -> bool {
        self.0.len() >= EXPLAINED_STEPS_MAX
    }
}

//! Gives the copy in each mailbox a Delivered-To field (RFC 9228). Recipients must not learn of each other, so each envelope
//! address gets a body of its own. A message for one address has the field from its reception and is not copied.

use super::Delivery;
use crate::limits::{DELIVERED_TO_COPIES_BYTES_MAX, TRACE_FIELDS_BYTES_MAX};
use crate::mailbox::source::MessageSource;
use crate::optional::Step;
use crate::recipients::LocalTarget;
use crate::scripts::Arrival;
use cluster::Bodies;
use cluster::runtime::blocking;
use model::{BodyRef, Feature};
use protocols::mime::{fields, read_range};
use protocols::smtp::received::delivered_to;
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

impl Delivery {
    /// Stages the targets' own copies. When that fails, or would exceed [`DELIVERED_TO_COPIES_BYTES_MAX`], they share the body
    /// as it is (I16).
    pub async fn add_delivered_to(&self, arrival: &Arrival, targets: &mut [LocalTarget]) {
        if arrival.body.inline.as_deref().is_some_and(|bytes| insertion_point(bytes).is_none()) {
            return;
        }
        // Only a filing entry carries several bodies.
        if self.filters.is_none() || !self.cluster.supports(Feature::Filing).await {
            return;
        }
        let added: Vec<String> = targets.iter().map(|target| delivered_to(&target.recipient)).collect();
        let (bodies, body) = (self.cluster.bodies(), arrival.body.clone());
        let staged = blocking(move || stage_copies(&bodies, &body, &added)).await;
        match staged.unwrap_or_else(|error| Err(error.into())) {
            Ok(copies) => targets.iter_mut().zip(copies).for_each(|(target, copy)| target.body = Some(copy)),
            Err(error) => Step::DeliveredTo.report_failure(arrival.id, error),
        }
    }
}

/// A copy of the body for each of `added`, in order; empty when the body is to be shared. Blocks.
fn stage_copies(bodies: &Arc<Bodies>, body: &BodyRef, added: &[String]) -> io::Result<Vec<BodyRef>> {
    let source = MessageSource::of(bodies, body);
    let top = read_range(&mut &source, 0..body.size, TRACE_FIELDS_BYTES_MAX)?;
    let Some(at) = insertion_point(&top) else { return Ok(Vec::new()) };
    let mut copies: BTreeMap<&String, Option<BodyRef>> = added.iter().map(|fields| (fields, None)).collect();
    if body.size.saturating_mul(copies.len().saturating_sub(1) as u64) > DELIVERED_TO_COPIES_BYTES_MAX {
        return Ok(Vec::new());
    }
    for (fields, copy) in &mut copies {
        let mut staged = bodies.stage();
        staged.write(&top[..at])?;
        staged.write(fields.as_bytes())?;
        source.pieces(at as u64..body.size, &mut |piece| staged.write(piece))?;
        *copy = Some(staged.finish()?);
    }
    Ok(added.iter().filter_map(|fields| copies.get(fields)?.clone()).collect())
}

/// The end of the leading Return-Path field; `None` without one, or when Delivered-To follows it already.
fn insertion_point(message: &[u8]) -> Option<usize> {
    let mut top = fields(message);
    let return_path = top.next().filter(|field| field.is("Return-Path"))?;
    top.next().is_none_or(|field| !field.is("Delivered-To")).then_some(return_path.whole.len())
}

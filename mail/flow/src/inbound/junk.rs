//! Turns the reasons against an arriving message into its verdict, and the verdict into its route.

use super::Inbound;
use super::forwarding::Forwarding;
use super::spool::{Spool, is_local};
use crate::delivery::Withheld;
use futures::future::BoxFuture;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::judge::{Assessment, Content};
use mail_junk::spam::sender::Sender;
use model::directory::view::Target;
use spam::reason::{Cause, Points};
use spam::{Excerpt, Reason, Verdict};
use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

/// What the session needs of a verdict after the message is complete.
#[derive(Default)]
pub struct Judged {
    /// With several accounts, by the verdict for the cluster as a whole.
    pub is_junk: bool,
    /// Forwarding that waits for an operator.
    pub withheld: Option<Withheld>,
    /// Delivery can use it while it is held here.
    content: Option<Arc<Content>>,
}

impl Judged {
    /// What the spam filter has read.
    pub fn excerpt(&self) -> Option<&Excerpt> {
        self.content.as_deref().map(|(parsed, _)| &parsed.excerpt)
    }
}

/// Without the spam filter all recipients share one verdict. `threshold` is `None` for a message that is not scored.
pub fn judge_unfiltered(spool: &mut Spool, reasons: Vec<Reason>, threshold: Option<Points>) -> Judged {
    let verdict = Verdict::of(reasons, threshold.unwrap_or(Points(i32::MAX)));
    let mut withheld = None;
    if verdict.is_spam {
        let decisive = verdict.reasons.iter().find_map(|reason| match reason.cause {
            Cause::DmarcQuarantine => Some("it failed DMARC and the policy is quarantine".to_owned()),
            Cause::Milter => Some("a milter marked it as spam".to_owned()),
            _ => None,
        });
        let targets = spool.deliver_to_junk(&decisive.unwrap_or_else(|| format!("of its {}", verdict.summary())));
        withheld = withheld_from(targets, spool, &verdict);
    }
    Judged { is_junk: verdict.is_spam, withheld, content: None }
}

/// An archive gets spam too.
fn withheld_from(mut targets: BTreeSet<Target>, spool: &Spool, verdict: &Verdict) -> Option<Withheld> {
    targets.retain(|target| !spool.is_archive(target));
    (!targets.is_empty()).then(|| Withheld { targets, summary: verdict.summary() })
}

/// Records the verdict of the only account in the message. With several accounts it records the cluster's, from whose
/// shared reasons delivery derives that of each.
///
/// # Errors
/// When the staged body is lost.
pub fn judge<'a>(
    services: &'a Inbound,
    filter: &'a SpamFilter,
    spool: &'a mut Spool,
    reasons: Vec<Reason>,
) -> BoxFuture<'a, io::Result<Judged>> {
    Box::pin(async move {
        let mut assessment = Assessment { id: spool.id(), content: None, reasons };
        if let Some(parsed) = spool.parse(filter).await? {
            let (sender, dns) = (Sender::of(&parsed.excerpt, spool.results()), &*services.screening.dns);
            assessment.reasons.extend(filter.judge.content_reasons(spool.id(), &parsed, &sender, dns).await);
            let content = assessment.content.insert(Arc::new((parsed, sender)));
            if spool.only_account().is_none() && !spool.is_editable() {
                filter.judge.share_content(spool.id(), content);
            }
        }
        let mut withheld = None;
        if !spool.given().iter().all(|to| to.targets.iter().all(is_local)) {
            let general = filter.judge.verdict(&assessment, None).await;
            let forwarding = Forwarding { services, filter, assessment: &assessment, general: &general };
            let targets = Box::pin(forwarding.withhold(spool)).await?;
            withheld = withheld_from(targets, spool, &general);
        }
        let verdict = filter.judge.verdict(&assessment, spool.only_account()).await;
        spool.add_score(verdict.field());
        Ok(Judged { is_junk: verdict.is_spam, withheld, content: assessment.content })
    })
}

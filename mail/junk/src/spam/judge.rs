//! Gathers the reasons for a message, and then for each account, and has [`Verdict::of`] decide.
//! A step that fails contributes no reasons (I16).

use super::sender::Sender;
use crate::spam::FilterNode;
use crate::spam::Samples;
use crate::spam::evidence::Evidence;
use cluster::runtime::blocking;
use futures::future::BoxFuture;
use mail_core::accounts::Account;
use mail_core::dns::Resolver;
use mail_core::optional::Step;
use model::{AccountId, MessageId};
use protocols_base::mime::ReadAt;
use spam::reason::{Cause, Points};
use spam::{Excerpt, Features, Reason, Verdict};
use std::io;
use std::sync::Arc;

/// Gathers the reasons for a verdict. Clones share its caches.
#[derive(Clone)]
pub struct Judge {
    pub(super) node: Arc<FilterNode>,
    pub(super) samples: Samples,
    pub(super) evidence: Arc<Evidence>,
}

/// The threshold while `junk-score` is not set.
pub const JUNK_SCORE_DEFAULT: u32 = 5;

/// What the filter reads of a message.
pub struct Parsed {
    /// Its text, links and names.
    pub excerpt: Excerpt,
    features: Features,
    /// Of the rules that need only the message.
    reasons: Vec<Reason>,
    /// Counts if the sender checks fail.
    forgery: Option<Reason>,
    /// Counts only through the model.
    prior: Points,
}

/// A message as the filter has read it, and its author.
pub type Content = (Parsed, Sender);

/// What is known of a message before an account is considered.
pub struct Assessment {
    /// The message.
    pub id: MessageId,
    /// `None` when it could not be parsed.
    pub content: Option<Arc<Content>>,
    /// Those that are the same for all accounts.
    pub reasons: Vec<Reason>,
}

impl Parsed {
    /// Blocks.
    pub(super) fn read(source: &mut dyn ReadAt) -> io::Result<Parsed> {
        let excerpt = Excerpt::read(source)?;
        let (reasons, forgery) = (spam::rules::of_message(&excerpt), spam::rules::of_forgery(&excerpt));
        let prior = spam::prior::points(&excerpt);
        Ok(Parsed { features: Features::of(&excerpt), reasons, forgery, prior, excerpt })
    }
}

impl Judge {
    /// Parses a message; `None` after a failure, which is logged and counted. Blocks.
    pub fn parse(&self, id: MessageId, source: &mut dyn ReadAt) -> Option<Parsed> {
        let read = || Parsed::read(source).inspect_err(|error| Step::Score.report_failure(id, error)).ok();
        self.count_failure(Step::Score.run(id, read).flatten())
    }

    /// The reasons in a message's content that are the same for all accounts.
    pub async fn content_reasons(
        &self,
        id: MessageId,
        parsed: &Parsed,
        sender: &Sender,
        dns: &dyn Resolver,
    ) -> Vec<Reason> {
        let listed = Step::Score.run_async(id, self.uribl_reasons(dns, &parsed.excerpt, sender)).await;
        [parsed.reasons.clone(), self.count_failure(listed).unwrap_or_default()].concat()
    }

    /// The verdict for an account, or without one for the cluster as a whole.
    pub fn verdict<'a>(&'a self, assessment: &'a Assessment, account: Option<AccountId>) -> BoxFuture<'a, Verdict> {
        Box::pin(async move {
            let Assessment { id, content, reasons } = assessment;
            let without_content = || Verdict::of(reasons.clone(), self.node.threshold());
            let Some((parsed, sender)) = content.as_deref() else { return without_content() };
            let verdict = Step::Score.run_async(*id, self.decide(parsed, sender, reasons.clone(), account)).await;
            self.count_failure(verdict).unwrap_or_else(without_content)
        })
    }

    /// The verdict that a message would get now, even with the filter off. If it is a stored copy, what was found about
    /// its connection and sender on arrival counts too.
    ///
    /// # Errors
    /// When it cannot be parsed.
    pub async fn explain(
        &self,
        message: Vec<u8>,
        account: Option<AccountId>,
        dns: &dyn Resolver,
    ) -> io::Result<Verdict> {
        let read = blocking(move || {
            let parsed = Parsed::read(&mut message.as_slice())?;
            Ok::<_, io::Error>((Sender::of_stored(&parsed.excerpt, &message), parsed, Verdict::read(&message)))
        });
        let (sender, parsed, recorded) = read.await??;
        let mut reasons = recorded.map(|verdict| verdict.shared_reasons()).unwrap_or_default();
        reasons.retain(|reason| !reason.cause.is_of_content());
        reasons.extend_from_slice(&parsed.reasons);
        reasons.extend(self.uribl_reasons(dns, &parsed.excerpt, &sender).await);
        Ok(self.decide(&parsed, &sender, reasons, account).await)
    }

    async fn decide(
        &self,
        parsed: &Parsed,
        sender: &Sender,
        mut reasons: Vec<Reason>,
        id: Option<AccountId>,
    ) -> Verdict {
        if reasons.iter().any(|reason| matches!(reason.cause, Cause::DmarcFail | Cause::Unauthenticated)) {
            reasons.extend(parsed.forgery.clone());
            spam::rules::weigh_forged_link(&mut reasons);
        }
        // Delivery reports an account that cannot be looked up.
        let row = id.and_then(|id| self.node.directory.account_by_id(id).ok().flatten());
        let account = id.zip(row).map(|(id, row)| Account::of(id, row));
        reasons.extend(self.account_reasons(account.as_ref(), &parsed.excerpt, sender).await);
        let model = self.samples.trained_model().await;
        reasons.extend(model.reasons(id.map(|id| id.0), &parsed.features, parsed.prior));
        let verdict = Verdict::of(reasons, self.node.threshold());
        let Some(account) = account.filter(|_| verdict.can_be_rescued()) else { return verdict };
        let rescuing = self.rescuing_reasons(&account, &parsed.excerpt, sender).await;
        Verdict::of([verdict.reasons, rescuing].concat(), verdict.threshold)
    }

    fn count_failure<T>(&self, result: Option<T>) -> Option<T> {
        self.node.metrics.spam.failures.add(result.is_none().into());
        result
    }
}

impl FilterNode {
    pub fn threshold(&self) -> Points {
        Points::whole(self.settings.current().junk_score.unwrap_or(JUNK_SCORE_DEFAULT))
    }
}

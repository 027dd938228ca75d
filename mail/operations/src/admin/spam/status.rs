//! Collects the rates of all nodes and the state of this node's model.

use crate::admin::Admin;
use crate::admin::console::history;
use crate::admin::console::peers::Peers;
use mail_api::admin::{AdminError, History, HistorySpan, SpamFigures, SpamSamples, SpamStatus};
use mail_core::history::merge;
use mail_core::history::weeks::spam_weeks;
use mail_junk::spam::origin_name;
use model::directory::spam::{Label, all_learned};
use model::directory::view;
use model::{AccountId, Read, ReadError};
use std::collections::BTreeMap;

pub async fn report(admin: &Admin) -> Result<SpamStatus, AdminError> {
    let (filter, peers) = (&admin.services.spam, Peers::all(admin).await?);
    let (model, day, month) = futures::join!(
        filter.samples.caught_up(),
        history::rings(&peers, HistorySpan::Day),
        history::rings(&peers, HistorySpan::Month),
    );
    let (model, now) = (model.unwrap_or_else(|_| filter.samples.model()), admin.services.clock.now());
    let weeks = spam_weeks(now, &month);
    let (day, month) = (merge(HistorySpan::Day, now, &day), merge(HistorySpan::Month, now, &month));
    let (origins, distrusted) = (admin.read_directory(origins).await?, model.distrusted());
    let distrusted = admin.read_directory(move |rows| addresses(rows, &distrusted)).await?;
    Ok(SpamStatus {
        enabled: filter.is_on(),
        threshold: filter.node.threshold().as_f64(),
        ready: model.is_ready(),
        samples_needed: spam::limits::SAMPLES_MIN as u64,
        spam_lacking: model.lacking(spam::Label::Spam),
        ham_lacking: model.lacking(spam::Label::Ham),
        spam_samples: origins.iter().map(|origin| origin.spam).sum(),
        ham_samples: origins.iter().map(|origin| origin.ham).sum(),
        origins,
        distrusted,
        digest: format!("{:016x}", model.digest()),
        day: figures(&day),
        month: figures(&month),
        weeks,
        missing: day.missing,
    })
}

fn origins(rows: &dyn Read) -> Result<Vec<SpamSamples>, ReadError> {
    let mut origins = BTreeMap::new();
    for learned in all_learned(rows)? {
        let empty = || SpamSamples { origin: origin_name(learned.origin).to_owned(), spam: 0, ham: 0 };
        let samples = origins.entry(learned.origin).or_insert_with(empty);
        match learned.label {
            Label::Spam => samples.spam += 1,
            Label::Ham => samples.ham += 1,
        }
    }
    Ok(origins.into_values().collect())
}

fn addresses(rows: &dyn Read, accounts: &[u64]) -> Result<Vec<String>, ReadError> {
    let found = accounts.iter().filter_map(|id| view::account(rows, AccountId(*id)).transpose());
    found.map(|row| Ok(row?.address)).collect()
}

fn figures(history: &History) -> SpamFigures {
    SpamFigures {
        judged_spam: history.judged_spam.iter().flatten().sum(),
        judged_ham: history.judged_ham.iter().flatten().sum(),
        corrected_to_spam: history.corrected_to_spam.iter().flatten().sum(),
        corrected_to_ham: history.corrected_to_ham.iter().flatten().sum(),
    }
}

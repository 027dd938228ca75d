//! The replies of the spam filter, for people.

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::show;
use crate::cli::operation::status::spam_filter;
use mail_api::admin::{
    SpamFigures, SpamHold, SpamLearned, SpamListEntry, SpamReason, SpamStatus, SpamVerdict, SpamWeek,
};
use node_server::terminal::table;

pub fn status(status: &SpamStatus) -> String {
    let SpamStatus { threshold, spam_samples, ham_samples, digest, .. } = status;
    let (spam, ham) = (status.spam_lacking, status.ham_lacking);
    let silent = format!("needs {spam} more spam and {ham} more ham; until then only the built-in rules work");
    let mut text = format!("filter     {}\nthreshold  {threshold}\n", spam_filter(status.enabled));
    text += &format!("model      {}\n", if status.ready { "ready" } else { &silent });
    text += &format!("samples    {spam_samples} spam, {ham_samples} ham\ndigest     {digest}\n");
    for account in &status.distrusted {
        text += &format!("note       the samples of {account} contradict the others' and count only for itself\n");
    }
    for node in &status.missing {
        text += &format!("note       node {node} did not answer, so its figures are left out\n");
    }
    let titles = |titles: &[&str]| Vec::from_iter(titles.iter().map(|title| (*title).to_owned()));
    let heading = titles(&["PERIOD", "JUDGED", "JUNKED", "MOVED INTO JUNK", "MOVED OUT"]);
    let mut rows = vec![heading, figures("24 hours", &status.day), figures("30 days", &status.month)];
    rows.extend(status.weeks.iter().map(week));
    text += &format!("\n{}Mistakes that nobody moved are not counted, nor the share of removed nodes.\n", table(&rows));
    if !status.origins.is_empty() {
        let mut rows = vec![titles(&["ORIGIN", "SPAM", "HAM"])];
        rows.extend(status.origins.iter().map(|of| vec![of.origin.clone(), of.spam.to_string(), of.ham.to_string()]));
        text += &format!("\n{}", table(&rows));
    }
    text
}

fn figures(period: &str, figures: &SpamFigures) -> Vec<String> {
    let SpamFigures { judged_spam, judged_ham, corrected_to_spam, corrected_to_ham } = *figures;
    let judged = judged_spam + judged_ham;
    let spam = format!("{judged_spam} ({:.1} %)", 100.0 * judged_spam as f64 / judged.max(1) as f64);
    vec![period.to_owned(), judged.to_string(), spam, corrected_to_spam.to_string(), corrected_to_ham.to_string()]
}

fn week(week: &SpamWeek) -> Vec<String> {
    let monday = week.from.split('T').next().unwrap_or_default();
    let running = (!week.over).then(|| "so far".to_owned());
    let gaps = (!week.gaps.is_empty()).then(|| format!("not fully recorded by {}", week.gaps.join(", ")));

    let mut row = figures(&format!("week of {monday}"), &week.figures);
    row.push(Vec::from_iter(running.into_iter().chain(gaps)).join("; "));
    row
}

pub fn verdict(SpamVerdict { spam, score, threshold, reasons }: &SpamVerdict) -> String {
    let row = |reason: &SpamReason| vec![format!("{:+6.1}", reason.points), reason.name.clone(), reason.detail.clone()];
    let (word, rows) = (if *spam { "spam" } else { "not spam" }, Vec::from_iter(reasons.iter().map(row)));
    format!("{word}: score {score}, threshold {threshold}\n{}", table(&rows))
}

pub fn learned_counts(SpamLearned { spam, ham, folders, correspondents, .. }: &SpamLearned) -> String {
    let (Some(folders), Some(correspondents)) = (folders, correspondents) else {
        return format!("{spam} spam, {ham} ham");
    };
    let folders = crate::cli::operation::status::count(*folders, "folder", "folders");
    let correspondents = crate::cli::operation::status::count(*correspondents, "correspondent", "correspondents");
    format!("{spam} spam, {ham} ham from {folders}, {correspondents}")
}

pub fn learned(learned: &SpamLearned) -> String {
    let mut text = format!("learned {}\n", learned_counts(learned));
    for (reason, number) in &learned.skipped {
        let reason = match reason.as_str() {
            "known" => "already learned",
            "own" => "own mail, drafts or this server's notices",
            "unconfirmed" => "filed by the filter and unread, deleted, or marked otherwise",
            "older" => "older than the messages that are learned from one account",
            other => other,
        };
        text += &format!("skipped {number}: {reason}\n");
    }
    text
}

pub fn entries(entries: &[SpamListEntry], how: Listing) -> Result<Exit, Failure> {
    show(entries, how, &["SCOPE", "LIST", "SENDER"], |entry| {
        let scope = entry.account.as_deref().or(entry.domain.as_deref()).unwrap_or("cluster");
        vec![scope.to_owned(), entry.list.name().to_owned(), entry.sender.clone()]
    })
}

pub fn holds(holds: &[SpamHold], how: Listing) -> Result<Exit, Failure> {
    let row = |hold: &SpamHold| vec![hold.account.clone(), hold.since.clone(), hold.detail.clone()];
    show(holds, how, &["ACCOUNT", "SINCE", "REASON"], row)
}

//! Why a queued message is held, or waits for the relay. A row keeps that in a recipient's `last_text`, and only this
//! file writes and parses those forms. Nodes of earlier releases parse them too, so they never change.

use mail_api::admin::QueueItem;
use model::queue::HELD;
use model::queue::row::QueueRow;
use protocols_smtp::{EnhancedCode, Reply};

const QUARANTINED: &str = "quarantined:";
/// Follows [`QUARANTINED`].
const NOT_FORWARDED: &str = "spam is not forwarded,";
const SALVAGED: &str = "salvaged from a diverged node; it may have been sent or removed already";
const TLS_REQUIRED: &str = " (TLS is required for relay authentication)";
const LOGIN_REFUSED: EnhancedCode = EnhancedCode::new(4, 7, 8);

/// Why a message is on hold. An operator's hold has no reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HoldReason<'a> {
    /// In quarantine until an operator decides, with a milter's reason or the junk score.
    Quarantine(&'a str),
    /// In quarantine until it expires, for the outside members of an alias. With the summary of its verdict.
    WithheldSpam(&'a str),
    /// The outgoing mail of its account is held.
    Account,
    /// It was to be sent later, and by then its account was disabled or removed.
    Leaver,
    /// In quarantine until an operator decides: a salvage has returned it, but it may have been sent or removed.
    Salvaged,
}

/// A fault of the relay or of its settings, for which mail waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RelayFault {
    /// The relay refuses the login, or demands one.
    Login,
    /// Its name has no address.
    Address,
    /// The customer's quota there is used up.
    Quota,
    /// Its TLS is not good enough for a login, with the status of the failure.
    Tls(EnhancedCode),
}

impl<'a> HoldReason<'a> {
    /// `None` unless the message is on hold now.
    pub fn of(row: &'a QueueRow) -> Option<Self> {
        // After an attempt the text is that of a remote host.
        let untried = row.recipients.first().filter(|_| row.attempts == 0);
        let quarantine = untried.and_then(|first| Self::parse_quarantine(&first.last_text));
        let salvaged = pending_texts(row).any(|text| text == SALVAGED).then_some(Self::Salvaged);
        salvaged
            .or(quarantine)
            .or_else(|| pending_texts(row).any(|text| text == QueueItem::LEAVER_TEXT).then_some(Self::Leaver))
            .or_else(|| was_held_with_account(row).then_some(Self::Account))
            .filter(|_| row.next_attempt_at == HELD)
    }

    /// As [`Self::of`], for a message in a listing.
    pub fn of_item(item: &'a QueueItem) -> Option<Self> {
        let untried = item.recipients.first().filter(|_| item.held && item.attempts == 0);
        let quarantine = untried.and_then(|first| Self::parse_quarantine(&first.said));
        let reason = |text: &str| if text == QueueItem::LEAVER_TEXT { Self::Leaver } else { Self::Account };
        let is_salvaged = item.held && item.recipients.iter().any(|to| to.said == SALVAGED);
        is_salvaged.then_some(Self::Salvaged).or(quarantine).or_else(|| item.account_hold().map(reason))
    }

    fn parse_quarantine(last_text: &'a str) -> Option<Self> {
        let reason = last_text.strip_prefix(QUARANTINED)?.trim_start();
        let summary = reason.strip_prefix(NOT_FORWARDED);
        Some(summary.map_or(Self::Quarantine(reason), |summary| Self::WithheldSpam(summary.trim_start())))
    }

    /// The `last_text` of the first pending recipient.
    pub fn last_text(self) -> String {
        if self == Self::Salvaged {
            return SALVAGED.to_owned();
        }
        let of_account = if self == Self::Leaver { QueueItem::LEAVER_TEXT } else { QueueItem::HELD_TEXT };
        self.quarantine_text().map_or_else(|| of_account.to_owned(), |text| format!("{QUARANTINED} {text}"))
    }

    /// Why it is in quarantine, if it is.
    pub fn quarantine_text(self) -> Option<String> {
        match self {
            // Quoted, or a milter could make the message expire.
            Self::Quarantine(reason) if reason.trim_start().starts_with(NOT_FORWARDED) => Some(format!("\"{reason}\"")),
            Self::Quarantine(reason) => Some(reason.to_owned()),
            Self::WithheldSpam(summary) => Some(format!("{NOT_FORWARDED} {summary}")),
            Self::Salvaged => Some(SALVAGED.to_owned()),
            Self::Account | Self::Leaver => None,
        }
    }
}

/// Holds a row as [`HoldReason::Salvaged`]. It keeps another hold, unless that ends with its account's.
pub fn hold_salvaged(row: &mut QueueRow) {
    if row.next_attempt_at == HELD && HoldReason::of(row) != Some(HoldReason::Account) {
        return;
    }
    row.next_attempt_at = HELD;
    if let Some(first) = row.recipients.iter_mut().find(|to| to.progress.is_pending()) {
        first.last_text = HoldReason::Salvaged.last_text();
    }
}

/// Whether the latest attempt ended in [`HoldReason::Account`]. The message may have been released since.
pub fn was_held_with_account(row: &QueueRow) -> bool {
    pending_texts(row).any(|text| text == QueueItem::HELD_TEXT)
}

impl RelayFault {
    /// The result of a recipient that waits for this fault.
    pub fn reply(self, text: String) -> Reply {
        match self {
            Self::Login => Reply::new(451, LOGIN_REFUSED, text),
            Self::Address | Self::Quota => Reply::new(451, EnhancedCode::new(4, 3, 5), text),
            Self::Tls(status) => Reply::new(451, status, text + TLS_REQUIRED),
        }
    }

    /// Whether a reply of this node is that of [`Self::Login`].
    pub fn is_of_login(reply: &Reply) -> bool {
        reply.enhanced() == Some(LOGIN_REFUSED)
    }

    /// The text of the fault for which a message waits. `None` while it is on hold.
    pub fn text_of(row: &QueueRow) -> Option<&str> {
        pending_texts(row).filter(|_| row.next_attempt_at != HELD).find_map(Self::text_in)
    }

    /// The text of the fault that a recipient's result names.
    pub fn text_in(result: &str) -> Option<&str> {
        // A result that quotes a host begins with its name instead.
        let (status, text) = result.strip_prefix("451 ")?.split_once(' ')?;
        (text.ends_with(TLS_REQUIRED) || matches!(status, "4.7.8" | "4.3.5")).then_some(text)
    }
}

fn pending_texts(row: &QueueRow) -> impl Iterator<Item = &str> {
    row.recipients.iter().filter(|to| to.progress.is_pending()).map(|to| to.last_text.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::BodyHash;
    use model::queue::row::{Content, DsnEnvelope, Notify, Progress, QueueRecipient};

    fn row(next_attempt_at: u64, attempts: u32, last_text: &str) -> QueueRow {
        let recipient = QueueRecipient {
            address: "bob@example.net".into(),
            original: None,
            notify: Notify::default(),
            progress: Progress::Pending,
            last_text: last_text.into(),
        };
        QueueRow {
            sender: "ann@example.org".into(),
            dsn: DsnEnvelope::default(),
            content: Content::default(),
            accepted_at: 0,
            expires_at: 1,
            next_attempt_at,
            attempts,
            delay_told: false,
            hash: BodyHash([0; 32]),
            size: 1,
            lease: None,
            recipients: vec![recipient],
        }
    }

    #[test]
    fn holds_are_stored_as_earlier_releases_store_them() {
        let spam = HoldReason::WithheldSpam("junk score 9: model=9");
        for (reason, attempts, stored) in [
            (HoldReason::Quarantine("Eicar"), 0, "quarantined: Eicar"),
            (spam, 0, "quarantined: spam is not forwarded, junk score 9: model=9"),
            (HoldReason::Account, 1, "held with its account's outgoing mail; see: mailnode spam held"),
            (HoldReason::Leaver, 1, "held because its account was disabled or removed when it was due"),
        ] {
            assert_eq!(reason.last_text(), stored);
            assert_eq!(HoldReason::of(&row(HELD, attempts, stored)), Some(reason));
            let released = row(0, attempts, stored);
            assert_eq!(HoldReason::of(&released), None);
            assert_eq!(was_held_with_account(&released), reason == HoldReason::Account);
        }
        assert_eq!(HoldReason::of(&row(HELD, 0, "")), None);
    }

    #[test]
    fn a_doubtful_row_is_held_until_an_operator_decides() {
        for (mut row, reason) in [
            (row(5, 3, "451 4.4.1 connecting"), HoldReason::Salvaged),
            (row(HELD, 1, QueueItem::HELD_TEXT), HoldReason::Salvaged),
            (row(HELD, 0, "quarantined: Eicar"), HoldReason::Quarantine("Eicar")),
        ] {
            hold_salvaged(&mut row);
            assert_eq!(HoldReason::of(&row), Some(reason));
            assert!(reason.quarantine_text().is_some());
        }
    }

    #[test]
    fn a_listed_message_has_the_reason_of_its_row() {
        let (spam, salvaged) = (HoldReason::WithheldSpam("junk score 9"), HoldReason::Salvaged);
        for reason in [HoldReason::Quarantine("Eicar"), spam, HoldReason::Account, HoldReason::Leaver, salvaged] {
            let (address, state, said) = ("bob@example.net".into(), "pending".into(), reason.last_text());
            let recipients = vec![mail_api::admin::RecipientItem { address, state, said, relay: None }];
            let item = QueueItem { held: true, recipients, ..QueueItem::default() };
            assert_eq!(HoldReason::of_item(&item), Some(reason));
            assert_eq!(HoldReason::of_item(&QueueItem { held: false, ..item }), None);
        }
    }

    #[test]
    fn the_words_of_a_milter_or_a_host_never_make_a_message_expire() {
        for said in ["spam is not forwarded, junk score 9: model=9", " \n\u{a0}spam is not forwarded,"] {
            let stored = HoldReason::Quarantine(said).last_text();
            assert_eq!(stored, format!("quarantined: \"{said}\""));
            assert!(matches!(HoldReason::of(&row(HELD, 0, &stored)), Some(HoldReason::Quarantine(_))));
        }
        assert_eq!(HoldReason::of(&row(HELD, 1, "quarantined: spam is not forwarded, x")), None);
        // An interim result, which counts no attempt, of a host that is called "quarantined".
        let noted = row(HELD, 0, "quarantined: 451 spam is not forwarded, x");
        assert!(!matches!(HoldReason::of(&noted), Some(HoldReason::WithheldSpam(_))));
    }

    #[test]
    fn relay_faults_are_stored_as_earlier_releases_store_them() {
        let tls = RelayFault::Tls(EnhancedCode::new(4, 7, 5));
        for (fault, stored) in [
            (RelayFault::Login, "451 4.7.8 r"),
            (RelayFault::Address, "451 4.3.5 r"),
            (RelayFault::Quota, "451 4.3.5 r"),
            (tls, "451 4.7.5 r (TLS is required for relay authentication)"),
        ] {
            assert_eq!(fault.reply("r".into()).to_string(), stored);
            assert_eq!(RelayFault::text_of(&row(0, 1, stored)), stored.get("451 4.7.8 ".len()..));
            assert_eq!(RelayFault::text_of(&row(HELD, 1, stored)), None);
        }
        for other in ["451 4.4.1 connecting", "mx.example.net: 451 4.7.8 r"] {
            assert_eq!(RelayFault::text_of(&row(0, 1, other)), None);
        }
    }
}

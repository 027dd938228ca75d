//! Makes a report about mail for a masked address name only the mask. Pure: a mask is known by its shape, so a
//! directory that lags cannot give one away.

use crate::queue::plan::Notice;
use mail_core::masks::text_has_shape;
use model::queue::row::QueueRow;
use protocols_smtp::Reply;

/// Changes a copy of the row, and the notice, from which the report is then composed.
pub(in crate::queue) fn conceal(row: &mut QueueRow, notice: &mut Notice) {
    for result in &mut notice.results {
        let Some(to) = row.recipients.get_mut(result.recipient as usize) else { continue };
        let original = to.original.as_deref().and_then(|original| Some(original.split_once(';')?.1));
        let Some(asked) = to.progress.via().or(original).filter(|asked| text_has_shape(asked)) else { continue };
        // The mask's own user gets the report about a redirect.
        if asked.eq_ignore_ascii_case(&to.address) || asked.eq_ignore_ascii_case(&row.sender) {
            continue;
        }
        to.address = asked.to_owned();
        // An operator has redirected it to another server.
        if result.host.take().is_some() || to.progress.account().is_none() {
            result.reply = Reply::plain(result.reply.code(), "No details are given for this address");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delivery::from_nobody;
    use crate::queue::plan::NoticeKind;
    use crate::queue::result::{Obstacle, RecipientResult};
    use model::queue::row::{Content, Progress};
    use model::{AccountId, BodyHash, BodyRef};

    const MASK: &str = "a2b3c4d5e6f7@x.org";

    fn reported(original: &str, progress: Progress) -> (String, RecipientResult) {
        let body = BodyRef { hash: BodyHash([0; 32]), size: 0, inline: None };
        let mut row = from_nobody("ann@x.org".into(), &body, Content::default(), 5, 9);
        row.recipients[0].original = Some(format!("rfc822;{original}"));
        row.recipients[0].progress = progress;
        let refused = Obstacle::refused(1, 1, "ann is unknown").result(0);
        let results = vec![RecipientResult { host: Some("mx.ann.example".into()), ..refused }];
        let mut notice = Notice { kind: NoticeKind::Failed, results };
        conceal(&mut row, &mut notice);
        (row.recipients.remove(0).address, notice.results.remove(0))
    }

    #[test]
    fn a_report_names_the_mask_whatever_its_sender_gave_as_the_original_recipient() {
        let via = Progress::PendingVia(AccountId(1), MASK.into());
        for (address, result) in [reported(MASK, Progress::PendingFor(AccountId(1))), reported("other@y.org", via)] {
            assert_eq!((address.as_str(), result.host, result.reply.text().contains("ann")), (MASK, None, false));
        }
        let wide = "\u{ff41}2b3c4d5e6f7@x.org";
        assert_eq!(reported(wide, Progress::PendingFor(AccountId(1))).0, wide);
        assert_eq!(reported("sales@x.org", Progress::PendingFor(AccountId(1))).0, "ann@x.org");
    }
}

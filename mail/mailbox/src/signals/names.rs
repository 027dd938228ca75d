//! Guesses a folder's use from its name, for folders that came from another server or a client without RFC 6154.

use crate::import::foreign_names::usual_names;
use model::mailbox::row::SpecialUse;

/// Names beyond [`usual_names`], in lower case and divided by `|`. They are not added there, because a repeated import
/// must put mail where the first one did.
const OTHER_NAMES: [(SpecialUse, &str); 4] = [
    (
        SpecialUse::Junk,
        "junk mail|spamverdacht|unerwünscht|courrier indésirable|indésirables|pourriel|pourriels|\
         correo no deseado|no deseado|correu brossa|posta indesiderata|indesiderata|lixo eletrônico|lixo eletrónico|\
         ongewenste e-mail|ongewenst|skräppost|søppelpost|uønsket mail|uønsket e-post|roskaposti|wiadomości-śmieci|\
         nevyžádaná pošta|levélszemét|istenmeyen|спам|нежелательная почта|迷惑メール|垃圾邮件|垃圾郵件|스팸",
    ),
    (
        SpecialUse::Trash,
        "deleted|gelöscht|corbeille|éléments supprimés|papelera|elementos eliminados|paperera|cestino|\
         posta eliminata|elementi eliminati|lixeira|lixo|itens excluídos|itens eliminados|prullenbak|prullenmand|\
         verwijderde items|papperskorg|papperskorgen|borttagna objekt|papirkurv|slettede elementer|slettet post|\
         roskakori|poistetut|kosz|elementy usunięte|koš|odstraněná pošta|törölt elemek|çöp kutusu|silinmiş öğeler|\
         корзина|удаленные|удалённые|ゴミ箱|ごみ箱|削除済みアイテム|已删除|已删除邮件|垃圾桶|휴지통",
    ),
    (
        SpecialUse::Sent,
        "sent mail|sent-mail|sentmail|gesendete|gesendete nachrichten|envoyés|éléments envoyés|messages envoyés|\
         enviados|enviadas|elementos enviados|enviats|inviati|inviata|posta inviata|itens enviados|e-mails enviados|\
         verzonden|verzonden items|verzonden berichten|skickat|skickade objekt|sendt|sendt post|sendte elementer|\
         lähetetyt|wysłane|elementy wysłane|odeslané|odeslaná pošta|elküldött elemek|gönderilmiş öğeler|\
         отправленные|надіслані|送信済み|送信済みメール|送信済みアイテム|已发送|已发送邮件|寄件備份|보낸 편지함",
    ),
    (
        SpecialUse::Drafts,
        "outbox|unsent messages|templates|postausgang|vorlagen|brouillons|borradores|esborranys|bozze|rascunhos|\
         concepten|utkast|kladder|luonnokset|kopie robocze|wersje robocze|koncepty|piszkozatok|taslaklar|черновики|\
         чернетки|下書き|草稿|草稿箱|임시 보관함",
    ),
];

/// What other servers put before the names of their top-level folders.
const PREFIXES: [&str; 4] = ["INBOX/", "INBOX.", "[Gmail]/", "[Google Mail]/"];

/// The use that the top level of a full name suggests. Deleting spam into such a folder must not count as a rescue.
pub(super) fn implied_use(name: &str) -> Option<SpecialUse> {
    let name = PREFIXES.iter().find_map(|prefix| name.strip_prefix(*prefix)).unwrap_or(name);
    use_of_level(name.split('/').next()?)
}

/// The use that one level of a name suggests. A number may follow, as in `Sent-2019`.
pub fn use_of_level(level: &str) -> Option<SpecialUse> {
    let level = level.to_lowercase();
    let level = level.trim_end_matches(|last: char| last.is_ascii_digit() || " -_.()".contains(last));
    let is_meant = |(special, others): &(SpecialUse, &str)| {
        usual_names(*special).contains(&level) || others.split('|').any(|name| name == level)
    };
    OTHER_NAMES.into_iter().find(is_meant).map(|(special, _)| special)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_other_servers_and_languages_are_known() {
        let names = ["[Gmail]/Sent Mail", "Éléments envoyés", "Sent-2019", "INBOX.Corbeille", "Sentences", "2019"];
        let (sent, trash) = (Some(SpecialUse::Sent), Some(SpecialUse::Trash));
        assert_eq!(names.map(implied_use), [sent, sent, sent, trash, None, None]);
    }
}

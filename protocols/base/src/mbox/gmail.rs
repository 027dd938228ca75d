//! Takeout's `X-Gmail-Labels`: a list with commas and quotes, encoded as a whole (RFC 2047) if it is not ASCII.
//! System labels are in the language of the account.

use super::entry::{Cause, Entry, Label};
use crate::mime::{decode_text, unfold};
use std::collections::HashMap;
use std::sync::LazyLock;

#[derive(Clone, Copy, PartialEq)]
enum System {
    Inbox,
    Sent,
    Drafts,
    Spam,
    Trash,
    Archived,
    Unread,
    Opened,
    Starred,
    Important,
    Category,
}

const COLUMNS: [System; 11] = {
    use System::*;
    [Inbox, Sent, Drafts, Spam, Trash, Archived, Unread, Opened, Starred, Important, Category]
};

/// The names of [`COLUMNS`] in lower case, with `|` between spellings. `*` stands for further words. English is first.
///
/// `Bin` is missing on purpose. It is the trash of a British account and a user's own label in any other, and a message
/// does not show which. As an ordinary folder it loses nothing, whereas mail in the trash expires.
const LANGUAGES: [&str; 9] = [
    "inbox,sent,drafts|draft,spam,trash,archived,unread,opened,starred,important,category personal|category social|\
     category promotions|category updates|category forums|category purchases|category travel|category bills",
    "posteingang,gesendet,entwürfe|entwurf,spam,papierkorb,archiviert,ungelesen,geöffnet,markiert,wichtig,kategorie*",
    "boîte de réception,messages envoyés|envoyés|envoyé,brouillons|brouillon,spam,corbeille,messages archivés|archivés,\
     non lus|non lu,ouvert|ouverts,favoris|suivis|messages suivis,important,catégorie*",
    "recibidos,enviados|enviado,borradores|borrador,spam,papelera,archivados|archivado,no leídos|no leído,\
     abierto|abiertos,destacados|destacado,importante|importantes,categoría*",
    "safata d'entrada,enviats,esborranys,correu brossa,paperera,arxivats,no llegits,oberts,destacats,importants,\
     categoria*",
    "posta in arrivo,inviati|posta inviata,bozze,spam,cestino,archiviati|archiviato,da leggere|non letti,aperti|aperto,\
     speciali,importanti|importante,categoria*",
    "caixa de entrada,enviados|enviado,rascunhos,spam,lixeira|lixo,arquivados|arquivado|arquivadas,\
     não lidas|não lida|não lidos,aberto|abertos|abertas,com estrela,importante,categoria*",
    "inbox|postvak in,verzonden,concepten,spam,prullenbak,gearchiveerd,ongelezen,geopend,met ster,belangrijk,\
     categorie*",
    "входящие,отправленные,черновики,спам,корзина,в архиве|архивированные,непрочитанные,открытые,помеченные,важные,\
     категория*",
];

type Language = HashMap<&'static str, System>;

static NAMES: LazyLock<[Language; LANGUAGES.len()]> = LazyLock::new(|| {
    let spellings = |(names, system): (&'static str, System)| names.split('|').map(move |name| (name, system));
    LANGUAGES.map(|row| row.split(',').zip(COLUMNS).flat_map(spellings).collect())
});

/// Sets the folders and keywords of a message from the raw value of the field.
pub fn read_labels(value: &[u8], entry: &mut Entry) {
    let names = split(&decode_text(&unfold(value)));
    let meanings = meanings(&names);
    if !meanings.contains(&Some(System::Unread)) {
        entry.add_keyword("$seen");
    }
    if !names.is_empty() && meanings.iter().all(Option::is_none) {
        entry.report_at(entry.start.line, Cause::UnknownLabels, &names.join(","));
    }
    for (name, meaning) in names.into_iter().zip(meanings) {
        match meaning {
            Some(System::Inbox) => entry.labels.push(Label::Inbox),
            Some(System::Sent) => entry.labels.push(Label::Sent),
            Some(System::Spam) => entry.labels.push(Label::Junk),
            Some(System::Trash) => entry.labels.push(Label::Trash),
            Some(System::Drafts) => {
                entry.labels.push(Label::Drafts);
                entry.add_keyword("$draft");
            }
            Some(System::Starred) => entry.add_keyword("$flagged"),
            Some(System::Important) => entry.add_keyword("$Important"),
            Some(System::Category) => entry.report_at(entry.start.line, Cause::Category, &name),
            Some(System::Archived | System::Unread | System::Opened) => {}
            None => match name.strip_prefix("IMAP_") {
                Some(keyword) => entry.add_keyword(keyword),
                None => entry.labels.push(Label::Named(name)),
            },
        }
    }
    // Gmail shows such mail under none of its other labels.
    if let Some(only) = [Label::Trash, Label::Junk].into_iter().find(|label| entry.labels.contains(label)) {
        entry.labels = vec![only];
    } else if entry.labels.is_empty() {
        entry.labels.push(Label::Archive);
    }
    entry.labels.sort();
    entry.labels.dedup();
}

/// Uses the language that explains most labels, so that `Wichtig` in an English account stays the user's own label.
fn meanings(names: &[String]) -> Vec<Option<System>> {
    let keys = |name: &String| {
        let name = name.to_lowercase();
        let pattern = name.split_once([' ', ':', '\u{a0}']).map(|(first, _)| format!("{first}*"));
        [name, pattern.unwrap_or_default()]
    };
    let keys: Vec<[String; 2]> = names.iter().map(keys).collect();
    let find = |language: &Language, keys: &[String; 2]| keys.iter().find_map(|key| language.get(&**key).copied());
    let unexplained = |language: &&Language| keys.iter().filter(|keys| find(language, keys).is_none()).count();
    let english = &NAMES[0];
    let language = NAMES.iter().min_by_key(unexplained).unwrap_or(english);
    keys.iter().map(|keys| find(language, keys).or_else(|| find(english, keys))).collect()
}

/// Within quotes, a quote is doubled or follows a backslash.
fn split(list: &str) -> Vec<String> {
    let (mut names, mut name, mut is_quoted) = (Vec::new(), String::new(), false);
    let mut characters = list.chars().peekable();
    while let Some(character) = characters.next() {
        match character {
            '"' | '\\' if is_quoted && characters.next_if_eq(&'"').is_some() => name.push('"'),
            '"' if is_quoted || name.is_empty() => is_quoted = !is_quoted,
            ',' if !is_quoted => names.push(std::mem::take(&mut name)),
            ' ' | '\t' if name.is_empty() => {}
            _ => name.push(character),
        }
    }
    names.push(name);
    names.iter().map(|name| name.trim().to_owned()).filter(|name| !name.is_empty()).collect()
}

//! The words of scheduling mail in the languages of webmail.

const TAGS: [&str; 8] = ["en", "de", "es", "fr", "it", "nl", "pt", "ja"];

/// In the order of [`TAGS`]. `{}` stands for a value, and `|` separates the items of a list.
pub type Phrase = [&'static str; TAGS.len()];

/// English by default.
#[derive(Clone, Copy, Default)]
pub struct Language(usize);

impl Language {
    /// The first of these tags, in lower case, that has words here.
    pub fn choose(tags: &[String]) -> Language {
        let known = |tag: &String| TAGS.iter().position(|known| tag.split(['-', '_']).next() == Some(*known));
        Language(tags.iter().find_map(known).unwrap_or_default())
    }

    pub fn say(self, phrase: Phrase) -> &'static str {
        phrase[self.0]
    }

    pub fn fill(self, phrase: Phrase, value: &str) -> String {
        self.say(phrase).replace("{}", value)
    }

    pub fn item(self, list: Phrase, index: usize) -> &'static str {
        self.say(list).split('|').nth(index).unwrap_or_default()
    }
}

pub const INVITATION: Phrase =
    ["Invitation", "Einladung", "Invitación", "Invitation", "Invito", "Uitnodiging", "Convite", "招待"];
pub const UPDATED: Phrase = [
    "Updated invitation",
    "Aktualisierte Einladung",
    "Invitación actualizada",
    "Invitation mise à jour",
    "Invito aggiornato",
    "Bijgewerkte uitnodiging",
    "Convite atualizado",
    "招待の更新",
];
pub const CANCELLED: Phrase =
    ["Cancelled", "Abgesagt", "Cancelado", "Annulé", "Annullato", "Geannuleerd", "Cancelado", "キャンセル"];
pub const ACCEPTED: Phrase =
    ["Accepted", "Zugesagt", "Aceptado", "Accepté", "Accettato", "Geaccepteerd", "Aceito", "承諾"];
pub const DECLINED: Phrase =
    ["Declined", "Abgelehnt", "Rechazado", "Refusé", "Rifiutato", "Geweigerd", "Recusado", "辞退"];
pub const TENTATIVE: Phrase =
    ["Tentative", "Mit Vorbehalt", "Provisional", "Provisoire", "Provvisorio", "Voorlopig", "Provisório", "未定"];
pub const COMPLETED: Phrase =
    ["Completed", "Erledigt", "Completado", "Terminé", "Completato", "Voltooid", "Concluído", "完了"];
pub const REPLY: Phrase = ["Reply", "Antwort", "Respuesta", "Réponse", "Risposta", "Antwoord", "Resposta", "返信"];
pub const PROPOSAL_DECLINED: Phrase = [
    "Proposal declined",
    "Vorschlag abgelehnt",
    "Propuesta rechazada",
    "Proposition refusée",
    "Proposta rifiutata",
    "Voorstel afgewezen",
    "Proposta recusada",
    "提案を辞退",
];
pub const REMINDER: Phrase =
    ["Reminder", "Erinnerung", "Recordatorio", "Rappel", "Promemoria", "Herinnering", "Lembrete", "リマインダー"];

pub const CHANGED: Phrase =
    ["Changed", "Geändert", "Modificado", "Modifié", "Modificato", "Gewijzigd", "Alterado", "変更"];
pub const ADDED: Phrase = ["Added", "Hinzugefügt", "Añadido", "Ajouté", "Aggiunto", "Toegevoegd", "Adicionado", "追加"];
pub const BEFORE: Phrase = ["Before", "Bisher", "Antes", "Avant", "Prima", "Eerder", "Antes", "変更前"];
pub const NOW: Phrase = ["Now", "Neu", "Ahora", "Maintenant", "Ora", "Nu", "Agora", "変更後"];
pub const TITLE: Phrase = ["Title", "Titel", "Título", "Titre", "Titolo", "Titel", "Título", "タイトル"];
pub const WHEN: Phrase = ["When", "Wann", "Cuándo", "Quand", "Quando", "Wanneer", "Quando", "日時"];
pub const DUE: Phrase = ["Due", "Fällig", "Vence", "Échéance", "Scadenza", "Deadline", "Prazo", "期限"];
pub const LOCATION: Phrase = ["Location", "Ort", "Lugar", "Lieu", "Luogo", "Locatie", "Local", "場所"];
pub const DESCRIPTION: Phrase =
    ["Description", "Beschreibung", "Descripción", "Description", "Descrizione", "Beschrijving", "Descrição", "説明"];
pub const ATTENDEES: Phrase = [
    "Attendees",
    "Teilnehmende",
    "Asistentes",
    "Participants",
    "Partecipanti",
    "Deelnemers",
    "Participantes",
    "参加者",
];
pub const OCCURRENCES: Phrase = [
    "The rest of the series is not affected.",
    "Der Rest der Serie ist nicht betroffen.",
    "El resto de la serie no se ve afectado.",
    "Le reste de la série n’est pas concerné.",
    "Il resto della serie non è interessato.",
    "Dit geldt niet voor de rest van de reeks.",
    "O resto da série não é afetado.",
    "シリーズの他の予定には影響しません。",
];
pub const EXCEPTIONS: Phrase = [
    "Some occurrences are changed or cancelled.",
    "Einzelne Termine sind geändert oder abgesagt.",
    "Algunas fechas se han modificado o cancelado.",
    "Certaines dates sont modifiées ou annulées.",
    "Alcune date sono modificate o annullate.",
    "Sommige data zijn gewijzigd of geannuleerd.",
    "Algumas datas foram alteradas ou canceladas.",
    "一部の予定は変更またはキャンセルされています。",
];

pub const REPEATS: Phrase =
    ["Repeats", "Wiederholung", "Se repite", "Répétition", "Si ripete", "Herhaling", "Repete", "繰り返し"];
/// By day, week, month and year.
pub const EVERY: Phrase = [
    "daily|weekly|monthly|yearly",
    "täglich|wöchentlich|monatlich|jährlich",
    "cada día|cada semana|cada mes|cada año",
    "tous les jours|toutes les semaines|tous les mois|tous les ans",
    "ogni giorno|ogni settimana|ogni mese|ogni anno",
    "dagelijks|wekelijks|maandelijks|jaarlijks",
    "todos os dias|todas as semanas|todos os meses|todos os anos",
    "毎日|毎週|毎月|毎年",
];
pub const EVERY_FEW: Phrase = [
    "every {} days|every {} weeks|every {} months|every {} years",
    "alle {} Tage|alle {} Wochen|alle {} Monate|alle {} Jahre",
    "cada {} días|cada {} semanas|cada {} meses|cada {} años",
    "tous les {} jours|toutes les {} semaines|tous les {} mois|tous les {} ans",
    "ogni {} giorni|ogni {} settimane|ogni {} mesi|ogni {} anni",
    "elke {} dagen|elke {} weken|elke {} maanden|elke {} jaar",
    "a cada {} dias|a cada {} semanas|a cada {} meses|a cada {} anos",
    "{}日ごと|{}週間ごと|{}か月ごと|{}年ごと",
];
/// The first to fourth and the last of a weekday in a month.
pub const NTH: Phrase = [
    "first {}|second {}|third {}|fourth {}|last {}",
    "erster {}|zweiter {}|dritter {}|vierter {}|letzter {}",
    "primer {}|segundo {}|tercer {}|cuarto {}|último {}",
    "premier {}|deuxième {}|troisième {}|quatrième {}|dernier {}",
    "primo {}|secondo {}|terzo {}|quarto {}|ultimo {}",
    "eerste {}|tweede {}|derde {}|vierde {}|laatste {}",
    "primeira {}|segunda {}|terceira {}|quarta {}|última {}",
    "第1{}|第2{}|第3{}|第4{}|最終{}",
];
pub const TIMES: Phrase = ["{} times", "{}-mal", "{} veces", "{} fois", "{} volte", "{} keer", "{} vezes", "{}回"];
pub const UNTIL: Phrase =
    ["until {}", "bis {}", "hasta el {}", "jusqu’au {}", "fino a {}", "tot en met {}", "até {}", "{}まで"];
pub const SPECIAL_RULE: Phrase = [
    "by a special rule",
    "nach einer besonderen Regel",
    "según una regla especial",
    "selon une règle particulière",
    "secondo una regola speciale",
    "volgens een speciale regel",
    "segundo uma regra especial",
    "特別な規則",
];

pub const DATE: Phrase = [
    "{weekday}, {day} {month} {year}",
    "{weekday}, {day}. {month} {year}",
    "{weekday}, {day} de {month} de {year}",
    "{weekday} {day} {month} {year}",
    "{weekday} {day} {month} {year}",
    "{weekday} {day} {month} {year}",
    "{weekday}, {day} de {month} de {year}",
    "{year}年{month}月{day}日 {weekday}",
];
pub const WEEKDAYS: Phrase = [
    "Monday|Tuesday|Wednesday|Thursday|Friday|Saturday|Sunday",
    "Montag|Dienstag|Mittwoch|Donnerstag|Freitag|Samstag|Sonntag",
    "lunes|martes|miércoles|jueves|viernes|sábado|domingo",
    "lundi|mardi|mercredi|jeudi|vendredi|samedi|dimanche",
    "lunedì|martedì|mercoledì|giovedì|venerdì|sabato|domenica",
    "maandag|dinsdag|woensdag|donderdag|vrijdag|zaterdag|zondag",
    "segunda-feira|terça-feira|quarta-feira|quinta-feira|sexta-feira|sábado|domingo",
    "月曜日|火曜日|水曜日|木曜日|金曜日|土曜日|日曜日",
];
pub const MONTHS: Phrase = [
    "January|February|March|April|May|June|July|August|September|October|November|December",
    "Januar|Februar|März|April|Mai|Juni|Juli|August|September|Oktober|November|Dezember",
    "enero|febrero|marzo|abril|mayo|junio|julio|agosto|septiembre|octubre|noviembre|diciembre",
    "janvier|février|mars|avril|mai|juin|juillet|août|septembre|octobre|novembre|décembre",
    "gennaio|febbraio|marzo|aprile|maggio|giugno|luglio|agosto|settembre|ottobre|novembre|dicembre",
    "januari|februari|maart|april|mei|juni|juli|augustus|september|oktober|november|december",
    "janeiro|fevereiro|março|abril|maio|junho|julho|agosto|setembro|outubro|novembro|dezembro",
    "1|2|3|4|5|6|7|8|9|10|11|12",
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_language_has_whole_lists_and_all_values() {
        for phrase in [EVERY, EVERY_FEW, NTH, TIMES, UNTIL, DATE, WEEKDAYS, MONTHS] {
            let shapes = phrase.map(|text| (text.matches('|').count(), text.matches('{').count()));
            assert!(shapes.iter().all(|shape| *shape == shapes[0]), "{phrase:?}");
        }
    }
}

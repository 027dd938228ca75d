// Muted conversations, and reminders of unanswered messages.

export const habits = {
  "mute.mute": "Stummschalten",
  "mute.unmute": "Stummschaltung aufheben",
  "mute.muted": "Stummgeschaltet",
  "mute.done": "Stummgeschaltet. Weitere Nachrichten kommen ins Archiv.",
  "mute.undone": "Nicht mehr stummgeschaltet.",
  "mute.notice": "Diese Unterhaltung ist stummgeschaltet. Weitere Nachrichten kommen ins Archiv.",
  "remind.title": "Erinnern, wenn niemand antwortet",
  "remind.set": "Erinnerung setzen",
  "remind.afterDays": {
    one: "Nach {count} Tag ohne Antwort erinnern",
    other: "Nach {count} Tagen ohne Antwort erinnern",
  },
  "remind.pending": "Erinnerung gesetzt",
  "remind.notice": "Kommt in Ihren Posteingang, wenn bis {date} niemand geantwortet hat.",
  "remind.cancel": "Erinnerung löschen",
  "remind.came": "Erinnerung: Niemand hat rechtzeitig geantwortet",
  "remind.dismiss": "Ausblenden",
  "remind.failed": "Die Erinnerung konnte nicht gesetzt werden. Die Nachricht wird ohne sie gesendet.",
};

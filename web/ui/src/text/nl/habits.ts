// Muted conversations, and reminders of unanswered messages.

export const habits = {
  "mute.mute": "Dempen",
  "mute.unmute": "Dempen opheffen",
  "mute.muted": "Gedempt",
  "mute.done": "Gedempt. Volgende berichten gaan naar het archief.",
  "mute.undone": "Niet meer gedempt.",
  "mute.notice": "Dit gesprek is gedempt. Volgende berichten gaan naar het archief.",
  "remind.title": "Herinneren als niemand antwoordt",
  "remind.set": "Herinnering instellen",
  "remind.afterDays": {
    one: "Herinneren na {count} dag zonder antwoord",
    other: "Herinneren na {count} dagen zonder antwoord",
  },
  "remind.pending": "Herinnering ingesteld",
  "remind.notice": "Komt in de inbox als vóór {date} niemand heeft geantwoord.",
  "remind.cancel": "Herinnering annuleren",
  "remind.came": "Herinnering: niemand heeft op tijd geantwoord",
  "remind.dismiss": "Verbergen",
  "remind.failed": "De herinnering kon niet worden ingesteld. Het bericht wordt toch verzonden.",
};

// Muted conversations, and reminders of unanswered messages.

export const habits = {
  "mute.mute": "Silenzia",
  "mute.unmute": "Non silenziare più",
  "mute.muted": "Silenziata",
  "mute.done": "Silenziata. I prossimi messaggi saranno archiviati.",
  "mute.undone": "Non è più silenziata.",
  "mute.notice": "Questa conversazione è silenziata. I prossimi messaggi saranno archiviati.",
  "remind.title": "Ricordamelo se nessuno risponde",
  "remind.set": "Imposta promemoria",
  "remind.afterDays": {
    one: "Ricordamelo dopo {count} giorno senza risposta",
    other: "Ricordamelo dopo {count} giorni senza risposta",
  },
  "remind.pending": "Promemoria impostato",
  "remind.notice": "Andrà nella posta in arrivo se nessuno risponde entro questa data: {date}.",
  "remind.cancel": "Annulla promemoria",
  "remind.came": "Promemoria: nessuno ha risposto in tempo",
  "remind.dismiss": "Nascondi",
  "remind.failed": "Impossibile impostare il promemoria. Il messaggio viene inviato comunque.",
};

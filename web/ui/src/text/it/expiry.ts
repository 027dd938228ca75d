// Texts of the expiry of mail.
export const expiry = {
  "expiry.line": "I messaggi restano qui per {time}, poi vengono eliminati.",
  "expiry.title": "Eliminazione automatica",
  "expiry.titleOf": "Eliminazione automatica: {name}",
  "expiry.choice": "Elimina i messaggi vecchi",
  "expiry.default": "Predefinito del server: dopo {time}",
  "expiry.defaultNever": "Predefinito del server: mai",
  "expiry.never": "Mai",
  "expiry.afterDays": "Dopo un numero di giorni",
  "expiry.days": "Giorni",
  "expiry.hint":
    "I giorni si contano dalla modifica di questa impostazione o, se successivo, dall’arrivo del messaggio nella cartella.",
  "expiry.stays": "I messaggi contrassegnati o con risposta restano.",
  "expiry.staysInTrash": "I messaggi contrassegnati restano.",
  "expiry.staysInJunk": "Restano i messaggi contrassegnati, con risposta o segnati come «Non è spam».",
};

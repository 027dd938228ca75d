// Texts of the expiry of mail.
export const expiry = {
  "expiry.line": "Nachrichten bleiben hier {time} und werden dann gelöscht.",
  "expiry.title": "Automatisches Löschen",
  "expiry.titleOf": "Automatisches Löschen: {name}",
  "expiry.choice": "Alte Nachrichten löschen",
  "expiry.default": "Vorgabe des Servers: {time}",
  "expiry.defaultNever": "Vorgabe des Servers: nie",
  "expiry.never": "Nie",
  "expiry.afterDays": "Nach einer Anzahl von Tagen",
  "expiry.days": "Tage",
  "expiry.hint":
    "Die Tage zählen ab der Änderung dieser Einstellung oder, falls das später ist, ab dem Eingang einer Nachricht im Ordner.",
  "expiry.stays": "Markierte und beantwortete Nachrichten bleiben.",
  "expiry.staysInTrash": "Markierte Nachrichten bleiben.",
  "expiry.staysInJunk": "Markierte, beantwortete und als „Kein Spam“ gemeldete Nachrichten bleiben.",
};

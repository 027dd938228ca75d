// Choosing the sender, the time to undo sending, and `mailto:` links.

export const sender = {
  "sender.title": "Von einer anderen Adresse senden",
  "sender.other": "Andere Adresse…",
  "sender.otherHint": "Zum Beispiel Ihre Adresse mit +Zusatz oder eine Ihrer maskierten Adressen.",
  "sender.masked": "{address} (maskiert)",
  "sender.foreignMask":
    "Diese Nachricht lief über die maskierte Adresse einer anderen Person. Eine Antwort von einer anderen Adresse könnte verraten, wem sie gehört.",
  "sender.noImage": "Diese Datei ist kein Bild, das der Browser lesen kann.",
  "sender.undo": "Senden rückgängig machen",
  "sender.undoHint": "So lange wartet eine Nachricht, bevor sie gesendet wird.",
  "sender.seconds": "{count} Sekunden",
  "sender.off": "Aus",
  "sender.mailto": "E-Mail-Links",
  "sender.mailtoHint": "Hier schreiben, wenn Sie auf einer anderen Website eine E-Mail-Adresse anklicken.",
  "sender.mailtoUse": "Diese App verwenden",
  "sender.mailtoAsked": "Bestätigen Sie es im Browser. Er fragt eventuell in der Adressleiste.",
};

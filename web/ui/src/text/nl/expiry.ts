// Texts of the expiry of mail.
export const expiry = {
  "expiry.line": "Berichten blijven hier {time} en worden daarna verwijderd.",
  "expiry.title": "Automatisch verwijderen",
  "expiry.titleOf": "Automatisch verwijderen: {name}",
  "expiry.choice": "Oude berichten verwijderen",
  "expiry.default": "Standaard van de server: na {time}",
  "expiry.defaultNever": "Standaard van de server: nooit",
  "expiry.never": "Nooit",
  "expiry.afterDays": "Na een aantal dagen",
  "expiry.days": "Dagen",
  "expiry.hint":
    "De dagen tellen vanaf het moment dat je deze instelling wijzigt, of vanaf het moment dat een bericht in de map komt als dat later is.",
  "expiry.stays": "Berichten met een vlag en beantwoorde berichten blijven.",
  "expiry.staysInTrash": "Berichten met een vlag blijven.",
  "expiry.staysInJunk":
    "Berichten die een vlag hebben, beantwoord zijn of als ‘Geen spam’ zijn gemarkeerd, blijven.",
};

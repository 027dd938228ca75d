// Setting up an account: the page of a password link, and the name of the page for devices.
export const setup = {
  "passwordLink.title": "Passwort wählen",
  "passwordLink.hint": "Mindestens 8 Zeichen, am besten mehrere Wörter.",
  "passwordLink.submit": "Passwort speichern",
  "passwordLink.short": "Dieses Passwort ist zu kurz.",
  "passwordLink.common": "Dieses Passwort ist zu verbreitet.",
  "passwordLink.name": "Dieses Passwort ist Ihrer Adresse zu ähnlich.",
  "passwordLink.sequence": "Dieses Passwort ist eine Wiederholung oder eine einfache Zeichenfolge.",
  "passwordLink.unusable": "Dieses Passwort ist zu lang oder enthält unzulässige Zeichen.",
  "passwordLink.unavailable":
    "Der Link kann gerade nicht geprüft werden. Versuchen Sie es in einigen Minuten noch einmal.",
  "passwordLink.invalidTitle": "Dieser Link ist ungültig",
  "passwordLink.invalid":
    "Er wurde schon verwendet, ist abgelaufen oder unvollständig. Bitten Sie Ihre Administration um einen neuen.",
  "passwordLink.doneTitle": "Passwort gespeichert",
  "passwordLink.done":
    "Sie können sich jetzt als {name} anmelden. Mailprogramme mit dem alten Passwort brauchen das neue.",
  "passwordLink.toLogin": "Zur Anmeldung",
  "programs.title": "Gerät verbinden",
};

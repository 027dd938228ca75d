// Setting up an account: the page of a password link, and the details for mail programs.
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
  "programs.title": "Mailprogramme",
  "programs.hint":
    "Den meisten Programmen genügen Ihre Adresse und ein Passwort. Fragt Ihres nach mehr, geben Sie diese Daten ein.",
  "programs.server": "Server",
  "programs.user": "Benutzername",
  "programs.appPassword": "Ein App-Passwort",
  "programs.anyPassword": "Ein App-Passwort oder Ihr eigenes",
  "programs.imap": "Posteingang (IMAP)",
  "programs.smtp": "Postausgang (SMTP)",
  "programs.pop3": "POP3",
  "programs.port": "Port {port} mit {tls}",
  "programs.otherPort": "oder Port {port} mit {tls}",
  "programs.apple": "iPhone, iPad und Mac",
  "programs.appleHint":
    "Laden Sie das Profil in Safari und installieren Sie es in den Einstellungen des Geräts.",
  "programs.profile": "Profil",
  "programs.download": "Profil herunterladen",
};

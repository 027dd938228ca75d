// Texts of the settings page that connects a device.
export const connect = {
  "programs.programs": "Mailprogramme",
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
  "programs.passwordHint":
    "Erstellen Sie eines je Gerät und geben Sie es dort ein. Es gilt für E-Mail, Kontakte und Kalender und lässt sich einzeln widerrufen.",
  "programs.pointer": "Server, Ports und das Profil für Apple-Geräte stehen auf einer eigenen Seite.",
  "programs.everything": "E-Mail, Kontakte und Kalender",
  "programs.mail": "E-Mail",
  "programs.dav": "Kalender und Kontakte",
  "programs.davHint":
    "Geben Sie diese Angaben unter Android in DAVx5 ein. Fügen Sie in Thunderbird einen Kalender im Netzwerk und ein CardDAV-Adressbuch hinzu.",
};

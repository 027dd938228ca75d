// Texts of the settings page that connects a device.
export const connect = {
  "programs.programs": "E-mailprogramma’s",
  "programs.hint":
    "De meeste programma’s hebben alleen je adres en een wachtwoord nodig. Vraagt het jouwe meer, vul dan deze gegevens in.",
  "programs.server": "Server",
  "programs.user": "Gebruikersnaam",
  "programs.appPassword": "Een app-wachtwoord",
  "programs.anyPassword": "Een app-wachtwoord of je eigen wachtwoord",
  "programs.imap": "Inkomend (IMAP)",
  "programs.smtp": "Uitgaand (SMTP)",
  "programs.pop3": "POP3",
  "programs.port": "Poort {port} met {tls}",
  "programs.otherPort": "of poort {port} met {tls}",
  "programs.apple": "iPhone, iPad en Mac",
  "programs.appleHint":
    "Download het profiel in Safari en installeer het via de instellingen van het apparaat.",
  "programs.profile": "Profiel",
  "programs.download": "Profiel downloaden",
  "programs.passwordHint":
    "Maak er een per apparaat en voer het daar in. Het geldt voor e-mail, contacten en agenda, en je kunt het apart intrekken.",
  "programs.pointer": "Servers, poorten en het profiel voor Apple-apparaten staan op een eigen pagina.",
  "programs.everything": "E-mail, contacten en agenda",
  "programs.mail": "E-mail",
  "programs.dav": "Agenda en contacten",
  "programs.davHint":
    "Voer deze gegevens op Android in DAVx5 in. Voeg in Thunderbird een agenda op het netwerk en een CardDAV-adresboek toe.",
};

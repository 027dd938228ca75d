// Setting up an account: the page of a password link, and the details for mail programs.
export const setup = {
  "passwordLink.title": "Kies een wachtwoord",
  "passwordLink.hint": "Minstens 8 tekens, het liefst meerdere woorden.",
  "passwordLink.submit": "Wachtwoord opslaan",
  "passwordLink.short": "Dit wachtwoord is te kort.",
  "passwordLink.common": "Dit wachtwoord komt te vaak voor.",
  "passwordLink.name": "Dit wachtwoord lijkt te veel op je adres.",
  "passwordLink.sequence": "Dit wachtwoord is een herhaling of een eenvoudige reeks.",
  "passwordLink.unusable": "Dit wachtwoord is te lang of bevat ongeldige tekens.",
  "passwordLink.unavailable":
    "De link kan nu niet worden gecontroleerd. Probeer het over een paar minuten opnieuw.",
  "passwordLink.invalidTitle": "Deze link is ongeldig",
  "passwordLink.invalid": "De link is al gebruikt, verlopen of onvolledig. Vraag je beheerder om een nieuwe.",
  "passwordLink.doneTitle": "Wachtwoord opgeslagen",
  "passwordLink.done":
    "Je kunt nu inloggen als {name}. Programma’s die het oude wachtwoord gebruikten, hebben het nieuwe nodig.",
  "passwordLink.toLogin": "Naar inloggen",
  "programs.title": "E-mailprogramma’s",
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
};

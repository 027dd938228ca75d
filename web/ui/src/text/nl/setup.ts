// Setting up an account: the page of a password link, and the name of the page for devices.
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
  "programs.title": "Apparaat verbinden",
};

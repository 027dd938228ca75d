// Choosing the sender, the time to undo sending, and `mailto:` links.

export const sender = {
  "sender.title": "Verzenden vanaf een ander adres",
  "sender.other": "Ander adres…",
  "sender.otherHint": "Bijvoorbeeld een eigen adres met +iets, of een gemaskeerd adres.",
  "sender.masked": "{address} (gemaskeerd)",
  "sender.foreignMask":
    "Dit bericht liep via het gemaskeerde adres van iemand anders. Een antwoord vanaf een ander adres kan verraden van wie het is.",
  "sender.noImage": "Dit bestand is geen afbeelding die de browser kan lezen.",
  "sender.undo": "Verzenden ongedaan maken",
  "sender.undoHint": "Hoelang een bericht wacht voordat het vertrekt.",
  "sender.seconds": "{count} seconden",
  "sender.off": "Uit",
  "sender.mailto": "E-maillinks",
  "sender.mailtoHint": "Hier schrijven na een klik op een e-mailadres op een andere site.",
  "sender.mailtoUse": "Deze app gebruiken",
  "sender.mailtoAsked": "Bevestig dit in de browser, die het mogelijk in de adresbalk vraagt.",
};

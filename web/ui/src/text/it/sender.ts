// Choosing the sender, the time to undo sending, and `mailto:` links.

export const sender = {
  "sender.title": "Invia da un altro indirizzo",
  "sender.other": "Altro indirizzo…",
  "sender.otherHint": "Ad esempio un proprio indirizzo con +qualcosa o un indirizzo mascherato.",
  "sender.masked": "{address} (mascherato)",
  "sender.foreignMask":
    "Questo messaggio è passato per l’indirizzo mascherato di un’altra persona. Una risposta da un altro indirizzo potrebbe rivelare di chi è.",
  "sender.noImage": "Questo file non è un’immagine leggibile dal browser.",
  "sender.undo": "Annullamento dell’invio",
  "sender.undoHint": "Per quanto tempo un messaggio attende prima di partire.",
  "sender.seconds": "{count} secondi",
  "sender.off": "Disattivato",
  "sender.mailto": "Link email",
  "sender.mailtoHint": "Scrivere qui quando si fa clic su un indirizzo email in un altro sito.",
  "sender.mailtoUse": "Usa questa app",
  "sender.mailtoAsked": "Serve una conferma nel browser, che potrebbe chiederla nella barra degli indirizzi.",
};

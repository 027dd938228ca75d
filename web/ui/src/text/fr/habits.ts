// Muted conversations, and reminders of unanswered messages.

export const habits = {
  "mute.mute": "Mettre en sourdine",
  "mute.unmute": "Annuler la sourdine",
  "mute.muted": "En sourdine",
  "mute.done": "En sourdine. Les prochains messages seront archivés.",
  "mute.undone": "La sourdine est annulée.",
  "mute.notice": "Cette conversation est en sourdine. Les prochains messages seront archivés.",
  "remind.title": "Me le rappeler si personne ne répond",
  "remind.set": "Créer le rappel",
  "remind.afterDays": {
    one: "Me le rappeler après {count} jour sans réponse",
    other: "Me le rappeler après {count} jours sans réponse",
  },
  "remind.pending": "Rappel prévu",
  "remind.notice": "Arrivera dans votre boîte de réception si personne n’a répondu d’ici le {date}.",
  "remind.cancel": "Annuler le rappel",
  "remind.came": "Rappel : personne n’a répondu à temps",
  "remind.dismiss": "Masquer",
  "remind.failed": "Le rappel n’a pas pu être créé. Le message est envoyé sans rappel.",
};

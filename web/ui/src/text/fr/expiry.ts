// Texts of the expiry of mail.
export const expiry = {
  "expiry.line": "Les messages restent ici {time}, puis sont supprimés.",
  "expiry.title": "Suppression automatique",
  "expiry.titleOf": "Suppression automatique : {name}",
  "expiry.choice": "Supprimer les anciens messages",
  "expiry.default": "Réglage du serveur : après {time}",
  "expiry.defaultNever": "Réglage du serveur : jamais",
  "expiry.never": "Jamais",
  "expiry.afterDays": "Après un nombre de jours",
  "expiry.days": "Jours",
  "expiry.hint":
    "Les jours comptent à partir de la modification de ce réglage, ou de l’arrivée du message dans le dossier si elle est postérieure.",
  "expiry.stays": "Les messages suivis ou ayant reçu une réponse sont conservés.",
  "expiry.staysInTrash": "Les messages suivis sont conservés.",
  "expiry.staysInJunk":
    "Les messages suivis, ayant reçu une réponse ou marqués comme non indésirables sont conservés.",
};

// Choosing the sender, the time to undo sending, and `mailto:` links.

export const sender = {
  "sender.title": "Envoyer depuis une autre adresse",
  "sender.other": "Autre adresse…",
  "sender.otherHint": "Par exemple votre adresse avec +suffixe, ou l’une de vos adresses masquées.",
  "sender.masked": "{address} (masquée)",
  "sender.foreignMask":
    "Ce message est passé par l’adresse masquée d’une autre personne. Répondre depuis une autre adresse pourrait révéler à qui elle appartient.",
  "sender.noImage": "Ce fichier n’est pas une image lisible par le navigateur.",
  "sender.undo": "Annulation de l’envoi",
  "sender.undoHint": "Durée pendant laquelle un message attend avant de partir.",
  "sender.seconds": "{count} secondes",
  "sender.off": "Désactivée",
  "sender.mailto": "Liens e-mail",
  "sender.mailtoHint": "Écrire ici lorsque vous cliquez sur une adresse e-mail d’un autre site.",
  "sender.mailtoUse": "Utiliser cette application",
  "sender.mailtoAsked": "Confirmez dans votre navigateur, qui peut le demander dans la barre d’adresse.",
};

// Setting up an account: the page of a password link, and the name of the page for devices.
export const setup = {
  "passwordLink.title": "Choisissez un mot de passe",
  "passwordLink.hint": "Au moins 8 caractères, idéalement plusieurs mots.",
  "passwordLink.submit": "Enregistrer le mot de passe",
  "passwordLink.short": "Ce mot de passe est trop court.",
  "passwordLink.common": "Ce mot de passe est trop courant.",
  "passwordLink.name": "Ce mot de passe ressemble trop à votre adresse.",
  "passwordLink.sequence": "Ce mot de passe est une répétition ou une suite simple.",
  "passwordLink.unusable": "Ce mot de passe est trop long ou contient des caractères interdits.",
  "passwordLink.unavailable":
    "Impossible de vérifier le lien pour le moment. Réessayez dans quelques minutes.",
  "passwordLink.invalidTitle": "Ce lien n’est pas valide",
  "passwordLink.invalid":
    "Il a déjà servi, a expiré ou est incomplet. Demandez-en un autre à votre administrateur.",
  "passwordLink.doneTitle": "Mot de passe enregistré",
  "passwordLink.done":
    "Vous pouvez vous connecter en tant que {name}. Les logiciels qui utilisaient l’ancien mot de passe ont besoin du nouveau.",
  "passwordLink.toLogin": "Aller à la connexion",
  "programs.title": "Connecter un appareil",
};

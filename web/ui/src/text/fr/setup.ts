// Setting up an account: the page of a password link, and the details for mail programs.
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
  "programs.title": "Logiciels de messagerie",
  "programs.hint":
    "La plupart des logiciels ne demandent que votre adresse et un mot de passe. Sinon, saisissez ces informations.",
  "programs.server": "Serveur",
  "programs.user": "Nom d’utilisateur",
  "programs.appPassword": "Un mot de passe d’application",
  "programs.anyPassword": "Un mot de passe d’application, ou le vôtre",
  "programs.imap": "Réception (IMAP)",
  "programs.smtp": "Envoi (SMTP)",
  "programs.pop3": "POP3",
  "programs.port": "Port {port} avec {tls}",
  "programs.otherPort": "ou port {port} avec {tls}",
  "programs.apple": "iPhone, iPad et Mac",
  "programs.appleHint":
    "Téléchargez le profil dans Safari, puis installez-le dans les réglages de l’appareil.",
  "programs.profile": "Profil",
  "programs.download": "Télécharger le profil",
};

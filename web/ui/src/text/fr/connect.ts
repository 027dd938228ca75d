// Texts of the settings page that connects a device.
export const connect = {
  "programs.programs": "Logiciels de messagerie",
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
  "programs.passwordHint":
    "Créez-en un par appareil et saisissez-le sur celui-ci. Il ouvre la messagerie, les contacts et le calendrier, et se révoque séparément.",
  "programs.pointer": "Les serveurs, les ports et le profil pour les appareils Apple ont leur propre page.",
  "programs.everything": "Messagerie, contacts et calendrier",
  "programs.mail": "Messagerie",
  "programs.dav": "Calendrier et contacts",
  "programs.davHint":
    "Sur Android, saisissez ces informations dans DAVx5. Dans Thunderbird, ajoutez un agenda sur le réseau et un carnet CardDAV.",
};

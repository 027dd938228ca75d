// Texts of notifications and offline reading.
export const device = {
  "device.title": "Cet appareil",
  "device.offline": "Garder les messages pour les lire hors ligne",
  "device.offlineHint":
    "Les {count} dernières conversations de la boîte de réception. La déconnexion les efface.",
  "device.isOffline": "Vous êtes hors ligne. Seuls les messages stockés sont lisibles.",
  "device.notStored": "Cette conversation n’est pas disponible hors ligne.",
  "device.needsConnection": "Une connexion est nécessaire.",
  "push.label": "M’avertir même si cette page est fermée",
  "push.hint":
    "Utilise le service push du navigateur, qui ne peut pas lire vos messages. Prend fin à la déconnexion.",
  "push.waiting": "En attente d’une notification de test…",
  "push.enabled": "Notifications activées",
  "push.denied": "Le navigateur bloque les notifications. Autorisez-les dans ses paramètres pour ce site.",
  "push.unsupported":
    "Ce navigateur ne peut pas les recevoir ici. Sur iPhone, ajoutez d’abord la page à l’écran d’accueil.",
  "push.failed":
    "Aucune notification de test reçue. Le navigateur ou le serveur ne parvient peut-être pas à joindre le service push.",
};

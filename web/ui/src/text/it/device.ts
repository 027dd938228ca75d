// Texts of notifications and offline reading.
export const device = {
  "device.title": "Questo dispositivo",
  "device.offline": "Conserva la posta per leggerla offline",
  "device.offlineHint": "Le ultime {count} conversazioni di Posta in arrivo. Vengono cancellate quando esci.",
  "device.isOffline": "Sei offline. Puoi leggere solo la posta salvata.",
  "device.notStored": "Questa conversazione non è disponibile offline.",
  "device.needsConnection": "Serve una connessione.",
  "push.label": "Avvisami anche a pagina chiusa",
  "push.hint": "Usa il servizio push del browser, che non può leggere la tua posta. Termina quando esci.",
  "push.waiting": "In attesa di una notifica di prova…",
  "push.enabled": "Notifiche attive",
  "push.denied": "Il browser blocca le notifiche. Consentile nelle sue impostazioni per questo sito.",
  "push.unsupported":
    "Questo browser non può riceverle qui. Su iPhone, aggiungi prima la pagina alla schermata Home.",
  "push.failed":
    "Nessuna notifica di prova ricevuta. Forse il browser o il server non raggiunge il servizio push.",
};

// Texts of the settings page that connects a device.
export const connect = {
  "programs.programs": "Programmi di posta",
  "programs.hint":
    "A quasi tutti i programmi bastano indirizzo e password. Se il tuo chiede altro, inserisci questi dati.",
  "programs.server": "Server",
  "programs.user": "Nome utente",
  "programs.appPassword": "Una password per app",
  "programs.anyPassword": "Una password per app o la tua",
  "programs.imap": "In arrivo (IMAP)",
  "programs.smtp": "In uscita (SMTP)",
  "programs.pop3": "POP3",
  "programs.port": "Porta {port} con {tls}",
  "programs.otherPort": "o porta {port} con {tls}",
  "programs.apple": "iPhone, iPad e Mac",
  "programs.appleHint": "Scarica il profilo in Safari, poi installalo dalle impostazioni del dispositivo.",
  "programs.profile": "Profilo",
  "programs.download": "Scarica profilo",
  "programs.passwordHint":
    "Creane una per ogni dispositivo e inseriscila lì. Vale per posta, contatti e calendario e puoi revocarla singolarmente.",
  "programs.pointer": "Server, porte e profilo per i dispositivi Apple hanno una pagina a parte.",
  "programs.everything": "Posta, contatti e calendario",
  "programs.mail": "Posta",
  "programs.dav": "Calendario e contatti",
  "programs.davHint":
    "Su Android, inserisci questi dati in DAVx5. In Thunderbird, aggiungi un calendario sulla rete e una rubrica CardDAV.",
};

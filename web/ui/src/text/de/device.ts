// Texts of notifications and offline reading.
export const device = {
  "device.title": "Dieses Gerät",
  "device.offline": "Mail zum Offline-Lesen speichern",
  "device.offlineHint":
    "Die neuesten {count} Unterhaltungen des Posteingangs. Beim Abmelden werden sie vom Gerät gelöscht.",
  "device.isOffline": "Sie sind offline. Nur gespeicherte Mail ist lesbar.",
  "device.notStored": "Diese Unterhaltung ist offline nicht verfügbar.",
  "device.needsConnection": "Dafür ist eine Verbindung nötig.",
  "push.label": "Auch bei geschlossener Seite benachrichtigen",
  "push.hint": "Nutzt den Push-Dienst des Browsers, der Ihre Mail nicht lesen kann. Endet beim Abmelden.",
  "push.waiting": "Warten auf eine Testbenachrichtigung …",
  "push.enabled": "Benachrichtigungen sind eingeschaltet",
  "push.denied":
    "Der Browser blockiert Benachrichtigungen. Erlauben Sie sie in seinen Einstellungen für diese Website.",
  "push.unsupported":
    "Dieser Browser kann sie hier nicht empfangen. Fügen Sie die Seite auf dem iPhone zuerst zum Home-Bildschirm hinzu.",
  "push.failed":
    "Es kam keine Testbenachrichtigung an. Vielleicht erreicht der Browser oder der Server den Push-Dienst nicht.",
};

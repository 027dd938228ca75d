// Texts of notifications and offline reading.
export const device = {
  "device.title": "Dit apparaat",
  "device.offline": "E-mail bewaren om offline te lezen",
  "device.offlineHint": "De nieuwste {count} gesprekken uit de inbox. Bij uitloggen worden ze gewist.",
  "device.isOffline": "Je bent offline. Je kunt alleen bewaarde e-mail lezen.",
  "device.notStored": "Dit gesprek is offline niet beschikbaar.",
  "device.needsConnection": "Hiervoor is een verbinding nodig.",
  "push.label": "Ook melden als deze pagina gesloten is",
  "push.hint": "Gebruikt de pushdienst van de browser, die je e-mail niet kan lezen. Stopt als je uitlogt.",
  "push.waiting": "Wachten op een testmelding…",
  "push.enabled": "Meldingen staan aan",
  "push.denied": "De browser blokkeert meldingen. Sta ze toe in de instellingen voor deze site.",
  "push.unsupported":
    "Deze browser kan ze hier niet ontvangen. Zet de pagina op een iPhone eerst op het beginscherm.",
  "push.failed":
    "Er is geen testmelding aangekomen. Mogelijk kan de browser of de server de pushdienst niet bereiken.",
};

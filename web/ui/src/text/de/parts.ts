// Texts of attached messages, bounces, signatures and the file viewer.
export const parts = {
  "parts.failed": "Einige Teile dieser Nachricht ließen sich nicht öffnen. Sie sind als Dateien aufgeführt.",
  "parts.packed":
    "{name} ließ sich nicht ganz entpacken. Laden Sie die Datei herunter, um den Rest in einem anderen Programm zu sehen.",
  "attached.message": "Angehängte Nachricht",
  "attached.returned": "Ursprüngliche Nachricht",
  "attached.headerOnly": "Nur die Kopfzeilen dieser Nachricht sind enthalten.",
  "protection.signed": "Diese Nachricht hat eine {format}-Signatur.",
  "protection.signedPart": "Ein Teil dieser Nachricht hat eine {format}-Signatur.",
  "protection.unchecked": "Sie wurde nicht geprüft und beweist daher nicht, wer dies geschrieben hat.",
  "protection.signature": "Signatur herunterladen",
  "protection.encrypted": "Diese Nachricht ist mit {format} verschlüsselt.",
  "protection.encryptedPart": "Ein Teil dieser Nachricht ist mit {format} verschlüsselt.",
  "protection.noKey":
    "Webmail kann den Inhalt nicht entschlüsseln. Öffnen Sie ihn in einem Mailprogramm, das Ihren Schlüssel hat.",
  "bounce.failed": "{address} hat die Nachricht nicht erhalten.",
  "bounce.delayed":
    "{address} hat die Nachricht noch nicht erhalten. Der Server versucht es weiter; senden Sie sie nicht erneut.",
  "bounce.delivered": "Die Nachricht wurde an {address} zugestellt.",
  "bounce.relayed": "Die Nachricht an {address} wurde weitergegeben. Die Zustellung ist nicht bestätigt.",
  "bounce.other": "Der Bericht sagt nicht, ob {address} die Nachricht erhalten hat.",
  "bounce.original": "Sie war an {address} adressiert.",
  "bounce.reason.address": "Diese Adresse gibt es nicht. Prüfen Sie sie auf Tippfehler.",
  "bounce.reason.domain": "Die Domain nach dem @ existiert nicht oder nimmt keine Mail an.",
  "bounce.reason.disabled": "Das Postfach ist deaktiviert.",
  "bounce.reason.full": "Das Postfach ist voll.",
  "bounce.reason.size": "Die Nachricht ist zu groß. Senden Sie weniger oder kleinere Anhänge.",
  "bounce.reason.network": "Der Server des Empfängers war nicht erreichbar.",
  "bounce.reason.expired": "Der Server hat es eine Zeit lang versucht und dann aufgegeben.",
  "bounce.reason.loop": "Die Nachricht wurde im Kreis weitergeleitet.",
  "bounce.reason.sender":
    "Der Server des Empfängers konnte den Absender nicht prüfen. Informieren Sie Ihren Administrator.",
  "bounce.reason.spam": "Der Server des Empfängers hielt die Nachricht für Spam oder blockiert Ihren Server.",
  "bounce.reason.content": "Der Server des Empfängers lehnt den Inhalt oder einen Anhang ab.",
  "bounce.reason.policy": "Die Regeln des Empfängerservers lassen die Nachricht nicht zu.",
  "bounce.diagnostic": "Antwort des Servers:",
  "bounce.more": "Der Bericht nennt weitere Empfänger.",
  "bounce.download": "Bericht herunterladen",
  "viewer.previous": "Vorherige Datei",
  "viewer.next": "Nächste Datei",
  "viewer.zoomIn": "Vergrößern",
  "viewer.zoomOut": "Verkleinern",
  "viewer.tab": "In neuem Tab öffnen",
  "viewer.page": "Seite {number} von {total}",
  "viewer.loading": "Datei wird geöffnet …",
  "viewer.failed":
    "Diese Datei lässt sich hier nicht anzeigen. Laden Sie sie herunter, um sie in einem anderen Programm zu öffnen.",
  "viewer.locked":
    "Diese Datei hat ein Passwort. Laden Sie sie herunter, um sie in einem anderen Programm zu öffnen.",
  "viewer.cut":
    "Nur die ersten {number} Seiten werden angezeigt. Laden Sie die Datei herunter, um alle zu sehen.",
};

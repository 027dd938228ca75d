// Texts of the API tokens.
import { texts } from "../kit";

export const t = texts({
  title: ["API tokens", "API-Tokens"],
  hint: [
    "With a token, a script can do what its role allows in this console.",
    "Mit einem Token kann ein Skript tun, was seine Rolle in dieser Konsole erlaubt.",
  ],
  description: ["OpenAPI description", "OpenAPI-Beschreibung"],
  create: ["Create token", "Token erstellen"],
  name: ["Name", "Name"],
  nameHint: [
    "Appears in the audit log. Letters, digits, dots, hyphens and underscores.",
    "Erscheint im Audit-Protokoll. Buchstaben, Ziffern, Punkte, Binde- und Unterstriche.",
  ],
  role: ["Role", "Rolle"],
  created: ["Created", "Erstellt"],
  expires: ["Expires", "Läuft ab"],
  expired: ["Expired", "Abgelaufen"],
  refused: ["Refused", "Abgewiesen"],
  refusedHint: [
    "Its creator is disabled, was removed, or has lost the role.",
    "Sein Ersteller ist gesperrt, wurde entfernt oder hat die Rolle verloren.",
  ],
  empty: ["No tokens yet.", "Noch keine Tokens."],
  usage: ["The token “{name}”:", "Das Token „{name}“:"],
  example: ["Send it with each request:", "Senden Sie es mit jeder Anfrage:"],
  revoke: ["Revoke", "Widerrufen"],
  revokeTitle: ["Revoke token", "Token widerrufen"],
  revokeText: [
    "Scripts that use the token {name} stop working at once.",
    "Skripte, die das Token {name} verwenden, funktionieren ab sofort nicht mehr.",
  ],
});

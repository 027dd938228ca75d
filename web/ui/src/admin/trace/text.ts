import { texts } from "../kit";

export const t = texts({
  title: ["Trace", "Nachverfolgung"],
  hint: [
    "What happened to a message, on every node that handled it.",
    "Was mit einer Nachricht geschah, auf allen beteiligten Knoten.",
  ],
  search: ["Address, domain or message ID", "Adresse, Domain oder Nachrichten-ID"],
  start: [
    "Enter a sender or recipient to see their latest messages, including those that were refused.",
    "Geben Sie einen Absender oder Empfänger ein, um die letzten Nachrichten zu sehen, auch abgewiesene.",
  ],
  nothing: [
    "Nothing was found for “{about}”. Only a complete address, domain or ID matches.",
    "Zu „{about}“ wurde nichts gefunden. Adresse, Domain oder ID müssen vollständig sein.",
  ],
});

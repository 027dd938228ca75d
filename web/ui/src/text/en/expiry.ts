// Texts of the expiry of mail. They are loaded on demand, by `src/expiry/text.ts`.
export const expiry = {
  "expiry.line": "Messages stay here for {time} and are then deleted.",
  "expiry.title": "Automatic deletion",
  "expiry.titleOf": "Automatic deletion: {name}",
  "expiry.choice": "Delete old messages",
  "expiry.default": "Server default: after {time}",
  "expiry.defaultNever": "Server default: never",
  "expiry.never": "Never",
  "expiry.afterDays": "After a number of days",
  "expiry.days": "Days",
  "expiry.hint":
    "The days count from when you change this setting, or from when a message enters the folder if that is later.",
  "expiry.stays": "Flagged and answered messages stay.",
  "expiry.staysInTrash": "Flagged messages stay.",
  "expiry.staysInJunk": "Flagged and answered messages stay, as do those marked as not junk.",
};

// Choosing the sender, the time to undo sending, and `mailto:` links.

export const sender = {
  "sender.title": "Send from another address",
  "sender.other": "Another address…",
  "sender.otherHint": "Such as your address with +something, or one of your masked addresses.",
  "sender.masked": "{address} (masked)",
  "sender.foreignMask":
    "This message went through somebody else’s masked address. An answer from another address could reveal whose it is.",
  "sender.noImage": "This file is not an image that the browser can read.",
  "sender.undo": "Undo sending",
  "sender.undoHint": "How long a message waits before it leaves.",
  "sender.seconds": "{count} seconds",
  "sender.off": "Off",
  "sender.mailto": "Email links",
  "sender.mailtoHint": "Write here when you click an email address on another site.",
  "sender.mailtoUse": "Use this app",
  "sender.mailtoAsked": "Confirm it in your browser, which may ask in the address bar.",
};

// Texts about administrators' access to the mailbox. They are not in the catalogue, which is part of the first load.
import { language } from "./catalogue.svelte";

const en = {
  title: "Access by administrators",
  hint: "You see here when an administrator opens your mailbox or creates a way into it.",
  none: "No access has been recorded.",
  notice: "An administrator got access to your mail.",
  show: "Show",
  opened: "Opened your mailbox",
  copied: "Imported or exported mail",
  password: "Set your password",
  link: "Created a password link",
  appPassword: "Created an app password",
  forward: "Forwarded your mail to",
};

const de: typeof en = {
  title: "Zugriffe von Administratoren",
  hint: "Hier sehen Sie, wenn ein Administrator Ihr Postfach öffnet oder einen Zugang dazu anlegt.",
  none: "Es ist kein Zugriff verzeichnet.",
  notice: "Ein Administrator hat Zugriff auf Ihre E-Mails erhalten.",
  show: "Anzeigen",
  opened: "Postfach geöffnet",
  copied: "E-Mails importiert oder exportiert",
  password: "Passwort gesetzt",
  link: "Passwort-Link erstellt",
  appPassword: "App-Passwort erstellt",
  forward: "E-Mails weitergeleitet an",
};

export const openingTexts = () => ({ en, de })[language()];

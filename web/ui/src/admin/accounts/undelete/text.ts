// Texts of deleted mail and removed accounts.
import { texts } from "../../kit";

export const t = texts({
  title: ["Deleted mail", "Gelöschte E-Mails"],
  hint: [
    "Messages return to the folder from which they were deleted.",
    "Nachrichten kehren in den Ordner zurück, aus dem sie gelöscht wurden.",
  ],
  deleted: ["Deleted", "Gelöscht"],
  all: ["At any time", "Jederzeit"],
  hour: ["In the last hour", "In der letzten Stunde"],
  day: ["In the last 24 hours", "In den letzten 24 Stunden"],
  week: ["In the last 7 days", "In den letzten 7 Tagen"],
  message: ["Message", "Nachricht"],
  folder: ["Folder", "Ordner"],
  size: ["Size", "Größe"],
  hidden: ["Subject hidden", "Betreff verborgen"],
  noSubject: ["(no subject)", "(kein Betreff)"],
  empty: ["There is nothing to restore.", "Es gibt nichts wiederherzustellen."],
  restore: ["Restore", "Wiederherstellen"],
  restoreAll: ["Restore all", "Alle wiederherstellen"],
  restored: [
    { one: "1 message restored", other: "{count} messages restored" },
    { one: "1 Nachricht wiederhergestellt", other: "{count} Nachrichten wiederhergestellt" },
  ],
  erase: ["Erase permanently", "Endgültig löschen"],
  eraseText: [
    "The deleted mail of {address} will be erased on all nodes. Only a backup can bring it back. Deleted: {period}.",
    "Die gelöschten E-Mails von {address} werden auf allen Knoten vernichtet. Nur eine Sicherung bringt sie zurück. Gelöscht: {period}.",
  ],
  eraseAccountText: [
    "All mail, contacts and filters of {address}, removed on {time}, will be erased on all nodes. Only a backup can bring them back.",
    "Alle E-Mails, Kontakte und Filter von {address}, entfernt am {time}, werden auf allen Knoten vernichtet. Nur eine Sicherung bringt sie zurück.",
  ],
  removedTitle: ["Removed accounts", "Entfernte Konten"],
  removedHint: [
    "They can be restored for as long as deleted mail is kept.",
    "Sie lassen sich wiederherstellen, solange gelöschte E-Mails aufbewahrt werden.",
  ],
  noRemoved: ["No removed account is kept.", "Es wird kein entferntes Konto aufbewahrt."],
  address: ["Address", "Adresse"],
  removed: ["Removed", "Entfernt"],
  erasedEarly: ["Erased early", "Vorzeitig gelöscht"],
  restoreAccount: ["Restore {address}", "{address} wiederherstellen"],
  restoreHint: [
    "Mail, contacts and filters return, with a new password. At its old address, so do its aliases and its places in lists, unless they were changed since or you may not change them. Name, forwarding, quota, role and the link to a login source must be set again.",
    "E-Mails, Kontakte und Filter kehren zurück, mit neuem Passwort, unter der alten Adresse auch Aliasse und Plätze in Listen, außer sie wurden seither geändert oder Sie dürfen sie nicht ändern. Name, Weiterleitung, Kontingent, Rolle und die Verknüpfung mit einer Anmeldequelle müssen neu gesetzt werden.",
  ],
  restoreAs: ["Restore as", "Wiederherstellen als"],
  taken: [
    "{address} has an account. Choose another address, or confirm that its owner may read the old mail.",
    "Für {address} gibt es ein Konto. Wählen Sie eine andere Adresse, oder bestätigen Sie, dass es die alten E-Mails erhalten darf.",
  ],
  merge: ["Add the mail to the existing account", "E-Mails dem bestehenden Konto hinzufügen"],
  passwordOf: ["The new password of {address}:", "Das neue Passwort von {address}:"],
});

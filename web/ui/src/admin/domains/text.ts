// Texts of the domain screens.
import { texts } from "../kit";

export const t = texts({
  title: ["Domains", "Domains"],
  hint: [
    "The domains whose mail this cluster receives and signs.",
    "Die Domains, deren E-Mails dieser Cluster empfängt und signiert.",
  ],
  domain: ["Domain", "Domain"],
  add: ["Add domain", "Domain hinzufügen"],
  addHint: [
    "The next page shows the DNS records to publish.",
    "Die nächste Seite zeigt die nötigen DNS-Einträge.",
  ],
  search: ["Search domains", "Domains durchsuchen"],
  empty: [
    "No domains yet. Add one to receive mail.",
    "Noch keine Domains. Fügen Sie eine hinzu, um E-Mails zu empfangen.",
  ],
  noMatch: ["No domain matches.", "Keine Domain passt."],
  missing: ["This is not one of your domains.", "Dies ist keine Ihrer Domains."],
  accounts: ["Accounts", "Konten"],
  accountCount: [
    { one: "1 account", other: "{count} accounts" },
    { one: "1 Konto", other: "{count} Konten" },
  ],
  aliases: ["Aliases", "Aliasse"],
  reports: ["Reports", "Berichte"],
  dns: ["DNS records", "DNS-Einträge"],
  dkim: ["DKIM keys", "DKIM-Schlüssel"],
  options: ["Options", "Optionen"],
  brand: ["Brand", "Marke"],
  inventory: ["Inventory", "Bestand"],
  dnsFaults: ["DNS faults", "DNS-Fehler"],
  check: ["Check again", "Erneut prüfen"],
  checking: ["Looking up the records…", "Die Einträge werden abgefragt…"],
  zone: ["Download zone file", "Zonendatei laden"],
  dnsGood: ["All required records are published.", "Alle nötigen Einträge sind veröffentlicht."],
  dnsBad: [
    {
      one: "1 record is missing or wrong. Publish it at your DNS provider.",
      other: "{count} records are missing or wrong. Publish them at your DNS provider.",
    },
    {
      one: "1 Eintrag fehlt oder ist falsch. Tragen Sie ihn bei Ihrem DNS-Anbieter ein.",
      other: "{count} Einträge fehlen oder sind falsch. Tragen Sie sie bei Ihrem DNS-Anbieter ein.",
    },
  ],
  dnsUnknown: [
    { one: "1 record could not be checked.", other: "{count} records could not be checked." },
    {
      one: "1 Eintrag konnte nicht geprüft werden.",
      other: "{count} Einträge konnten nicht geprüft werden.",
    },
  ],
  dkimHint: [
    "These keys sign outgoing mail. Each needs its DNS record.",
    "Diese Schlüssel signieren ausgehende E-Mails. Jeder braucht seinen DNS-Eintrag.",
  ],
  selector: ["Selector", "Selektor"],
  algorithm: ["Algorithm", "Algorithmus"],
  state: ["State", "Zustand"],
  signing: ["Signing", "Signiert"],
  waiting: ["Waiting", "Wartet"],
  unpublished: ["Not published", "Nicht veröffentlicht"],
  retired: ["Retired", "Ausgemustert"],
  signsFrom: ["Signs from {time}", "Signiert ab {time}"],
  keepUntil: ["Keep its record until {time}", "Eintrag bis {time} behalten"],
  rotate: ["Rotate keys", "Schlüssel wechseln"],
  rotateHint: [
    "This creates new keys for {domain}. They start signing two days after you have published their DNS records.",
    "Dies erzeugt neue Schlüssel für {domain}. Sie signieren zwei Tage, nachdem Sie deren DNS-Einträge veröffentlicht haben.",
  ],
  timed: [
    "Start at a fixed time, even without the records",
    "Zu fester Zeit beginnen, auch ohne die Einträge",
  ],
  overlap: ["Delay before the new keys sign", "Wartezeit, bis die neuen Schlüssel signieren"],
  publish: [
    "The new keys need their DNS records before they start signing.",
    "Die neuen Schlüssel brauchen ihre DNS-Einträge, bevor sie signieren.",
  ],
  catchAll: ["Catch-all", "Sammeladresse"],
  catchAllHint: [
    "Receives mail to unknown addresses. Without one, such mail is rejected.",
    "Erhält E-Mails an unbekannte Adressen. Ohne sie werden diese abgelehnt.",
  ],
  deliverTo: ["Deliver to", "Zustellen an"],
  aliasOf: ["Alias of", "Alias von"],
  aliasHint: [
    "Gives this domain all addresses of another one.",
    "Gibt dieser Domain alle Adressen einer anderen.",
  ],
  emptyIsOff: ["Leave it empty to turn this off.", "Zum Ausschalten leer lassen."],
  off: ["Off", "Aus"],
  quota: ["Quota", "Kontingent"],
  quotaHint: ["For each account without a quota of its own.", "Für jedes Konto ohne eigenes Kontingent."],
  tenant: ["Tenant", "Mandant"],
  tenantHint: [
    "Its accounts share folders only within their tenant. The domains without one count as one.",
    "Ihre Konten geben Ordner nur innerhalb ihres Mandanten frei. Alle Domains ohne Mandant gelten als einer.",
  ],
  tenantText: [
    "Give the domains of one customer the same tenant. Existing shares with other tenants stop working.",
    "Geben Sie den Domains eines Kunden denselben Mandanten. Bestehende Freigaben mit anderen Mandanten wirken nicht mehr.",
  ],
  name: ["Name", "Name"],
  cap: ["Cap", "Obergrenze"],
  capHint: [
    "Limits its accounts and the sum of their quotas.",
    "Begrenzt ihre Konten und die Summe von deren Kontingenten.",
  ],
  capText: [
    "A domain that is over its cap keeps its accounts and mail, but cannot grow. To cap storage, every account needs a quota.",
    "Eine Domain über ihrer Obergrenze behält Konten und E-Mails, kann aber nicht wachsen. Um den Speicher zu begrenzen, braucht jedes Konto ein Kontingent.",
  ],
  quotaSum: ["Sum of the quotas", "Summe der Kontingente"],
  accountsTaken: ["Accounts: {count} of {max}", "Konten: {count} von {max}"],
  bytesTaken: ["Quotas: {size} of {max}", "Kontingente: {size} von {max}"],
  unlimited: ["Unlimited", "Unbegrenzt"],
  remove: ["Remove domain", "Domain entfernen"],
  removeHint: [
    "Only a domain without accounts and aliases can be removed.",
    "Nur eine Domain ohne Konten und Aliasse kann entfernt werden.",
  ],
  removeText: [
    "Mail to {domain} will be rejected, and its DKIM keys will no longer sign.",
    "E-Mails an {domain} werden abgelehnt, und ihre DKIM-Schlüssel signieren nicht mehr.",
  ],
});

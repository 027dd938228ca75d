// The console's texts. Each screen has a table of its own, which is loaded with it.
import { language, type Language, type Text, type Values } from "../../text";
import { number } from "./format";

export const CONSOLE_LANGUAGES: Language[] = ["en", "de"];

/** Returns the function that looks up a text of the table and replaces each `{name}` by its value. */
export function texts<Key extends string>(table: Record<Key, readonly [en: Text, de: Text]>) {
  function lookUp(key: Key, values: Values = {}): string {
    // A node of a later release may name a state that this page does not know.
    const text = table[key]?.[language() === "de" ? 1 : 0] ?? key;
    const form = typeof text === "string" ? text : (values.count === 1 && text.one) || text.other || "";
    return form.replace(/\{(\w+)\}/g, (whole, name) => {
      const value = values[name] ?? whole;
      return typeof value === "number" ? number(value) : value;
    });
  }
  return Object.assign(lookUp, { table });
}

export const common = texts({
  save: ["Save", "Speichern"],
  cancel: ["Cancel", "Abbrechen"],
  close: ["Close", "Schließen"],
  add: ["Add", "Hinzufügen"],
  remove: ["Remove", "Entfernen"],
  edit: ["Edit", "Bearbeiten"],
  search: ["Search", "Suchen"],
  actions: ["Actions", "Aktionen"],
  done: ["Done", "Fertig"],
  yes: ["Yes", "Ja"],
  no: ["No", "Nein"],
  none: ["None", "Keine"],
  never: ["Never", "Nie"],
  copy: ["Copy", "Kopieren"],
  back: ["Back", "Zurück"],
  retry: ["Try again", "Erneut versuchen"],
  loading: ["Loading…", "Wird geladen …"],
  missingNodes: ["The data of some nodes is missing: {nodes}", "Die Daten einiger Knoten fehlen: {nodes}"],
});

export const t = texts({
  copied: ["Copied", "Kopiert"],
  previous: ["Previous", "Zurück"],
  next: ["Next", "Weiter"],
  stale: ["This may be out of date.", "Die Anzeige ist möglicherweise veraltet."],
  unreachable: ["No node is responding.", "Kein Knoten antwortet."],
  unknownOutcome: [
    "The change may or may not have been made.",
    "Ob die Änderung ausgeführt wurde, ist unbekannt.",
  ],
  unconfirmed: ["Not confirmed. Nothing was changed.", "Nicht bestätigt. Es wurde nichts geändert."],
  status: ["The node answered with status {status}.", "Der Knoten hat mit Status {status} geantwortet."],
  secretOnce: ["Copy it now. It is shown only once.", "Bitte jetzt kopieren. Es wird nur einmal angezeigt."],
  secretLost: [
    "The change was made, but the response with the secret was lost. Create a new one.",
    "Die Änderung wurde ausgeführt, aber die Antwort mit den Zugangsdaten ging verloren. Erzeugen Sie neue.",
  ],
  copyName: ["Copy the name {name}", "Den Namen {name} kopieren"],
  found: ["Found:", "Gefunden:"],
  ok: ["OK", "In Ordnung"],
  missing: ["Missing", "Fehlt"],
  wrong: ["Wrong", "Falsch"],
  optional: ["Optional", "Optional"],
  unknown: ["No answer", "Keine Antwort"],
  skipped: ["Skipped", "Ausgelassen"],
  warning: ["Warning", "Warnung"],
  problem: ["Problem", "Problem"],
  message: ["Message", "Nachricht"],
  joinCreate: ["Create the join command", "Beitrittsbefehl erzeugen"],
  joinRun: [
    "Install the same release on the new machine and run:",
    "Installieren Sie dieselbe Version auf dem neuen Rechner und starten Sie dort:",
  ],
  oauthTenant: ["OAuth tenant", "OAuth-Mandant"],
  oauthClient: ["OAuth client ID", "OAuth-Client-ID"],
  oauthHint: [
    "Only for Microsoft 365. The password is then the application’s client secret.",
    "Nur für Microsoft 365. Das Passwort ist dann der geheime Clientschlüssel der Anwendung.",
  ],
  joinValid: [
    "The token admits one node and is valid for {time}. The new node must reach {address} by UDP.",
    "Das Token lässt einen Knoten zu und gilt {time}. Der neue Knoten muss {address} per UDP erreichen.",
  ],
});

/** The forms of DNS providers, and their fields. */
export const dns = texts({
  provider: ["DNS provider", "DNS-Anbieter"],
  plain: ["Cloudflare, GoDaddy, IONOS, others", "Cloudflare, GoDaddy, IONOS, andere"],
  dotted: ["OVH", "OVH"],
  quoted: ["Hetzner", "Hetzner"],
  zone: ["Route 53, Google Cloud DNS", "Route 53, Google Cloud DNS"],
  relative: [
    "“Host” is relative to {domain}. In any other zone, start from the full name.",
    "„Host“ ist relativ zu {domain}. Gehen Sie in jeder anderen Zone vom vollen Namen aus.",
  ],
  host: ["Host", "Host"],
  priority: ["Priority", "Priorität"],
  weight: ["Weight", "Gewicht"],
  port: ["Port", "Port"],
  target: ["Target", "Ziel"],
  flags: ["Flags", "Flags"],
  tag: ["Tag", "Tag"],
  value: ["Value", "Wert"],
  empty: ["Leave empty", "Leer lassen"],
  copy: ["Copy “{field}” of {kind} {name}", "„{field}“ von {kind} {name} kopieren"],
  misdirected: [
    "Do not publish this record: {host} is an example name, so mail for {domain} would not arrive. Change the server’s host name first.",
    "Veröffentlichen Sie diesen Eintrag nicht: {host} ist ein Beispielname, E-Mails an {domain} kämen nicht an. Ändern Sie zuerst den Hostnamen des Servers.",
  ],
});

/** The checks of `doctor`. */
export const checks = texts<string>({
  address: ["Address", "Adresse"],
  aliases: ["Aliases", "Aliasse"],
  login: ["Login sources", "Anmeldequellen"],
  "block-list": ["Block lists", "Sperrlisten"],
  certificate: ["Certificate", "Zertifikat"],
  clock: ["Clock", "Uhr"],
  disk: ["Disk", "Datenträger"],
  "dns-lists": ["DNS lists", "DNS-Listen"],
  backup: ["Backup", "Sicherung"],
  gateways: ["Gateways", "Gateways"],
  milter: ["Milter", "Milter"],
  node: ["Node", "Knoten"],
  outgoing: ["Outgoing mail", "Versand"],
  "relay-login": ["Relay login", "Anmeldung am Relay"],
  blocked: ["Blocks by providers", "Sperren durch Anbieter"],
  ports: ["Ports", "Ports"],
  records: ["DNS records", "DNS-Einträge"],
  resolver: ["Resolver", "Resolver"],
  relaying: ["Trusted networks", "Vertrauenswürdige Netze"],
  "reverse-dns": ["Reverse DNS", "Reverse-DNS"],
});

export const advice = texts({
  address: [
    "The server needs a full host name, with an A record for its public address, and AAAA if it has IPv6.",
    "Der Server braucht einen vollen Hostnamen mit einem A-Eintrag für seine öffentliche Adresse, bei IPv6 auch AAAA.",
  ],
  records: ["Publish them at your DNS provider.", "Tragen Sie sie bei Ihrem DNS-Anbieter ein."],
  recordsSkipped: ["Check each domain later.", "Prüfen Sie später jede Domain einzeln."],
  certificate: [
    "Browsers and mail programs warn unless the certificate is valid and trusted.",
    "Browser und E-Mail-Programme warnen, wenn das Zertifikat nicht gültig und vertrauenswürdig ist.",
  ],
  outgoing: [
    "Check the firewall, the resolver and any relay. If your provider blocks port 25, have it opened or use a relay.",
    "Prüfen Sie Firewall, Resolver und gegebenenfalls das Relay. Sperrt Ihr Anbieter Port 25, lassen Sie ihn öffnen oder nutzen Sie ein Relay.",
  ],
  outgoingSkipped: [
    "Turn on outside checks to test port 25.",
    "Schalten Sie externe Prüfungen ein, um Port 25 zu testen.",
  ],
  listed: [
    "Look for abuse in the queue, then ask the list for removal, or use a relay.",
    "Suchen Sie in der Warteschlange nach Missbrauch. Beantragen Sie dann die Löschung oder nutzen Sie ein Relay.",
  ],
  listsSkipped: [
    "This needs outside checks, and a resolver of your own: lists refuse public ones.",
    "Dazu braucht es externe Prüfungen und einen eigenen Resolver: Öffentliche weisen die Listen ab.",
  ],
  noDnsLists: [
    "Lists such as Spamhaus are free for small sites.",
    "Listen wie Spamhaus sind für kleine Server kostenlos.",
  ],
  relaying: [
    "Trust only your own hosts, or let them log in.",
    "Vertrauen Sie nur eigenen Rechnern, oder lassen Sie diese sich anmelden.",
  ],
  gateways: [
    "List only your gateways and backup MXs, and keep them out of the trusted networks.",
    "Tragen Sie nur Ihre Gateways und Backup-MX ein, und diese nicht als vertrauenswürdige Netze.",
  ],
  backup: ["Check its target and its last run.", "Prüfen Sie das Ziel und den letzten Lauf."],
});

/** Links to where advice can be followed. */
export const places = texts({
  records: ["Show the records", "Einträge anzeigen"],
  certificates: ["Open certificates", "Zertifikate öffnen"],
  relay: ["Edit the relay", "Relay bearbeiten"],
  outside: ["Set up outside checks", "Externe Prüfungen einrichten"],
  dnsLists: ["Choose DNS lists", "DNS-Listen auswählen"],
  networks: ["Edit the networks", "Netze bearbeiten"],
  queue: ["Open the queue", "Warteschlange öffnen"],
  backup: ["Open the backup", "Sicherung öffnen"],
});

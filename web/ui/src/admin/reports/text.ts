import { texts } from "../kit";

export const t = texts({
  title: ["Reports", "Berichte"],
  hint: [
    "What other mail providers report about your domains.",
    "Was andere Mailanbieter über Ihre Domains berichten.",
  ],
  domain: ["Domain", "Domain"],
  allDomains: ["All domains", "Alle Domains"],
  period: ["Period", "Zeitraum"],
  days: ["{count} days", "{count} Tage"],
  empty: [
    "No report has arrived. Set “report-address” and publish the domain’s DNS records. Providers report once a day.",
    "Es ist kein Bericht eingetroffen. Setzen Sie „report-address“ und veröffentlichen Sie die DNS-Einträge der Domain. Anbieter berichten einmal am Tag.",
  ],
  configure: ["Set the report address", "Berichtsadresse festlegen"],
  none: ["No report covers this period.", "Für diesen Zeitraum gibt es keinen Bericht."],
  "dmarc-hint": [
    "Mail in your name. A failure is a forgery, a forwarder, or a sender of yours without SPF and DKIM.",
    "E-Mails in Ihrem Namen. Fehler sind Fälschungen, Weiterleitungen oder eigene Absender ohne SPF und DKIM.",
  ],
  "tls-hint": [
    "Connections to your nodes. A failure points to a certificate, MTA-STS or DANE.",
    "Verbindungen zu Ihren Knoten. Fehler deuten auf Zertifikat, MTA-STS oder DANE.",
  ],
  "dmarc-chart": ["Messages per day", "Nachrichten pro Tag"],
  "tls-chart": ["Sessions per day", "Sitzungen pro Tag"],
  share: ["{percent} % passed", "{percent} % bestanden"],
  passed: ["Passed", "Bestanden"],
  failed: ["Failed", "Gescheitert"],
  source: ["Source", "Quelle"],
  reporter: ["Reporter", "Berichterstatter"],
  others: ["Others", "Andere"],
  showAll: ["Show all {count}", "Alle {count} anzeigen"],
  unreadable: ["Unreadable reports", "Unlesbare Berichte"],
  received: ["Received", "Empfangen"],
});

// Texts of the spam filter.
import { texts } from "../kit";

export const t = texts({
  title: ["Spam", "Spam"],
  hint: [
    "The built-in filter learns from the users, and is the same on all nodes.",
    "Der eingebaute Filter lernt von den Benutzern und ist auf allen Knoten gleich.",
  ],
  status: ["Status", "Status"],
  lists: ["Senders", "Absender"],
  test: ["Test", "Test"],
  filter: ["Spam filter", "Spamfilter"],
  isOn: [
    "The spam filter is on. Mail with a score of {threshold} or more goes to Junk.",
    "Der Spamfilter ist an. Ab dem Wert {threshold} gilt eine E-Mail als Spam.",
  ],
  isOff: ["The spam filter is off.", "Der Spamfilter ist aus."],
  settings: ["Settings", "Einstellungen"],
  switchOn: ["Switch on", "Einschalten"],
  switchOff: ["Switch off", "Ausschalten"],
  switchOnText: [
    "New spam goes to Junk, and the filter learns from what users do. It rejects no mail.",
    "Neuer Spam landet im Spam-Ordner, und der Filter lernt von den Benutzern. Er lehnt keine E-Mails ab.",
  ],
  switchOnDefaults: [
    "Unless the settings say otherwise, mail in Junk is deleted after 30 days, including what is there now, and the mail of an account that sends spam is held.",
    "Sofern nicht anders eingestellt, werden E-Mails im Spam-Ordner nach 30 Tagen gelöscht, auch die schon vorhandenen, und die E-Mails eines Kontos, das Spam sendet, angehalten.",
  ],
  switchOffText: [
    "The filter stops judging and learning, and Junk is no longer emptied. Samples and lists are kept.",
    "Der Filter bewertet und lernt nicht mehr, und der Spam-Ordner wird nicht mehr geleert. Beispiele und Listen bleiben erhalten.",
  ],
  rates: ["Verdicts and corrections", "Bewertungen und Korrekturen"],
  share: [
    "Messages judged: {count}, of which {share} as spam.",
    "Bewertete Nachrichten: {count}, davon {share} als Spam.",
  ],
  nothingJudged: ["No mail was judged in this period.", "In diesem Zeitraum wurde nichts bewertet."],
  span: ["Period", "Zeitraum"],
  day: ["Day", "Tag"],
  month: ["Month", "Monat"],
  "verdicts-day": ["Verdicts per 15 minutes", "Bewertungen pro 15 Minuten"],
  "verdicts-month": ["Verdicts per 6 hours", "Bewertungen pro 6 Stunden"],
  "corrections-day": ["Corrections per 15 minutes", "Korrekturen pro 15 Minuten"],
  "corrections-month": ["Corrections per 6 hours", "Korrekturen pro 6 Stunden"],
  judged_spam: ["Spam", "Spam"],
  judged_ham: ["Good mail", "Erwünscht"],
  corrected_to_spam: ["Marked as spam", "Als Spam markiert"],
  corrected_to_ham: ["Marked as not spam", "Als erwünscht markiert"],
  model: ["What the model has learned", "Was das Modell gelernt hat"],
  modelHint: [
    "Samples hold hashes of words, never text.",
    "Beispiele enthalten Hashwerte von Wörtern, nie Text.",
  ],
  ready: [
    "The model is ready, with {spam} samples of spam and {ham} of good mail.",
    "Das Modell ist bereit, mit {spam} Beispielen für Spam und {ham} für erwünschte E-Mails.",
  ],
  notReady: [
    "The model gives no points yet. It needs {needed} samples of each kind, and has {spam} of spam and {ham} of good mail.",
    "Das Modell vergibt noch keine Punkte. Es braucht {needed} Beispiele jeder Art und hat {spam} für Spam und {ham} für erwünschte E-Mails.",
  ],
  distrusted: [
    "These accounts contradict the others, so their samples count only for themselves: {accounts}",
    "Diese Konten widersprechen den anderen, daher zählen ihre Beispiele nur für sie selbst: {accounts}",
  ],
  origin: ["Learned from", "Gelernt aus"],
  digest: ["Digest on this node:", "Prüfsumme auf diesem Knoten:"],
  learnAccount: ["Learn from an account", "Von einem Konto lernen"],
  learnHint: [
    "Its Inbox is learned as good mail, and its Junk as spam.",
    "Sein Posteingang wird als erwünscht gelernt, sein Spam-Ordner als Spam.",
  ],
  learn: ["Learn", "Lernen"],
  learned: [
    "Learned {spam} as spam and {ham} as good mail",
    "{spam} als Spam und {ham} als erwünscht gelernt",
  ],
  account: ["Account", "Konto"],
  holds: ["Held accounts", "Angehaltene Konten"],
  holdsHint: [
    "Their outgoing mail waits in the queue. Their passwords may have been stolen.",
    "Ihre ausgehenden E-Mails bleiben in der Warteschlange. Die Passwörter könnten gestohlen sein.",
  ],
  review: ["Review held mail", "Angehaltene E-Mails prüfen"],
  reason: ["Reason", "Grund"],
  since: ["Since", "Seit"],
  release: ["Release", "Freigeben"],
  releaseTitle: ["Release the account", "Konto freigeben"],
  releaseText: [
    "{address} can then send again. If the account was misused, first change its passwords.",
    "{address} kann dann wieder senden. Wurde das Konto missbraucht, ändern Sie zuerst seine Passwörter.",
  ],
  heldMail: ["Held mail", "Angehaltene E-Mails"],
  choose: ["Choose…", "Auswählen …"],
  send: ["Send it", "Senden"],
  discard: ["Delete it", "Löschen"],
  sent: ["Released. Messages being sent: {count}", "Freigegeben. Nachrichten im Versand: {count}"],
  discarded: ["Released. Messages deleted: {count}", "Freigegeben. Gelöschte Nachrichten: {count}"],
  senders: ["Allowed and blocked senders", "Erlaubte und blockierte Absender"],
  sendersHint: [
    "They apply while the filter is on; allowing needs an authenticated sender. An account's entry overrides its domain's, which overrides one for all accounts.",
    "Sie gelten, solange der Filter an ist; erlaubte Absender müssen authentifiziert sein. Einträge eines Kontos gehen vor, dann die der Domain, dann die für alle Konten.",
  ],
  noSenders: ["No sender is listed.", "Es ist kein Absender eingetragen."],
  addSender: ["Add sender", "Absender hinzufügen"],
  sender: ["Sender", "Absender"],
  senderHint: [
    "An address, or a domain with its subdomains.",
    "Eine Adresse oder eine Domain samt Subdomains.",
  ],
  list: ["List", "Liste"],
  allow: ["Allowed", "Erlaubt"],
  block: ["Blocked", "Blockiert"],
  owner: ["Applies to", "Gilt für"],
  ownerHint: ["An account or a local domain.", "Ein Konto oder eine lokale Domain."],
  allAccounts: ["All accounts", "Alle Konten"],
  removed: ["{sender} was removed", "{sender} wurde entfernt"],
  testTitle: ["Test a message", "Nachricht testen"],
  testHint: [
    "Shows how an .eml file would be judged. It is neither delivered nor learned.",
    "Zeigt, wie eine .eml-Datei bewertet würde. Sie wird weder zugestellt noch gelernt.",
  ],
  recipient: ["Recipient", "Empfänger"],
  optionalRecipient: ["Recipient (optional)", "Empfänger (optional)"],
  recipientHint: [
    "This account's lists, history and samples count too.",
    "Listen, Verlauf und Beispiele dieses Kontos zählen mit.",
  ],
  chooseFile: ["Choose a file", "Datei wählen"],
  isSpam: [
    "{name} would go to Junk: score {score}, threshold {threshold}.",
    "{name} gälte als Spam: Wert {score}, Schwelle {threshold}.",
  ],
  isHam: [
    "{name} would go to the inbox: score {score}, threshold {threshold}.",
    "{name} käme in den Posteingang: Wert {score}, Schwelle {threshold}.",
  ],
  fieldName: ["Name in the header", "Name in der Kopfzeile"],
  points: ["Points", "Punkte"],
  noReasons: ["Nothing counts for or against it.", "Nichts spricht dafür oder dagegen."],
});

export const originText = texts<string>({
  correction: ["Corrections by users", "Korrekturen der Benutzer"],
  answered: ["Answered mail", "Beantwortete E-Mails"],
  kept: ["Mail that was read and kept", "Gelesene und behaltene E-Mails"],
  import: ["Inbox and Junk folders", "Posteingänge und Spam-Ordner"],
  trap: ["Trap addresses", "Spamfallen"],
  operator: ["Files from administrators", "Dateien der Administration"],
});

export const holdText = texts<string>({
  spam: ["Sent spam", "Hat Spam gesendet"],
  bounces: ["Many bounces", "Viele Rückläufer"],
});

export const reasonText = texts<string>({
  "no-reverse-name": [
    "The sending host has no confirmed reverse DNS",
    "Der sendende Host hat kein bestätigtes Reverse-DNS",
  ],
  "short-helo": [
    "The sending host did not give its full name",
    "Der sendende Host nannte nicht seinen vollen Namen",
  ],
  "no-date": ["No date", "Kein Datum"],
  "no-from": ["No author", "Kein Absender"],
  "no-message-id": ["No Message-ID", "Keine Message-ID"],
  "spf-fail": ["SPF forbids the sending host", "SPF verbietet den sendenden Host"],
  "spf-softfail": ["SPF does not expect the sending host", "SPF erwartet den sendenden Host nicht"],
  "dmarc-fail": ["DMARC failed", "DMARC ist fehlgeschlagen"],
  "dmarc-quarantine": [
    "DMARC failed, and the domain asks for quarantine",
    "DMARC ist fehlgeschlagen, und die Domain verlangt Quarantäne",
  ],
  unauthenticated: ["Neither SPF nor DKIM passed", "Weder SPF noch DKIM bestanden"],
  dnsbl: ["The sending host is on a DNS blocklist", "Der sendende Host steht auf einer DNS-Sperrliste"],
  uribl: ["A link's domain is on a DNS blocklist", "Die Domain eines Links steht auf einer DNS-Sperrliste"],
  milter: ["A milter marked it as spam", "Ein Milter hat sie als Spam markiert"],
  gtube: ["Contains the test string for spam filters", "Enthält die Testzeichenfolge für Spamfilter"],
  blocked: ["The sender is blocked", "Der Absender ist blockiert"],
  allowed: ["The sender is allowed", "Der Absender ist erlaubt"],
  released: ["Released from quarantine", "Aus der Quarantäne freigegeben"],
  impersonation: [
    "The sender's name imitates a local user",
    "Der Absendername ahmt einen lokalen Benutzer nach",
  ],
  "lookalike-domain": [
    "The sender's domain looks like a local one",
    "Die Absenderdomain ähnelt einer lokalen",
  ],
  "deceptive-link": [
    "A link shows one site and leads to another",
    "Ein Link zeigt eine Website und führt zu einer anderen",
  ],
  executable: ["An attachment is a program", "Ein Anhang ist ein Programm"],
  correspondent: ["The recipient has written to the sender", "Der Empfänger hat dem Absender geschrieben"],
  contact: ["The sender is a contact of the recipient", "Der Absender ist ein Kontakt des Empfängers"],
  reply: ["Answers a message of the recipient", "Antwortet auf eine Nachricht des Empfängers"],
  "marked-spam": [
    "The recipient marked the sender's mail as spam",
    "Der Empfänger hat E-Mails des Absenders als Spam markiert",
  ],
  "marked-ham": [
    "The recipient marked the sender's mail as not spam",
    "Der Empfänger hat E-Mails des Absenders als erwünscht markiert",
  ],
  model: ["Resembles learned spam", "Ähnelt gelerntem Spam"],
  "model-ham": ["Resembles learned good mail", "Ähnelt gelernten erwünschten E-Mails"],
  trap: ["Also sent to a trap address", "Auch an eine Spamfalle gesendet"],
});

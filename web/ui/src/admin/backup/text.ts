// Texts of the backup screen.
import { texts } from "../kit";

export const t = texts({
  title: ["Backup", "Sicherung"],
  hint: [
    "Every change is encrypted and uploaded, so that any moment can be restored.",
    "Jede Änderung wird verschlüsselt hochgeladen, sodass sich jeder Zeitpunkt wiederherstellen lässt.",
  ],
  none: [
    "There is no backup. If all nodes are lost, so is the mail.",
    "Es gibt keine Sicherung. Gehen alle Knoten verloren, dann auch die E-Mails.",
  ],
  setUp: ["Set up backup", "Sicherung einrichten"],
  paused: [
    "The backup is paused since a restore. Edit and save its target to continue.",
    "Die Sicherung ruht seit einer Wiederherstellung. Speichern Sie ihr Ziel erneut, um fortzufahren.",
  ],
  first: ["No backup is complete yet.", "Noch ist keine Sicherung vollständig."],
  savedUntil: ["Everything until {time} is saved.", "Alles bis {time} ist gesichert."],
  target: ["Target", "Ziel"],
  directory: ["Directory", "Verzeichnis"],
  directoryHint: [
    "All nodes must share it under this path, by NFS for example.",
    "Alle Knoten müssen es unter diesem Pfad teilen, etwa per NFS.",
  ],
  s3: ["S3 storage", "S3-Speicher"],
  bucket: ["Bucket and prefix", "Bucket und Präfix"],
  endpoint: ["Endpoint", "Endpunkt"],
  region: ["Region", "Region"],
  keyId: ["Access key ID", "Zugriffsschlüssel-ID"],
  secretKey: ["Secret access key", "Geheimer Zugriffsschlüssel"],
  unchanged: ["Unchanged", "Unverändert"],
  keep: ["Retention", "Aufbewahrung"],
  brief: [
    "With less than a day, a loss may be noticed only when the backup no longer has the mail.",
    "Bei weniger als einem Tag fällt ein Verlust womöglich erst auf, wenn die Sicherung die E-Mails nicht mehr enthält.",
  ],
  versioned: [
    "The bucket is versioned: pruned objects stay in it as old versions. Add a lifecycle rule that expires noncurrent versions.",
    "Der Bucket ist versioniert: Gelöschte Objekte bleiben als alte Versionen darin. Legen Sie eine Lebenszyklusregel an, die nicht aktuelle Versionen löscht.",
  ],
  shorter: ["Older moments in {target} will be deleted.", "Ältere Zeitpunkte in {target} werden gelöscht."],
  every: ["Interval of snapshots", "Abstand der Snapshots"],
  ownKey: ["Encryption key", "Schlüssel der Sicherung"],
  ownKeyHint: [
    "Empty: the cluster keeps its key, or generates one.",
    "Leer: Der Cluster behält seinen Schlüssel oder erzeugt einen.",
  ],
  keyTitle: ["Save this key now", "Speichern Sie jetzt diesen Schlüssel"],
  keyHint: [
    "Keep it away from the cluster. Without it, nothing can be restored once the nodes are lost.",
    "Bewahren Sie ihn außerhalb des Clusters auf. Ohne ihn lässt sich nach Verlust der Knoten nichts wiederherstellen.",
  ],
  keyLost: [
    "The backup is set, but the reply was lost. Unless you have its key, set an empty target with a key of your own.",
    "Die Sicherung ist eingerichtet, aber die Antwort ging verloren. Falls Sie den Schlüssel nicht haben, richten Sie ein leeres Ziel mit eigenem Schlüssel ein.",
  ],
  download: ["Download key", "Schlüssel herunterladen"],
  keySaved: ["I have saved it", "Ich habe ihn gespeichert"],
  now: ["Back up now", "Jetzt sichern"],
  verify: ["Verify", "Prüfen"],
  full: ["Upload everything again", "Alles neu hochladen"],
  prune: ["Delete expired data", "Abgelaufenes löschen"],
  pruneText: [
    "Moments beyond the retention ({keep}) will be deleted from {target}.",
    "Zeitpunkte jenseits der Aufbewahrung ({keep}) werden aus {target} gelöscht.",
  ],
  off: ["Turn off backup", "Sicherung ausschalten"],
  offText: [
    "New mail will no longer be saved to {target}. What is there stays.",
    "Neue E-Mails werden nicht mehr nach {target} gesichert. Vorhandenes bleibt.",
  ],
  running: ["Working… {size} transferred.", "In Arbeit… {size} übertragen."],
  jobLost: [
    "The result is unknown: the node that runs this job no longer answers here. The job may still be running.",
    "Das Ergebnis ist unbekannt: Der Knoten mit diesem Auftrag antwortet hier nicht mehr. Der Auftrag läuft möglicherweise noch.",
  ],
  saved: ["The backup is up to date.", "Die Sicherung ist aktuell."],
  unreadable: [
    "Messages that no node can read, and that are not saved: {count}",
    "Nachrichten, die kein Knoten lesen kann und die nicht gesichert sind: {count}",
  ],
  sound: [
    "The backup is sound. Messages checked: {count} ({size}).",
    "Die Sicherung ist intakt. Geprüfte Nachrichten: {count} ({size}).",
  ],
  damaged: [
    "The backup is damaged. Upload everything again.",
    "Die Sicherung ist beschädigt. Laden Sie alles neu hoch.",
  ],
  oldDamaged: [
    "The newest generation is sound, but an older one is damaged.",
    "Die neueste Generation ist intakt, eine ältere aber beschädigt.",
  ],
  pruned: ["{size} deleted.", "{size} gelöscht."],
  restored: [
    "Restored. Messages: {messages}, folders: {folders}, events: {events}, contacts: {contacts}, other items: {others}.",
    "Wiederhergestellt. Nachrichten: {messages}, Ordner: {folders}, Termine: {events}, Kontakte: {contacts}, Sonstiges: {others}.",
  ],
  newPassword: ["The account has a new password:", "Das Konto hat ein neues Passwort:"],
  generations: ["Moments that can be restored", "Wiederherstellbare Zeiträume"],
  from: ["From", "Von"],
  until: ["Until", "Bis"],
  size: ["Size", "Größe"],
  incomplete: ["Incomplete", "Unvollständig"],
  gap: ["Gap from {from} to {until}", "Lücke von {from} bis {until}"],
  recovery: ["Getting mail back", "E-Mails zurückholen"],
  recent: ["Recently deleted mail", "Kürzlich Gelöschtes"],
  recentHint: [
    "Needs no backup: open the account, then Deleted mail.",
    "Ohne Sicherung möglich: Öffnen Sie das Konto und dort „Gelöschtes“.",
  ],
  removed: ["A removed account", "Ein entferntes Konto"],
  removedHint: [
    "Needs no backup while deleted mail is kept.",
    "Ohne Sicherung möglich, solange Gelöschtes aufbewahrt wird.",
  ],
  show: ["Show", "Anzeigen"],
  older: ["From the backup", "Aus der Sicherung"],
  olderHint: [
    "Adds what an account had and lacks now. Nothing is removed.",
    "Ergänzt, was ein Konto hatte und ihm jetzt fehlt. Nichts wird entfernt.",
  ],
  restore: ["Restore", "Wiederherstellen"],
  restoreTitle: ["Restore an account", "Konto wiederherstellen"],
  account: ["Account", "Konto"],
  moment: ["Moment", "Zeitpunkt"],
  momentHint: [
    "Empty: every message that the backup has of it.",
    "Leer: jede Nachricht des Kontos, die die Sicherung enthält.",
  ],
  skipDamaged: ["Skip damaged parts of the backup", "Beschädigte Teile der Sicherung überspringen"],
  preview: ["Preview", "Vorschau"],
  wouldRestore: [
    { one: "1 message would be restored.", other: "{count} messages would be restored." },
    { one: "1 Nachricht würde wiederhergestellt.", other: "{count} Nachrichten würden wiederhergestellt." },
  ],
});

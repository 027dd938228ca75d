// Texts of the import and export of mail.
export const transfer = {
  "transfer.more": "Import and export: {name}",
  "transfer.import": "Import mail files",
  "transfer.export": "Export as mbox file",
  "transfer.importInto": "Import into {name}",
  "transfer.files": { one: "{count} file", other: "{count} files" },
  "transfer.running": "Importing {name}…",
  "transfer.imported": { one: "{count} message imported", other: "{count} messages imported" },
  "transfer.known": {
    one: "{count} message was in the folder already.",
    other: "{count} messages were in the folder already.",
  },
  "transfer.failed": {
    one: "{count} message could not be imported:",
    other: "{count} messages could not be imported:",
  },
  "transfer.message": "Number {number} in the file: {reason}",
  "transfer.messageOf": "Number {number} in {file}: {reason}",
  "transfer.tooLarge": "it is too large",
  "transfer.invalidEmail": "it is no email message",
  "transfer.other": "the server refused it",
  "transfer.interrupted": "The import was interrupted. You can resume it: no message is added twice.",
};

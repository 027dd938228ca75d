// Texts of the settings page that connects a device.
export const connect = {
  "programs.programs": "Mail programs",
  "programs.hint":
    "Most programs need only your address and a password. If yours asks for more, enter these details.",
  "programs.server": "Server",
  "programs.user": "User name",
  "programs.appPassword": "An app password",
  "programs.anyPassword": "An app password, or your own",
  "programs.imap": "Incoming (IMAP)",
  "programs.smtp": "Outgoing (SMTP)",
  "programs.pop3": "POP3",
  "programs.port": "Port {port} with {tls}",
  "programs.otherPort": "or port {port} with {tls}",
  "programs.apple": "iPhone, iPad and Mac",
  "programs.appleHint": "Download the profile in Safari, then install it in the device’s settings.",
  "programs.profile": "Profile",
  "programs.download": "Download profile",
  "programs.passwordHint":
    "Make one for each device and enter it there. It opens mail, contacts and calendar, and you can revoke it on its own.",
  "programs.pointer": "Servers, ports and the profile for Apple’s devices have a page of their own.",
  "programs.everything": "Mail, contacts and calendar",
  "programs.mail": "Mail",
  "programs.dav": "Calendar and contacts",
  "programs.davHint":
    "On Android, enter these details in DAVx5. In Thunderbird, add a calendar on the network and a CardDAV address book.",
};

// Texts of notifications and offline reading.
export const device = {
  "device.title": "This device",
  "device.offline": "Keep mail for offline reading",
  "device.offlineHint": "The newest {count} conversations of the inbox. Logging out erases them.",
  "device.isOffline": "You are offline. Only stored mail can be read.",
  "device.notStored": "This conversation is not available offline.",
  "device.needsConnection": "This needs a connection.",
  "push.label": "Notify me when this page is closed",
  "push.hint": "Uses the browser’s push service, which cannot read your mail. Ends when you log out.",
  "push.waiting": "Waiting for a test notification…",
  "push.enabled": "Notifications are on",
  "push.denied": "The browser blocks notifications. Allow them in its settings for this site.",
  "push.unsupported":
    "This browser cannot receive them here. On an iPhone, add the page to the Home Screen first.",
  "push.failed":
    "No test notification arrived. The browser or the server may be unable to reach the push service.",
};

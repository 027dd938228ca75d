// Setting up an account: the page of a password link, and the name of the page for devices.
export const setup = {
  "passwordLink.title": "Choose a password",
  "passwordLink.hint": "At least 8 characters, ideally several words.",
  "passwordLink.submit": "Save password",
  "passwordLink.short": "This password is too short.",
  "passwordLink.common": "This password is too common.",
  "passwordLink.name": "This password is too similar to your address.",
  "passwordLink.sequence": "This password is a repetition or a simple sequence.",
  "passwordLink.unusable": "This password is too long or has characters that are not allowed.",
  "passwordLink.unavailable": "The link cannot be checked right now. Try again in a few minutes.",
  "passwordLink.invalidTitle": "This link is not valid",
  "passwordLink.invalid":
    "It was already used, has expired or is incomplete. Ask your administrator for a new one.",
  "passwordLink.doneTitle": "Password saved",
  "passwordLink.done":
    "You can now log in as {name}. Mail programs that used the old password need the new one.",
  "passwordLink.toLogin": "Go to login",
  "programs.title": "Connect a device",
};

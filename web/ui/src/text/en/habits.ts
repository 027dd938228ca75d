// Muted conversations, and reminders of unanswered messages.

export const habits = {
  "mute.mute": "Mute",
  "mute.unmute": "Unmute",
  "mute.muted": "Muted",
  "mute.done": "Muted. Later mail goes to Archive.",
  "mute.undone": "No longer muted.",
  "mute.notice": "This conversation is muted. Later mail goes to Archive.",
  "remind.title": "Remind me if nobody answers",
  "remind.set": "Set reminder",
  "remind.afterDays": {
    one: "Remind me after {count} day without an answer",
    other: "Remind me after {count} days without an answer",
  },
  "remind.pending": "Reminder set",
  "remind.notice": "Comes to your inbox if nobody has answered by {date}.",
  "remind.cancel": "Cancel reminder",
  "remind.came": "Reminder: nobody answered in time",
  "remind.dismiss": "Dismiss",
  "remind.failed": "The reminder could not be set. The message is sent without it.",
};

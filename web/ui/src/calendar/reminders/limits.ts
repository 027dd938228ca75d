// Limits of reminders.

export const DAY_MS = 86_400_000;
/** Events are read this far ahead: Google's longest reminder has four weeks. */
export const AHEAD_DAYS_MAX = 29;
/** And this far back, for alerts that follow their event. */
export const BACK_MS = DAY_MS;
/** A missed reminder is shown until its event ends, but at least this long. */
export const LATE_MS = 10 * 60_000;
/** Events are read again without a push too, because the period moves. */
export const RELOAD_MS = 3_600_000;
/** A busy calendar causes one request in this time. */
export const CHANGE_DELAY_MS = 3_000;
/** Timers stand still while a computer sleeps. */
export const WAIT_MS_MAX = 30_000;
/** System notifications at one time: a page that was closed for days must not fill the screen. */
export const NOTIFICATIONS_MAX = 5;

// Looks up texts, including those of the list of calendars, birthdays and reminders, which are not in the first load.
import { withEnglish } from "../../text";
import { calendarList } from "../../text/en/calendarList";

export const t = withEnglish(calendarList);

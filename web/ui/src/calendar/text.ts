// Looks up texts, including those of the calendar, whose English ones are not in the first load.
import { withEnglish } from "../text";
import { calendar } from "../text/en/calendar";

export const t = withEnglish(calendar);
export type TextKey = Parameters<typeof t>[0];

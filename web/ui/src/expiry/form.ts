// A folder's retention as the fields of a form, in the webmail and in the console.
/** The node's limit. */
export const DAYS_MAX = 3650;
const DAYS_PROPOSED = 30;

export interface Form {
  choice: "default" | "never" | "days";
  days: string;
}

export const formOf = (days: number | null): Form => ({
  choice: days === null ? "default" : days === 0 ? "never" : "days",
  days: String(days || DAYS_PROPOSED),
});

export const daysOf = ({ choice, days }: Form): number | null =>
  ({ default: null, never: 0, days: Number(days) })[choice];

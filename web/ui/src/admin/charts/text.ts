import { texts } from "../kit";

export const t = texts({
  table: ["Show as a table", "Als Tabelle anzeigen"],
  time: ["Time", "Zeit"],
  empty: ["No data yet", "Noch keine Daten"],
});

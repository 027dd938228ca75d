// Sends a table of accounts. In the reports that are returned here, a line is `pending` until its account exists.
import { send, type Schema } from "../../kit";
import { t } from "./text";

type Report = Schema["TableReport"];

export interface Table {
  body: Blob;
  withoutPasswords: boolean;
}

/** The node's limit. */
const FILE_BYTES_MAX = 4 << 20;

function post({ body, withoutPasswords }: Table, isDryRun: boolean) {
  const headers = { "Content-Type": "application/octet-stream" };
  const query = `dry_run=${isDryRun}&without_passwords=${withoutPasswords}`;
  return send<Report>("POST", `/api/v1/account-table?${query}`, { body, headers });
}

/** A copy, so that what is imported is what was previewed. */
export async function snapshot(file: Blob): Promise<Blob> {
  if (file.size > FILE_BYTES_MAX) throw new Error(t("tooLarge"));
  return new Blob([await file.arrayBuffer()]);
}

export async function preview(table: Table): Promise<Report> {
  const report = await post(table, true);
  for (const line of report.lines) if (line.outcome === "created") line.outcome = "pending";
  return report;
}

/** Imports as much as the node does in one request. */
export async function importPart(table: Table, before: Report): Promise<Report> {
  const report = (await post(table, false)) ?? (await preview(table));
  report.lines.forEach((line, index) => {
    const { outcome } = before.lines[index];
    if (line.outcome === "exists" && (outcome === "pending" || outcome === "created"))
      line.outcome = "created";
  });
  return report;
}

export const count = (report: Report | undefined, outcome: Schema["LineOutcome"]) =>
  report?.lines.filter((line) => line.outcome === outcome).length ?? 0;

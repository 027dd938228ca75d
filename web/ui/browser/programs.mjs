// Finds the programs that the tests need, and records a test that is skipped for lack of one.
import { appendFileSync, existsSync } from "node:fs";
import { delimiter, join } from "node:path";

/** The path of the first of these programs that is installed. */
export function findProgram(...names) {
  // Debian has haproxy where only root looks.
  const folders = [...(process.env.PATH ?? "").split(delimiter), "/usr/sbin"];
  return names.flatMap((name) => folders.map((folder) => join(folder, name))).find(existsSync);
}

/** Ends this file of tests. CI reads the file that `MAILNODE_SKIPS` names, and fails for a skip that it does not expect. */
export function skipFile(name, reason) {
  console.error(`SKIPPED ${name}: ${reason}`);
  if (process.env.MAILNODE_SKIPS) appendFileSync(process.env.MAILNODE_SKIPS, `${name}: ${reason}\n`);
  process.exit(0);
}

// Rules as one Sieve script (RFC 5228) and back. Each rule is in a comment above its commands, as JSON. A script that differs from what its
// comments would give was changed by hand.
import { needsUnicode } from "./matching";
import { ACTIONS, FIELDS, testsOf, type Action, type Condition, type Rule } from "./rules";

const HEAD =
  "# Filters of the webmail page. It shows them as a list while only the page changes this script.";
const MARK = "# rule: ";

export const quoted = (text: string) => `"${text.replace(/[\\"]/g, "\\$&")}"`;

/** Whether a value is compared by `i;unicode-casemap`. */
type IsUnicode = (value: string) => boolean;

function test({ field, test, value }: Condition, isUnicode: IsUnicode): string {
  if (field === "any") return "true";
  if (field === "size") return `size :${test} ${value}K`;
  const comparator = isUnicode(value) ? ':comparator "i;unicode-casemap" ' : "";
  const match = `${comparator}:${test}`;
  if (field === "body") return `body :text ${match} ${quoted(value)}`;
  // An address alone is compared as a whole; a part may be in the name before it.
  const what = test === "is" ? "address" : "header";
  if (field === "from") return `${what} ${match} "from" ${quoted(value)}`;
  if (field === "to") return `${what} ${match} ["to", "cc"] ${quoted(value)}`;
  // RFC 2919 section 3: the name of a list is in angle brackets, perhaps behind a description.
  if (field === "list" && test === "is")
    return `header ${comparator}:contains "list-id" ${quoted(`<${value}>`)}`;
  return `header ${match} ${field === "list" ? '"list-id"' : '"subject"'} ${quoted(value)}`;
}

const into = (copy: string, { folder, value }: Action) =>
  `fileinto ${copy}${folder ? `:mailboxid ${quoted(folder)} ` : ""}${quoted(value)};`;

const COMMANDS: Record<Action["action"], (action: Action) => string> = {
  seen: () => 'addflag "\\\\Seen";',
  flag: () => 'addflag "\\\\Flagged";',
  label: ({ value }) => `addflag ${quoted(value)};`,
  copy: (action) => into(":copy ", action),
  move: (action) => into("", action),
  forward: ({ value }) => `redirect :copy ${quoted(value)};`,
  delete: () => "discard;",
};
/** Flags come first: a message is stored with those that it has by then. */
const ORDER = Object.keys(COMMANDS);

function commands(rule: Rule, isUnicode: IsUnicode): string {
  const tests = rule.conditions.map((condition) => test(condition, isUnicode));
  const joined = tests.length === 1 ? tests[0] : `${rule.match}of (${tests.join(",\n    ")})`;
  const actions = [...rule.actions].sort((a, b) => ORDER.indexOf(a.action) - ORDER.indexOf(b.action));
  const lines = [
    ...actions.map((action) => COMMANDS[action.action](action)),
    ...(rule.stop ? ["stop;"] : []),
  ];
  return `if ${joined} {\n${lines.map((line) => `    ${line}\n`).join("")}}\n`;
}

function extensions(rules: Rule[], isUnicode: IsUnicode): string[] {
  const actions = rules.flatMap((rule) => rule.actions);
  const uses = (...names: string[]) => actions.some(({ action }) => names.includes(action));
  const needed = {
    body: rules.some(({ conditions }) => conditions.some(({ field }) => field === "body")),
    "comparator-i;unicode-casemap": rules.some(({ conditions }) =>
      conditions.some(({ value }) => isUnicode(value)),
    ),
    copy: uses("copy", "forward"),
    fileinto: uses("copy", "move"),
    imap4flags: uses("seen", "flag", "label"),
    mailboxid: actions.some(({ folder }) => folder),
  };
  return Object.entries(needed).flatMap(([name, isNeeded]) => (isNeeded ? [name] : []));
}

export function writeScript(rules: Rule[], isUnicode: IsUnicode = needsUnicode): string {
  const required = extensions(rules, isUnicode).map(quoted);
  const head = `${HEAD}\n${required.length > 0 ? `require [${required.join(", ")}];\n` : ""}`;
  return (
    head + rules.map((rule) => `\n${MARK}${JSON.stringify(rule)}\n${commands(rule, isUnicode)}`).join("")
  );
}

/** The rules of a script that `writeScript` has written; `null` for any other. */
export function readScript(text: string): Rule[] | null {
  const lines = text.split(/\r?\n/);
  if (text.trim() === "") return [];
  try {
    const marked = lines.filter((line) => line.startsWith(MARK));
    const rules: unknown[] = marked.map((line) => JSON.parse(line.slice(MARK.length)));
    if (!rules.every(isRule)) return null;
    // Stored scripts of earlier releases name no comparator.
    return [writeScript(rules), writeScript(rules, () => false)].includes(lines.join("\n")) ? rules : null;
  } catch {
    return null;
  }
}

/** Whether a later release, or a person, has put nothing into it that this page cannot show. */
function isRule(rule: any): rule is Rule {
  return (
    typeof rule.name === "string" &&
    rule.conditions.length > 0 &&
    rule.conditions.every(
      ({ field, test }: Condition) =>
        FIELDS.includes(field) && (field === "any" || testsOf(field).includes(test)),
    ) &&
    rule.actions.every(({ action }: Action) => ACTIONS.includes(action))
  );
}

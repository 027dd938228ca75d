import { expect, test } from "vitest";
import type { Rule } from "./rules";
import { readScript, writeScript } from "./script";

const rules: Rule[] = [
  {
    name: 'Lists "and" more',
    match: "any",
    conditions: [
      { field: "list", test: "is", value: "dev.example.org" },
      { field: "subject", test: "matches", value: '*"a\\b"*' },
    ],
    actions: [
      { action: "move", value: "Lists/Dev", folder: "F7" },
      { action: "seen", value: "" },
    ],
    stop: true,
  },
  {
    name: "Large",
    match: "all",
    conditions: [{ field: "size", test: "over", value: "500" }],
    actions: [{ action: "forward", value: "ann@example.net" }],
    stop: false,
  },
];

test("rules become a script that people can read", () => {
  const script = writeScript(rules).replace(/^# rule: .*$/gm, "# rule");
  expect(script.split("\n").slice(1).join("\n"))
    .toBe(`require ["copy", "fileinto", "imap4flags", "mailboxid"];

# rule
if anyof (header :contains "list-id" "<dev.example.org>",
    header :matches "subject" "*\\"a\\\\b\\"*") {
    addflag "\\\\Seen";
    fileinto :mailboxid "F7" "Lists/Dev";
    stop;
}

# rule
if size :over 500K {
    redirect :copy "ann@example.net";
}
`);
});

test("rules are recovered from the script, whatever its line ends", () => {
  const script = writeScript(rules);
  expect(readScript(script)).toEqual(rules);
  expect(readScript(script.replaceAll("\n", "\r\n"))).toEqual(rules);
  expect(readScript(writeScript([]))).toEqual([]);
  expect(readScript("\n")).toEqual([]);
});

test("a value with other letters than A to Z ignores their case too", () => {
  const german: Rule[] = [
    { ...rules[1], conditions: [{ field: "subject", test: "contains", value: "über" }] },
  ];
  const script = writeScript(german);
  expect(script).toContain('require ["comparator-i;unicode-casemap", "copy"];');
  expect(script).toContain('if header :comparator "i;unicode-casemap" :contains "subject" "über" {');
  expect(readScript(script)).toEqual(german);
  const earlier = script
    .replace('"comparator-i;unicode-casemap", ', "")
    .replace(':comparator "i;unicode-casemap" ', "");
  expect(readScript(earlier)).toEqual(german);
});

test("a script that was written or changed by hand has no rules", () => {
  const script = writeScript(rules);
  for (const other of [
    "keep;",
    `${script}keep;\n`,
    script.replace("500K", "600K"),
    script.replace("# rule: {", "# rule: "),
    script.replaceAll('"size"', '"weight"'),
    "# rule: null\n",
  ])
    expect(readScript(other)).toBeNull();
});

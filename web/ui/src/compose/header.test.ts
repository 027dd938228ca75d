import { expect, test } from "vitest";
import { authorOf } from "../mail/people";
import { parseAddresses } from "./address";
import { addressing } from "./addressing";
import { fingerprint } from "./fingerprint";
import { keptFields, withWritableAddresses, type EmailWithHeader } from "./header";
import type { Identity } from "./types";

const person = (email: string, name: string | null = null) => ({ name, email });
const email = (header: string[][], more: object = {}) =>
  ({ headers: header.map(([name, value]) => ({ name, value })), ...more }) as EmailWithHeader;
const me = { own: [], identities: [{ email: "me@a", replyTo: null }] };
const answered = (raw: string, parsed: string) =>
  addressing(withWritableAddresses(email([["From", raw]], { from: [person(parsed)] })), "replyAll", me).to;

test("quoted local parts are answered and can be typed", () => {
  for (const [raw, parsed] of [
    ['"hans m"@x.net', "hans m@x.net"],
    ['"a\\"b"@x.net', 'a"b@x.net'],
    ['"a@b,c"@x.net', "a@b,c@x.net"],
  ]) {
    expect(answered(` <${raw}>`, parsed)).toEqual([person(raw)]);
    expect(parseAddresses(`H <${raw}>`).addresses).toEqual([person(raw, "H")]);
    expect(fingerprint({ to: [person(raw)] })).toBe(fingerprint({ to: [person(parsed)] }));
  }
  expect(answered(" Ann ann@x.net", "Ann ann@x.net")).toEqual([]);
});

test("a name with a comma and no quotes is one author", () => {
  const from = [person("Müller"), person("h@x.net", "Hans")];
  const hans = person("h@x.net", "Müller, Hans");
  expect(authorOf({ from })).toEqual(hans);
  expect(addressing(withWritableAddresses(email([], { from })), "reply", me).to).toEqual([hans]);
});

test("a draft keeps its fields, except private and unwritable ones", () => {
  const header = [
    ...[
      ["Reply-To", " r@x.net"],
      ["X-Tag", " a\n b"],
      ["x-tag", " c"],
      ["Subject", " s"],
    ],
    ...[
      ["FCC", " imap://ann@host/Sent"],
      ["X-Mozilla-Draft-Info", " x"],
      ["X-Bad", " \u0001"],
    ],
  ];
  const replyTo = [person("r@x.net")];
  const tags = { "X-Tag": [" a\r\n b", " c"] };
  expect(keptFields(email(header, { replyTo }), undefined)).toEqual({ "Reply-To": [" r@x.net"], ...tags });
  expect(keptFields(email(header, { replyTo }), { replyTo } as Identity)).toEqual(tags);
});

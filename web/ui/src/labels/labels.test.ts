import { expect, test } from "vitest";
import { emails } from "../mail/emails.svelte";
import { isLabel, keywordOf, nameOfKeyword } from "./keywords";
import { labelsInUse } from "./labels.svelte";
import { newLabel } from "./manage";

test.each([
  ["My Project", "my=20project"],
  ["Büro", "b=c3=bcro"],
  ["R&D (50%)", "r=26d=20=2850=25=29"],
  ["a/b=c", "a/b=3dc"],
])("%s has Thunderbird's keyword", (name, keyword) => {
  expect(keywordOf(name)).toBe(keyword);
  expect(nameOfKeyword(keyword)).toBe(name.toLowerCase());
});

test("a long name is cut between characters", () => {
  expect(nameOfKeyword(keywordOf("語".repeat(40)))).toBe("語".repeat(10));
});

test("other clients' keywords are labels, except for their internal ones", () => {
  for (const keyword of ["$seen", "$mailflagbit0", "nonjunk", "rsvp-accepted", "$label4", "a=zz"])
    emails.keywords.add(keyword);
  expect(labelsInUse().map(({ name }) => name)).toEqual(["a=zz", "To Do"]);
});

test.each(["Junk", "$seen", "rsvp-x"])("the label %s gets no internal keyword", (name) => {
  expect(isLabel(newLabel(name).keyword)).toBe(true);
});

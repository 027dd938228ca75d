import { expect, test } from "vitest";
import { forwardSubject, replySubject, threading } from "./reply";
import type { Email } from "../jmap/client";

const email = (fields: Partial<Email>) => fields as Email;

test("prefixes do not pile up", () => {
  expect(replySubject("AW: Re[2]: Lunch")).toBe("Re: Lunch");
  expect(replySubject("Report: done")).toBe("Re: Report: done");
  expect(forwardSubject("WG: Fwd: Lunch")).toBe("Fwd: Lunch");
  expect(forwardSubject("Re: Lunch")).toBe("Fwd: Re: Lunch");
  expect(replySubject(null)).toBe("Re:");
});

test("threading follows RFC 5322 section 3.6.4", () => {
  expect(threading(email({ messageId: ["3"], references: ["1", "2"] }), "reply")).toEqual({
    inReplyTo: ["3"],
    references: ["1", "2", "3"],
  });
  expect(threading(email({ messageId: ["3"], inReplyTo: ["2"] }), "reply").references).toEqual(["2", "3"]);
  expect(threading(email({ messageId: ["3"] }), "forward")).toEqual({ inReplyTo: null, references: ["3"] });
  expect(threading(email({ messageId: null }), "reply")).toEqual({ inReplyTo: null, references: null });
});

test("long threads keep their first and last ids", () => {
  const references = Array.from({ length: 200 }, (_, index) => String(index));
  const kept = threading(email({ messageId: ["new"], references }), "reply").references!;
  expect([kept.length, kept[0], kept.at(-1)]).toEqual([50, "0", "new"]);
});

import { expect, test } from "vitest";
import { verdictOf } from "./verdict";

const field = (name: string, value: string) => ({ name, value });
const received = field(
  "Received",
  " from mx.x.example ([192.0.2.1])\r\n\tby MX.example.org with ESMTPS id 1;\r\n\tnow",
);
const results = (dmarc: string) =>
  field(
    "Authentication-Results",
    ` mx.example.org;\r\n\tspf=pass smtp.mailfrom=x.example;\r\n\tdkim=none;\r\n\t${dmarc}\r\n\t()    `,
  );
const path = field("Return-Path", " <a@x.example>");

test("the results of the node that took the message", () => {
  const verdict = (dmarc: string) => verdictOf([path, results(dmarc), received]);
  expect(verdict("dmarc=pass header.from=x.example")).toEqual({ kind: "verified", domain: "x.example" });
  expect(verdict("dmarc=fail policy.dmarc=none\r\n\theader.from=x.example")?.kind).toBe("forged");
  expect(verdict("dmarc=none header.from=x.example")?.kind).toBe("open");
  expect(verdict("dmarc=temperror header.from=x.example")?.kind).toBe("unknown");
  expect(verdict("dmarc=none")).toBeNull();
});

test("fields of delivery, scores and filters do not hide the results", () => {
  const above = [path, field("Delivered-To", " ann@example.org"), field("X-Junk-Score", " no, 1 of 5")];
  const below = [field("X-Spamd-Result", " default: False"), received];
  expect(verdictOf([...above, results("dmarc=fail header.from=x.example"), ...below])?.kind).toBe("forged");
});

test("nothing that a sender writes counts", () => {
  const forged = results("dmarc=pass header.from=bank.example");
  expect(verdictOf([path, received, forged])).toBeNull();
  expect(verdictOf([received, forged, received])).toBeNull();
  expect(verdictOf([path, forged])).toBeNull();
  const other = { ...forged, value: forged.value.replace("mx.example.org", "mx.other.example") };
  expect(verdictOf([path, other, received])).toBeNull();
  const quoted = results(
    'dkim=fail header.d="x; dmarc=pass header.from=bank.example; \\" ";\r\n\tdmarc=fail header.from=x',
  );
  expect(verdictOf([path, quoted, received])).toEqual({ kind: "forged", domain: "x" });
});

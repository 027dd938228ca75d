import { expect, test } from "vitest";
import { fieldsOf, type Form, isExample, isMisdirected } from "./dns";

const fields = (name: string, kind: string, value: string, form: Form = "plain", domain = "firm.test") =>
  Object.fromEntries(fieldsOf({ name, kind, value }, domain, form));

test("an MX record fits each kind of form", () => {
  const mx = (form: Form) => fields("firm.test.", "MX", "10 mail.firm.test.", form);
  expect(mx("plain")).toEqual({ host: "@", priority: "10", target: "mail.firm.test" });
  expect(mx("dotted")).toEqual({ host: "@", priority: "10", target: "mail.firm.test." });
  expect(mx("quoted")).toEqual(mx("dotted"));
  expect(mx("zone")).toEqual({ host: "", value: "10 mail.firm.test." });
});

test("SRV and CAA records come in parts, and others whole", () => {
  expect(fields("_imaps._tcp.firm.test.", "SRV", "0 1 993 mail.firm.test.")).toEqual({
    host: "_imaps._tcp",
    priority: "0",
    weight: "1",
    port: "993",
    target: "mail.firm.test",
  });
  expect(fields("firm.test.", "CAA", '0 issue "ca.test"')).toMatchObject({ tag: "issue", value: "ca.test" });
  expect(fields("_25._tcp.firm.test.", "TLSA", "3 1 1 abcd").value).toBe("3 1 1 abcd");
  expect(fields("mail.firm.test.", "A", "")).toEqual({});
});

test("the strings of a text are joined, unless the form wants quotes", () => {
  const value = String.raw`"v=DKIM1; p=AB" "CD; n=\"x\" " "y"`;
  expect(fields("a._domainkey.firm.test.", "TXT", value).value).toBe('v=DKIM1; p=ABCD; n="x" y');
  expect(fields("a._domainkey.firm.test.", "TXT", value, "zone").value).toBe(value);
  expect(fields("firm.test.", "TXT", value, "quoted")).toEqual({ host: "@", value });
});

test("only a name in the domain has a host", () => {
  expect(fields("mail.otherfirm.test.", "A", "192.0.2.1")).toEqual({ value: "192.0.2.1" });
  expect(fields("mail.xn--bcher-kva.test.", "A", "192.0.2.1", "plain", "bücher.test").host).toBe("mail");
});

test("example names are those of RFC 2606", () => {
  const reserved = ["example.com", "Mail.Example.ORG.", "a.b.example.net", "mail.firm.example"];
  expect(reserved.filter(isExample)).toEqual(reserved);
  expect(["myexample.org", "example.org.uk", "example.de", "firm.test"].filter(isExample)).toEqual([]);
  expect(isMisdirected("firm.test", "mail.example.org")).toBe(true);
  expect(isMisdirected("example.net", "mail.example.org")).toBe(false);
});

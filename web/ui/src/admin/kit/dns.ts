// Turns a record of a zone file into the fields of a DNS provider's form, and recognises example names.
import type { Schema } from "./api";

type Item = Pick<Schema["DnsRecordItem"], "name" | "kind" | "value">;
export type Field = "host" | "priority" | "weight" | "port" | "target" | "flags" | "tag" | "value";

/**
 * - `plain`: a field for each part, text without quotes, and targets without the final dot.
 * - `dotted`: the same, but the provider appends the zone to a target without the final dot.
 * - `quoted`: as `dotted`, but a TXT value is in quoted strings of up to 255 characters.
 * - `zone`: one value as in a zone file. `@` would be taken literally.
 */
export const FORMS = ["plain", "dotted", "quoted", "zone"] as const;
export type Form = (typeof FORMS)[number];

const PARTS: Partial<Record<string, Field[]>> = {
  MX: ["priority", "target"],
  SRV: ["priority", "weight", "port", "target"],
  CNAME: ["target"],
  PTR: ["target"],
  CAA: ["flags", "tag", "value"],
};

/** With A-labels, for comparing. */
export const ascii = (name: string) =>
  URL.canParse(`https://${name}`) ? new URL(`https://${name}`).hostname : name;

export const withoutDot = (name: string) => name.replace(/\.$/, "");

/** Whether a name is reserved for examples (RFC 2606), so that nobody can publish its records. */
export const isExample = (name: string) => /(^|\.)example(\.(com|net|org))?\.?$/i.test(name.trim());

/** Whether a domain's mail would go to a host name that was copied from an example. */
export const isMisdirected = (domain: string, host: string) => isExample(host) && !isExample(domain);

/** Joins the strings of a value (RFC 1035 section 5.1). The provider splits a long text again. */
function unquoted(value: string): string {
  const strings = [...value.matchAll(/"((?:[^"\\]|\\.)*)"/g)];
  return strings.length > 0 ? strings.map(([, text]) => text.replace(/\\(.)/g, "$1")).join("") : value;
}

/** A name outside `domain` has no host, because its zone is unknown. */
function hostOf(name: string, domain: string, form: Form): [Field, string][] {
  const zone = `${ascii(domain)}.`;
  if (name === zone) return [["host", form === "zone" ? "" : "@"]];
  return name.endsWith(`.${zone}`) ? [["host", name.slice(0, -zone.length - 1)]] : [];
}

export function fieldsOf({ name, kind, value }: Item, domain: string, form: Form): [Field, string][] {
  if (!value) return [];
  const host = hostOf(name, domain, form);
  if (form === "zone" || (form === "quoted" && kind === "TXT")) return [...host, ["value", value]];

  const words = value.split(" ");
  const parts = (PARTS[kind] ?? ["value"]).map((field, index): [Field, string] => {
    if (field === "value") return [field, unquoted(words.slice(index).join(" "))];
    return [field, form === "plain" ? withoutDot(words[index]) : words[index]];
  });
  return [...host, ...parts];
}

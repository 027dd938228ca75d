// The meaning of searches: terms such as `from:ann has:attachment` become a filter of RFC 8621 section 4.4.1.
import type { Id } from "../jmap/types";
import { keywordOf } from "../labels/keywords";
import { parseAge, parsePeriod } from "./searchDates";
import { parseSearch, type Expression, type Term } from "./searchSyntax";

/** What the names in a search mean. */
export interface SearchContext {
  folder(name: string): Id | undefined;
  /** The keyword of a known label. */
  label(name: string): string | undefined;
  /** The addresses that `me` stands for. */
  me(): string[];
  /** Folders that are left out unless the search names them: Trash and Junk. */
  hidden: Id[];
  locale: string;
  now: Date;
}

export interface Problem {
  kind: "operator" | "value" | "date" | "age" | "size" | "folder" | "label" | "length";
  text: string;
}

export interface Search {
  filter: object;
  /** What was not understood. Unknown operators and labels are searched as typed; other problems leave no results. */
  problems: Problem[];
  /** The folder that has all results, if the search names one. */
  folder?: Id;
}

type Filter = { operator?: string; conditions?: Filter[]; inMailbox?: Id; [property: string]: unknown };

export const NOTHING = { operator: "NOT", conditions: [{}] };
/** Bounds the parser's recursion, and the size of a saved search. */
export const SEARCH_CHARACTERS_MAX = 1000;
const STATES = new Map<string, Filter>([
  ["unread", { notKeyword: "$seen" }],
  ["read", { hasKeyword: "$seen" }],
  ["flagged", { hasKeyword: "$flagged" }],
  ["starred", { hasKeyword: "$flagged" }],
  ["unflagged", { notKeyword: "$flagged" }],
  ["answered", { hasKeyword: "$answered" }],
  ["unanswered", { notKeyword: "$answered" }],
  ["draft", { hasKeyword: "$draft" }],
]);
/** `10:30`, `Re:` and URLs are words. */
const UNKNOWN_OPERATOR = /^(?!mailto:)\p{L}[\p{L}\d_-]+:(?=[^/:])/u;
/** `25 Dec`, `December 25th, 2026`. */
const DATE_IN_WORDS = /^(\d\d?\D{0,2} (de )?)?\p{L}{3,}\.?( \d\d?[a-z]{0,2},?)?( (de )?\d{4})?$/u;

export function compileSearch(text: string, context: SearchContext): Search {
  if (text.length > SEARCH_CHARACTERS_MAX)
    return { filter: NOTHING, problems: [{ kind: "length", text: "" }] };
  const problems: Problem[] = [];
  let { hidden } = context;

  function compile(expression: Expression, isNegated: boolean): Filter {
    if ("operator" in expression) {
      const { operator, conditions } = expression;
      return {
        operator,
        conditions: conditions.map((each) => compile(each, isNegated !== (operator === "NOT"))),
      };
    }
    const { name, value, isQuoted } = expression;
    const unknown = !name && !isQuoted && UNKNOWN_OPERATOR.exec(value);
    if (unknown) problems.push({ kind: "operator", text: unknown[0] });
    if (name === "label" && !context.label(value)) {
      // Gmail calls folders labels.
      if (findFolder(value, context)) return compile({ name: "in", value, isQuoted: true }, isNegated);
      problems.push({ kind: "label", text: value });
    }
    const filter = condition(expression, context);
    if (typeof filter === "string") {
      problems.push({ kind: filter, text: filter === "value" ? `${name}:${value}` : value });
      return NOTHING;
    }
    if (name === "in" && !isNegated)
      hidden = hidden.filter((id) => filter.inMailbox && id !== filter.inMailbox);
    return filter;
  }

  const expression = parseSearch(text, (name, words) => isOneValue(name, words, context));
  const whole = expression ? compile(expression, false) : {};
  // With a mistyped term left out or negated, "Select all" would act on more mail than was meant.
  if (problems.some(({ kind }) => kind !== "operator" && kind !== "label"))
    return { filter: NOTHING, problems };
  const conditions = whole.operator === "AND" ? whole.conditions! : [whole];
  const folder = conditions.find((each) => each.inMailbox)?.inMailbox;
  if (!folder && hidden.length > 0) conditions.push({ inMailboxOtherThan: hidden });
  return {
    filter: conditions.length === 1 ? conditions[0] : { operator: "AND", conditions },
    problems,
    folder,
  };
}

const findFolder = (name: string, { folder }: SearchContext) =>
  folder(name) ?? folder(name.replace(/^spam$/i, "junk"));

/** People leave out the quotes in `in:Old mail`, `before:Dec 25` and `larger:5 MB`. */
function isOneValue(name: string, words: string[], context: SearchContext): boolean {
  const value = words.join(" ");
  const isFolder = () => !context.folder(words[0]) && Boolean(context.folder(value));
  if (name === "in") return isFolder();
  if (name === "label") return !context.label(words[0]) && (Boolean(context.label(value)) || isFolder());
  if (name === "larger" || name === "smaller") return size(name, value) !== "size";
  if (!/^(before|after|on|older|newer)/.test(name)) return false;
  const { locale, now } = context;
  return Boolean(parseAge(value, now) ?? (DATE_IN_WORDS.test(value) && parsePeriod(value, locale, now)));
}

function condition({ name, value, isQuoted }: Term, context: SearchContext): Filter | Problem["kind"] {
  const words = isQuoted ? `"${value}"` : value;
  switch (name) {
    case "from":
    case "to":
    case "cc":
    case "bcc":
      if (words.toLowerCase() !== "me") return { [name]: words };
      return { operator: "OR", conditions: context.me().map((address) => ({ [name]: `"${address}"` })) };
    case "subject":
    case "body":
      return { [name]: words };
    case "list":
      return { header: ["List-Id", value.replace("@", ".")] };
    case "via":
      // Except for a mask, a very large message for several people is stored without Delivered-To.
      return {
        operator: "OR",
        conditions: [{ header: ["Delivered-To", value] }, { to: `"${value}"` }, { cc: `"${value}"` }],
      };
    case "has":
      return /^(attachments?|anhang|anhänge)$/i.test(value) ? { hasAttachment: true } : "value";
    case "is":
      return STATES.get(value.toLowerCase()) ?? "value";
    case "in": {
      if (/^(any|anywhere|all)$/i.test(words)) return {};
      const inMailbox = findFolder(value, context);
      return inMailbox ? { inMailbox } : "folder";
    }
    case "label":
      // Another client's label is unknown until one of its messages has been loaded.
      return { hasKeyword: context.label(value) ?? keywordOf(value) };
    case "larger":
    case "smaller":
      return size(name, value);
    case "filename":
      return { attachmentName: words };
    case "":
      return { text: words };
    default:
      return time(name, value, context);
  }
}

/** `after:` includes its day, `before:` does not. */
function time(name: string, value: string, { locale, now }: SearchContext): Filter | Problem["kind"] {
  const utc = (date: Date) => date.toISOString().replace(/\.\d+/, "");
  const period = parsePeriod(value, locale, now);
  if (name === "on") return period ? { after: utc(period[0]), before: utc(period[1]) } : "date";
  const start = parseAge(value, now) ?? period?.[0];
  if (!start) return name.endsWith("_than") ? "age" : "date";
  return { [/before|older/.test(name) ? "before" : "after"]: utc(start) };
}

function size(name: string, value: string): Filter | "size" {
  const match = /^(\d{1,10}(?:[.,]\d\d?)?) ?([kmg]?)b?$/.exec(value.toLowerCase());
  if (!match) return "size";
  const bytes = Number(match[1].replace(",", ".")) * 1000 ** ["", "k", "m", "g"].indexOf(match[2]);
  return { [name === "larger" ? "minSize" : "maxSize"]: Math.round(bytes) };
}

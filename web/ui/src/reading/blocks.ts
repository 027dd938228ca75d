// The structure of plain text: levels of quoting, tables and patches, and the quote at the end of a reply.

export interface Block {
  /** Without quote marks. */
  text: string;
  /** The level of quoting. */
  depth: number;
  /** Its columns line up only in a fixed-width font. */
  isFixed: boolean;
}

const MARKS = /^(?:> ?)*/;
const ATTRIBUTION =
  /(wrote|writes|schrieb|écrit|escribió|scritto|escreveu|schreef|のメッセージ|のメール|書きました|@\S+>).{0,80}[:：]\s*$/;
/** The start of an attribution that Gmail has wrapped. */
const ATTRIBUTION_START = /^(On|Am|Le|El|Il|Em|Op) .*\d{4}.*\d:\d\d/;
/** Without a date or an address, as in "Run this:", it introduces what the sender wants to be read. */
const INTRODUCTION = /[:：] ?$/;
const ATTRIBUTION_CHARACTERS_MAX = 300;
/** Outlook repeats the header, and does not mark the text below it. */
const FROM = /^(From|Von|De|Da|Van|差出人)\s?: /;
const SENT = /^(Sent|Gesendet|Envoyé|Enviad[oa]( el| em)?|Inviato|Verzonden|送信日時)\s?: /;
const RULE = /^(_{10,}|-{5} ?[^-]+-{5})$/;
/** Starts a signature, or the footer of a list. */
const FOOTER = /^(-- ?|_{20,})$/;
const PATCH = /^(diff --git |@@ -\d+(,\d+)? \+\d|\d+(,\d+)?[acd]\d+(,\d+)?\n[<>] )/m;
/** A gap between columns, but not two spaces after a sentence; or the lines of a drawn table. */
const COLUMNS = /[^\s.!?,:] {2}\S|\S( {3,}|\t+)\S|^\s*[|+].*[|+]$| \| |[─-╬]/;

/** What a forward quotes is its content, and is not folded. */
export const isForward = (subject: string | null): boolean =>
  /^\s*(\[[^\]]*\]\s*)*\[?(fwd?|wg|tr|rv|i|enc|doorst|転送)\s?[:：]/i.test(subject ?? "");

const hasText = (line: string) => line.trim() !== "";
const isQuoted = (line: string) => line.startsWith(">") && !line.startsWith(">From ");

/** The first line of the closing quote and the line after its last. */
function closingQuote(lines: string[]): [number, number] | null {
  const header = lines.findIndex((line, index) => FROM.test(line) && SENT.test(lines[index + 1] ?? ""));
  if (header > 0) return [RULE.test(lines[header - 1]) ? header - 1 : header, lines.length];
  const end = lines.findLastIndex(isQuoted) + 1;
  const below = lines.slice(end).find(hasText);
  if (end === 0 || (below && !FOOTER.test(below))) return null;
  const above = lines.slice(0, end).findLastIndex((line) => hasText(line) && !isQuoted(line));
  const [previous, line] = [lines[above - 1] ?? "", lines[above] ?? ""];
  if (line.length > ATTRIBUTION_CHARACTERS_MAX || !ATTRIBUTION.test(line))
    return INTRODUCTION.test(line) && !/[\d@]/.test(previous + line) ? null : [above + 1, end];
  const starts = (text: string) => ATTRIBUTION_START.test(text.slice(0, ATTRIBUTION_CHARACTERS_MAX));
  return [previous.endsWith("<") || (starts(previous) && !starts(line)) ? above - 1 : above, end];
}

/** Groups neighbours that have the same key. */
function runs<T>(items: T[], key: (item: T) => unknown): T[][] {
  const groups: T[][] = [];
  items.forEach((item, index) => {
    if (index > 0 && key(items[index - 1]) === key(item)) groups.at(-1)!.push(item);
    else groups.push([item]);
  });
  return groups;
}

function isTable(paragraph: string): boolean {
  const lines = paragraph.split("\n");
  const rows = lines.filter((line) => COLUMNS.test(line)).length;
  return rows >= 2 && rows > lines.length / 2;
}

function blocksOf(lines: string[]): Block[] {
  const depthOf = (line: string) => (isQuoted(line) ? MARKS.exec(line)![0].replaceAll(" ", "").length : 0);
  return runs(lines, depthOf).flatMap((run) => {
    const depth = depthOf(run[0]);
    const whole = run.map((line) => (depth ? line.replace(MARKS, "") : line)).join("\n");
    const isFixed = PATCH.test(whole) ? () => true : isTable;
    return runs(whole.split("\n\n"), isFixed)
      .map((group) => ({
        text: group.join("\n\n").replace(/^\n+/, "").trimEnd(),
        depth,
        isFixed: isFixed(group[0]),
      }))
      .filter(({ text }) => text);
  });
}

/** The blocks before, in and after the quote that can be folded. A quote with an answer below it cannot. */
export function structure(text: string, mayFold: boolean): [Block[], Block[], Block[]] {
  const lines = text.trimEnd().split(/\r\n?|\n/);
  const whole = lines.join("\n");
  if (PATCH.test(whole)) return [[{ text: whole, depth: 0, isFixed: true }], [], []];
  const [start, end] = (mayFold && closingQuote(lines)) || [0, 0];
  // A message that is only a quote would look empty.
  if (!lines.slice(0, start).some(hasText)) return [blocksOf(lines), [], []];
  return [blocksOf(lines.slice(0, start)), blocksOf(lines.slice(start, end)), blocksOf(lines.slice(end))];
}

// Finds the quote at the end of a reply. A quote with an answer below it is part of what the sender says.

/** Apple Mail and Thunderbird, Gmail, Yahoo, Proton. */
const QUOTE = "blockquote[type=cite], blockquote.gmail_quote, .yahoo_quoted, .protonmail_quote";
const SIGNATURE = ".gmail_signature, .gmail_signature_prefix, .moz-signature";
const ATTRIBUTION = /^(?=.*\d)(?=.*(@|wrote|schrieb|écrit|escribió|scritto|escreveu|schreef)).*[:：]$/;
/** Outlook repeats the header with bold names, and does not mark the text below it. */
const FROM = /^(From|Von|De|Da|Van|差出人)\s?:$/;
const SENT =
  /^(Sent|Date|Gesendet|Datum|Envoyé|Enviad[oa]( el| em)?|Fecha|Inviato|Data|Verzonden|送信日時)\s?:$/;

const isBlank = (node) => !node.textContent.trim() && !node.matches?.("img") && !node.querySelector?.("img");
const isInline = (node) => !node.matches?.("br, div, p, blockquote, table, pre, ul, ol");

/** The nodes of a part on one side of a node, nearest first. @param {"nextSibling" | "previousSibling"} side */
function beside(node, side, part) {
  const nodes = [];
  for (let outer = node; outer !== part; outer = outer.parentNode)
    for (let next = outer[side]; next; next = next[side]) nodes.push(next);
  return nodes;
}

function outlookQuote(part) {
  const names = [...part.querySelectorAll("b, strong")];
  const nameAt = (index) => names[index]?.textContent.trim() ?? "";
  const from = names.find(
    (_, index) =>
      FROM.test(nameAt(index)) &&
      (SENT.test(nameAt(index + 1)) || SENT.test(nameAt(index + 2))) &&
      nameAt(index + 3).endsWith(":"),
  );
  const found = [from, part.querySelector("#divRplyFwdMsg")].filter((node) => node && !node.closest(QUOTE));
  let start = found[0];
  if (!start) return null;
  while (start.parentNode !== part && beside(start, "previousSibling", start.parentNode).every(isBlank))
    start = start.parentNode;
  return [start, ...beside(start, "nextSibling", part)];
}

/** The line such as "On 4 May, Ann wrote:" among the nodes before a quote, nearest first. */
function attribution(before) {
  const start = before.findIndex((node) => !isBlank(node));
  if (start < 0) return [];
  let end = start + 1;
  const continues = (node) => node && node === before[end - 1].previousSibling && isInline(node);
  while (isInline(before[start]) && continues(before[end])) end++;
  const line = before.slice(start, end).reverse();
  const text = line
    .map((node) => node.innerText ?? node.data.replace(/\s+/g, " "))
    .join("")
    .trim();
  return text.length < 300 && ATTRIBUTION.test(text) ? before.slice(0, end) : [];
}

function markedQuote(part) {
  const quote = [...part.querySelectorAll(QUOTE)].findLast((node) => !node.parentNode.closest(QUOTE));
  if (!quote) return null;
  const after = beside(quote, "nextSibling", part);
  const isAnswer = (node) => !isBlank(node) && node.textContent.trim() !== "--" && !node.matches?.(SIGNATURE);
  if (after.some(isAnswer)) return null;
  const introduction = attribution(beside(quote, "previousSibling", part)).reverse();
  return [...introduction, quote, ...(after.every(isBlank) ? after : [])];
}

/** Sets `data-quote` on what can be folded, and returns whether there is any. @param {HTMLElement} part */
export function markQuote(part) {
  const quote = outlookQuote(part) ?? markedQuote(part);
  if (!quote) return false;
  const before = beside(quote[0], "previousSibling", part);
  const gap = before.findIndex((node) => !isBlank(node));
  // A message that is only a quote would look empty.
  if (gap < 0) return false;
  for (const node of [...before.slice(0, gap), ...quote]) {
    if (node instanceof Element) node.setAttribute("data-quote", "");
    else if (/[^ \t\r\n]/.test(node.data)) {
      const span = document.createElement("span");
      span.dataset.quote = "";
      node.replaceWith(span);
      span.append(node);
    }
  }
  return true;
}

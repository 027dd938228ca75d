// Editing in and behind tables. Squire takes a cell for a paragraph, which it may replace or split.

export function cellAround({ commonAncestorContainer: node }: Range): Element | null {
  return (node instanceof Element ? node : node.parentElement)?.closest("td, th") ?? null;
}

export function endsWithTable(node: Node): boolean {
  const last = [...node.childNodes].findLast(
    (child) => child instanceof Element || child.textContent?.trim(),
  );
  return last !== undefined && (last.nodeName === "TABLE" || endsWithTable(last));
}

/** Replaces the range and collapses it behind the new content. Paragraphs become lines. */
export function insertInCell(range: Range, fragment: DocumentFragment): void {
  for (const block of [...fragment.children].filter((child) => child.matches("div, p"))) {
    if (block.lastChild?.nodeName === "BR") block.lastChild.remove();
    if (block.previousSibling) block.before(document.createElement("br"));
    if (block.nextSibling && !/^(?:DIV|P)$/.test(block.nextSibling.nodeName))
      block.after(document.createElement("br"));
    block.replaceWith(...block.childNodes);
  }
  range.deleteContents();
  range.insertNode(fragment);
  range.collapse(false);
}

/** A break at the end of a cell starts a line only if another one follows it. */
export function keepLineOpen(cursor: Range, cell: Element): void {
  const rest = cursor.cloneRange();
  rest.setEnd(cell, cell.childNodes.length);
  if (rest.toString().trim() || rest.cloneContents().querySelector("br, img")) return;
  cursor.insertNode(document.createElement("br"));
  cursor.collapse(true);
}

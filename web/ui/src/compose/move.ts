// Moves a composer between the conversation and the dock. Rendering it anew would lose the cursor and the undo history.

/** Appends `element` to `parent`, and restores the focus and selection that it had. */
export function moveInto(parent: HTMLElement, element: HTMLElement): void {
  if (element.parentNode === parent) return;
  const focused = document.activeElement;
  const selection = getSelection()!;
  const { anchorNode, anchorOffset, focusNode, focusOffset } = selection;
  parent.append(element);
  if (!(focused instanceof HTMLElement) || !element.contains(focused)) return;
  focused.focus({ preventScroll: true });
  if (focused.isContentEditable && anchorNode && focusNode)
    selection.setBaseAndExtent(anchorNode, anchorOffset, focusNode, focusOffset);
}

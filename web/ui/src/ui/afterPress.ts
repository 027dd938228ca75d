// A field loses the focus when a button is pressed. If that moves the button before its release, there is no click.

let waiting: (() => void)[] | null = null;

function release(): void {
  const all = waiting ?? [];
  waiting = null;
  for (const work of all) work();
}

// Not pointer events: after a tap, the focus moves between the mouse events that follow them.
addEventListener("mousedown", () => (waiting ??= []), true);
// A menu or a drag swallows `mouseup`.
for (const type of ["mouseup", "dragend", "contextmenu", "input", "keydown"])
  addEventListener(type, release, true);

/** Runs `work` now, or during a press at its release: the click then has its target, and its handlers come after. */
export function afterPress(work: () => void): void {
  if (waiting) waiting.push(work);
  else work();
}

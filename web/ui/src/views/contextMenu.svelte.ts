// Opens context menus: by a right click, the menu key, Shift+F10 or a long touch. The shell shows the open one.
import type { Attachment } from "svelte/attachments";
import type { MenuItem, Point } from "../ui/Menu.svelte";

export type LoadItems = () => Promise<MenuItem[]>;

const LONG_TOUCH_MS = 500;
/** A finger that rests moves less than this. */
const RESTING_PX = 10;

export const menus = $state<{ open: { items: MenuItem[]; at: Point } | null }>({ open: null });

export async function openMenu(load: LoadItems, { clientX, clientY }: Point): Promise<void> {
  menus.open = { items: await load(), at: { clientX, clientY } };
}

export function contextMenu(load: LoadItems): Attachment<HTMLElement> {
  return (element) => {
    element.oncontextmenu = (event) => {
      event.preventDefault();
      void openMenu(load, event);
    };
    element.onkeydown = (event) => {
      if (event.key !== "ContextMenu" && !(event.shiftKey && event.key === "F10")) return;
      event.preventDefault();
      const { left, width, bottom } = element.getBoundingClientRect();
      void openMenu(load, { clientX: left + width / 2, clientY: bottom });
    };
    element.onpointerdown = (event) => {
      if (event.pointerType === "touch") awaitLongTouch(element, event, load);
    };
  };
}

/** Safari has no `contextmenu` event for touches. */
function awaitLongTouch(element: HTMLElement, start: PointerEvent, load: LoadItems): void {
  const timer = setTimeout(() => {
    // Lifting the finger must not click what is under it.
    const ignore = (event: Event) => event.cancelable && event.preventDefault();
    element.addEventListener("touchend", ignore, { once: true });
    addEventListener("pointerdown", () => element.removeEventListener("touchend", ignore), { once: true });
    void openMenu(load, start);
  }, LONG_TOUCH_MS);
  element.onpointerup = element.onpointercancel = () => clearTimeout(timer);
  element.onpointermove = ({ x, y }) => {
    if (Math.hypot(x - start.x, y - start.y) > RESTING_PX) clearTimeout(timer);
  };
}

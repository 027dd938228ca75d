import { expect, test, vi } from "vitest";
import { afterPress } from "./afterPress";

const fire = (type: string) => document.body.dispatchEvent(new Event(type, { bubbles: true }));

test.each(["mouseup", "keydown"])("work waits during a press, until %s", (end) => {
  const work = vi.fn();
  fire("mousedown");
  afterPress(work);
  expect(work).not.toHaveBeenCalled();
  fire(end);
  expect(work).toHaveBeenCalledTimes(1);
  afterPress(work);
  expect(work).toHaveBeenCalledTimes(2);
});

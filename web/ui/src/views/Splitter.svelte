<!-- The edge of a pane. Dragging or the arrow keys move it; a double click or Enter restores the default. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { t } from "../text";
  import { resizePane, type Pane } from "../ui/layout.svelte";

  let { pane }: { pane: Pane } = $props();
  const STEP_PX = 16;
  /** The least sizes of the pane and of what follows it. Shell.svelte keeps them when the window shrinks. */
  const LEAST_PX = { side: [192, 720], right: [320, 360], below: [160, 200] };
  const isBelow = $derived(pane === "below");
  const least = $derived(LEAST_PX[pane][0]);
  let size = $state(0);
  let most = $state(0);
  let drag = $state<{ from: number; size: number }>();

  /** The splitter is inside the sidebar, or a sibling of the list. */
  function measure(splitter: HTMLElement) {
    const parent = splitter.parentElement!;
    const [own, next] =
      pane === "side"
        ? [parent, document.querySelector("main")]
        : [parent.querySelector(".list-pane"), parent.querySelector(".reader")];
    const sizeOf = (element: Element | null) =>
      Math.round(element?.getBoundingClientRect()[isBelow ? "height" : "width"] ?? 0);
    size = sizeOf(own);
    most = Math.max(least, size + sizeOf(next) - LEAST_PX[pane][1]);
    if (pane === "side") most = Math.min(most, 400);
  }

  /** 1 if the pane grows to the right or downwards, -1 if to the left. */
  const direction = () => (!isBelow && document.documentElement.dir === "rtl" ? -1 : 1);
  const positionOf = (event: PointerEvent) => direction() * (isBelow ? event.clientY : event.clientX);

  function resize(wanted: number) {
    size = Math.round(Math.max(least, Math.min(most, wanted)));
    resizePane(pane, size);
  }

  function grab(event: PointerEvent & { currentTarget: HTMLElement }) {
    if (event.button !== 0) return;
    measure(event.currentTarget);
    event.currentTarget.setPointerCapture(event.pointerId);
    drag = { from: positionOf(event), size };
  }

  function reset({ currentTarget }: { currentTarget: HTMLElement }) {
    resizePane(pane, 0);
    requestAnimationFrame(() => measure(currentTarget));
  }

  function press(event: KeyboardEvent & { currentTarget: HTMLElement }) {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    measure(event.currentTarget);
    const step = STEP_PX * direction();
    const sizes: Record<string, number> = {
      [isBelow ? "ArrowUp" : "ArrowLeft"]: size - step,
      [isBelow ? "ArrowDown" : "ArrowRight"]: size + step,
      Home: least,
      End: most,
    };

    if (event.key === "Enter") reset(event);
    else if (event.key in sizes) resize(sizes[event.key]);
    else return;
    event.preventDefault();
  }
</script>

<div
  class={[pane, { dragged: drag }]}
  role="separator"
  tabindex="0"
  aria-label={t(pane === "side" ? "layout.sideEdge" : "layout.listEdge")}
  aria-orientation={isBelow ? "horizontal" : "vertical"}
  aria-valuenow={size}
  aria-valuemin={least}
  aria-valuemax={most}
  onfocus={(event) => measure(event.currentTarget)}
  onpointerdown={grab}
  onpointermove={(event) => drag && resize(drag.size + positionOf(event) - drag.from)}
  onlostpointercapture={() => (drag = undefined)}
  ondblclick={reset}
  onkeydown={press}
  {@attach (splitter) => untrack(() => measure(splitter))}
></div>

<style>
  div {
    z-index: 2;
    outline: 0;
    touch-action: none;
    user-select: none;
  }
  div:hover,
  div:focus-visible,
  .dragged {
    background: var(--accent-ink) content-box;
  }
  .side,
  .right {
    width: 9px;
    margin-inline-start: -4px;
    padding-inline: 3px;
    cursor: col-resize;
  }
  .side {
    position: fixed;
    inset-block: var(--top-bar) 0;
    inset-inline-start: calc(var(--rail) + var(--side));
  }
  .right,
  .below {
    grid-area: reader;
  }
  .below {
    height: 9px;
    margin-block-start: -4px;
    padding-block: 3px;
    cursor: row-resize;
  }
  @media (forced-colors: active) {
    div:focus-visible {
      outline: 2px solid;
    }
  }
  @media (width < 1080px) {
    .side {
      display: none;
    }
  }
  @media print {
    div {
      display: none;
    }
  }
</style>

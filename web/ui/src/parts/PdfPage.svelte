<!-- One page of a PDF file, with invisible text over it for selecting and screen readers. Drawn only near the view. -->
<script lang="ts">
  import { TextLayer, type PDFDocumentProxy } from "pdfjs-dist/legacy/build/pdf.mjs";
  import { t } from "../text";

  let { pdf, number, width }: { pdf: PDFDocumentProxy; number: number; width: number } = $props();
  /** Half of the largest canvas of Safari on iOS. */
  const PIXELS_MAX = 8_000_000;
  /** In points; A4 until the page is read. */
  let size = $state.raw({ width: 595, height: 842 });
  let isNear = $state(false);
  let hasFailed = $state(false);

  function watch(element: HTMLElement) {
    const options = { root: element.closest(".stage"), rootMargin: "50%" };
    const observer = new IntersectionObserver(
      (entries) => (isNear = entries[entries.length - 1].isIntersecting),
      options,
    );
    observer.observe(element);
    return () => observer.disconnect();
  }

  async function draw(sheet: HTMLElement, pixelsWide: number, signal: AbortSignal) {
    const page = await pdf.getPage(number);
    signal.throwIfAborted();
    const natural = (size = page.getViewport({ scale: 1 }));
    const scale = Math.min(
      pixelsWide / natural.width,
      Math.sqrt(PIXELS_MAX / natural.width / natural.height),
    );
    const viewport = page.getViewport({ scale });
    const [canvas, container] = [document.createElement("canvas"), document.createElement("div")];
    [canvas.width, canvas.height] = [viewport.width, viewport.height];
    const task = page.render({ canvas, viewport });
    signal.addEventListener("abort", () => task.cancel());
    await task.promise;
    sheet.replaceChildren(canvas, container);
    await new TextLayer({
      textContentSource: page.streamTextContent(),
      container,
      viewport: natural,
    }).render();
    page.cleanup();
  }

  function show(sheet: HTMLElement) {
    const stop = new AbortController();
    // At least twice the pixels, so that text stays sharp under a pinch.
    draw(sheet, width * Math.max(2, devicePixelRatio), stop.signal).catch(() => {
      if (!stop.signal.aborted) hasFailed = true;
    });
    return () => stop.abort();
  }
</script>

<div
  class="page"
  role="group"
  aria-label={t("viewer.page", { number, total: pdf.numPages })}
  style:aspect-ratio={size.width / size.height}
  style:--total-scale-factor={width / size.width}
  {@attach watch}
>
  {#if hasFailed}
    <p>{t("viewer.failed")}</p>
  {:else if isNear && width > 0}
    <div class="sheet" dir="ltr" {@attach show}></div>
  {/if}
</div>

<style>
  .page {
    position: relative;
    margin-block: var(--space-2);
    background: var(--surface);
    outline: 1px solid var(--line);
  }
  .sheet {
    --scale-round-x: 1px;
    --scale-round-y: 1px;
    position: absolute;
    inset: 0;
    overflow: clip;
  }
  /* PDF.js makes these elements and sets their variables. */
  .sheet :global {
    canvas {
      width: 100%;
      height: 100%;
    }
    div {
      position: absolute;
      inset-block-start: 50%;
      inset-inline-start: 50%;
      line-height: 1;
      text-size-adjust: none;
      translate: -50% -50%;
    }
    [data-main-rotation="90"] {
      rotate: 90deg;
    }
    [data-main-rotation="180"] {
      rotate: 180deg;
    }
    [data-main-rotation="270"] {
      rotate: 270deg;
    }
    span,
    br {
      position: absolute;
      color: transparent;
      font-size: calc(var(--total-scale-factor) * var(--font-height));
      transform: rotate(var(--rotate, 0deg)) scaleX(var(--scale-x, 1));
      transform-origin: 0 0;
      white-space: pre;
    }
    ::selection {
      background: color-mix(in srgb, var(--accent) 30%, transparent);
    }
  }
  /* PDF.js measures text on a canvas at the end of the document. */
  :global(.hiddenCanvasElement) {
    display: none;
  }
</style>

<!-- The pages of a PDF file, below each other. -->
<script lang="ts">
  import type { PDFDocumentProxy } from "pdfjs-dist";
  import { onMount } from "svelte";
  import { t, type Key } from "../text";
  import { openPdf } from "./pdf";
  import PdfPage from "./PdfPage.svelte";

  let { url, fail }: { url: string; fail: (reason: Key) => void } = $props();
  /** Each page has a placeholder, and a file can claim millions. */
  const PAGES_MAX = 1_000;
  let pdf = $state.raw<PDFDocumentProxy>();
  let width = $state(0);

  onMount(() => {
    const { opened, close } = openPdf(url);
    let isClosed = false;
    opened.then(
      (document) => (pdf = document),
      (error: Error) => {
        if (!isClosed) fail(error.name === "PasswordException" ? "viewer.locked" : "viewer.failed");
      },
    );
    return () => {
      isClosed = true;
      close();
    };
  });
</script>

<div bind:clientWidth={width}>
  {#if pdf}
    {#each Array.from({ length: Math.min(pdf.numPages, PAGES_MAX) }, (_, index) => index + 1) as number (number)}
      <PdfPage {pdf} {number} {width} />
    {/each}
    {#if pdf.numPages > PAGES_MAX}<p>{t("viewer.cut", { number: PAGES_MAX })}</p>{/if}
  {:else}
    <p>{t("viewer.loading")}</p>
  {/if}
</div>

<style>
  div {
    width: calc(min(100% - var(--space-4), 900px) * var(--zoom));
    margin-inline: auto;
  }
</style>

<!-- Imports a file or pasted rows, after a preview. -->
<script lang="ts">
  import { FileButton, VERBATIM } from "../../forms";
  import { Button, Card, Checkbox, href, Notice, Page, Progress, TextArea, type Schema } from "../../kit";
  import Lines from "./Lines.svelte";
  import Links from "./Links.svelte";
  import { count, importPart, preview, snapshot, type Table } from "./table";
  import { t } from "./text";

  const EXAMPLE = "address,name,password,aliases\nann@example.org,Ann Lee,…,sales@example.org";

  let pasted = $state("");
  let withoutPasswords = $state(false);
  let table: Table;
  let content: HTMLElement;
  let report = $state.raw<Schema["TableReport"]>();
  let isBusy = $state(false);
  let failure = $state("");
  const pending = $derived(count(report, "pending"));
  const created = $derived(count(report, "created"));
  const needLinks = $derived(
    (report?.lines ?? [])
      .filter((line) => line.outcome === "created" && line.needs_password && !line.disabled)
      .map((line) => line.address),
  );

  async function attempt(work: () => Promise<void>) {
    [isBusy, failure] = [true, ""];
    await work().catch((error: Error) => (failure = error.message));
    isBusy = false;
    // The button that was pressed is gone.
    content?.focus();
  }

  const choose = (file: Blob) =>
    attempt(async () => {
      table = { body: await snapshot(file), withoutPasswords };
      report = await preview(table);
    });

  async function run() {
    let left;
    do {
      left = count(report, "pending");
      report = await importPart(table, report!);
    } while (![0, left].includes(count(report, "pending")));
  }
</script>

<Page title={t("title")} hint={t("hint")} back={href(["accounts"])}>
  <div class="stack" tabindex="-1" style:outline="none" bind:this={content}>
    {#if failure}<Notice tone="bad">{failure}</Notice>{/if}
    {#if report}
      <Card title={t(created > 0 ? "result" : "preview")}>
        {#snippet actions()}
          <Button disabled={isBusy} onclick={() => (report = undefined)}>{t("back")}</Button>
          {#if pending > 0}<Button kind="primary" disabled={isBusy} onclick={() => attempt(run)}>
              {t("run", { count: pending })}
            </Button>{/if}
        {/snippet}
        {#if isBusy}
          <p role="status">{t("running")}</p>
          <Progress label={t("title")} value={created} max={created + pending} />
        {:else if created > 0}
          <Notice tone="good">
            {t("finished", { count: created })}
            {#snippet actions()}<a class="button" href={href(["accounts"])}>{t("show")}</a>{/snippet}
          </Notice>
        {/if}
        {#if needLinks.length > 0}<Links addresses={needLinks} />{/if}
        <Lines {report} />
      </Card>
    {:else}
      <Card title={t("source")} hint={t("formats")}>
        <Checkbox
          label={t("withoutPasswords")}
          hint={t("withoutPasswordsHint")}
          bind:checked={withoutPasswords}
        />
        <div><FileButton label={t("choose")} disabled={isBusy} {choose} /></div>
        <TextArea label={t("paste")} bind:value={pasted} rows={7} placeholder={EXAMPLE} {...VERBATIM} />
        <div>
          <Button
            kind="primary"
            disabled={isBusy || !pasted.trim()}
            onclick={() => choose(new Blob([pasted]))}
          >
            {t("preview")}
          </Button>
        </div>
      </Card>
    {/if}
  </div>
</Page>

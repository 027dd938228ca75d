<!-- The name, logo and colour of a domain's webmail; without a domain, of the site's. -->
<script lang="ts">
  import { FileButton, isAdmin, managesDomains, Property, VERBATIM } from "../forms";
  import { act, api, Badge, Button, Card, common, FormDialog, Loaded, resource, TextField } from "../kit";
  import type { Schema } from "../kit";
  import { t } from "./text";

  /** Enough of a large file for the node to refuse it with its reason. */
  const SENT_BYTES_MAX = 256 * 1024;

  let { domain }: { domain?: string } = $props();
  const item = resource(() =>
    domain ? api.get("/domains/{domain}/brand", { path: { domain } }) : api.get("/brand"),
  );
  const mayChange = $derived(domain ? managesDomains() : isAdmin());
  let editing = $state<{ part: "name" | "color"; value: string }>();

  const change = (body: Schema["BrandChange"]) =>
    domain ? api.patch("/domains/{domain}/brand", { path: { domain }, body }) : api.patch("/brand", { body });

  async function upload(file: File) {
    if (file.size === 0) throw new Error(t("emptyFile"));
    const bytes = new Uint8Array(await file.slice(0, SENT_BYTES_MAX).arrayBuffer());
    await change({ logo: btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join("")) });
  }
</script>

<Card title={t("title")} hint={domain ? t("domainHint", { domain }) : t("siteHint")}>
  <Loaded of={item}>
    {#snippet children({ own, shown })}
      {#snippet source(part: keyof Schema["Brand"])}
        {#if !shown[part]}{t("builtIn")}{:else if !own[part]}<Badge>{t("inherited")}</Badge>{/if}
      {/snippet}
      {#each ["name", "color"] as const as part (part)}
        <Property
          label={t(part)}
          hint={part === "color" ? t("colorHint") : undefined}
          run={mayChange && (() => (editing = { part, value: own[part] ?? "" }))}
        >
          <div class="inline">
            {#if part === "color" && shown.color}<span class="swatch" style:background={shown.color}
              ></span>{/if}
            {#if shown[part]}<bdi>{shown[part]}</bdi>{/if}
            {@render source(part)}
          </div>
        </Property>
      {/each}
      <Property label={t("logo")} hint={t("logoHint")}>
        <div class="inline">
          {#if shown.logo}<img src={shown.logo.path} alt={t("logo")} height="48" />{/if}
          {@render source("logo")}
          {#if mayChange}
            <FileButton label={t("choose")} choose={(file) => act(() => upload(file))} />
            {#if own.logo}
              <Button onclick={() => act(() => change({ logo: "" }))}>{common("remove")}</Button>
            {/if}
          {/if}
        </div>
      </Property>
    {/snippet}
  </Loaded>
</Card>
{#if editing}
  {const { part } = $derived(editing)}
  <FormDialog
    title={t("title")}
    close={() => (editing = undefined)}
    save={() => change({ [part]: editing!.value })}
  >
    <TextField label={t(part)} bind:value={editing.value} hint={t("emptyIsDefault")} {...VERBATIM} />
    {#if part === "color"}
      <label class="inline">
        <input
          type="color"
          value={/^#[\da-f]{6}$/i.test(editing.value) ? editing.value : "#000000"}
          oninput={({ currentTarget }) => (editing!.value = currentTarget.value)}
        />{t("pick")}
      </label>
    {/if}
  </FormDialog>
{/if}

<style>
  .swatch {
    width: 24px;
    height: 24px;
    border: 1px solid var(--line-strong);
    border-radius: var(--radius-s);
  }
  img {
    max-width: 100%;
    border-radius: var(--radius-s);
    background: #ffffff;
    object-fit: contain;
  }
</style>

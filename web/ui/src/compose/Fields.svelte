<!-- Sender, recipients and subject. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { t } from "../text";
  import { account } from "./account";
  import AddressField from "./AddressField.svelte";
  import type { Composer } from "./composer.svelte";
  import FromField from "./FromField.svelte";
  import { people, type People } from "./people";

  let { composer }: { composer: Composer } = $props();
  const id = $props.id();
  let known: People = $state.raw({ list: [], written: new Set() });
  const content = $derived(composer.content);
  let hasCc = $state(false);
  let hasBcc = $state(false);
  const showsCc = $derived(hasCc || content.cc.length > 0 || composer.typed.cc !== "");
  const showsBcc = $derived(hasBcc || content.bcc.length > 0 || composer.typed.bcc !== "");

  onMount(async () => {
    const { sent } = await account();
    known = await people(sent);
  });
</script>

<div class="fields">
  <div class="line">
    <label for="{id}-from">{t("compose.from")}</label>
    <FromField {composer} id="{id}-from" />
  </div>
  <AddressField
    label={t("compose.to")}
    {composer}
    field="to"
    people={known.list}
    focused={content.to.length === 0}
  >
    {#if !showsCc}<button class="more" onclick={() => (hasCc = true)}>{t("compose.cc")}</button>{/if}
    {#if !showsBcc}<button class="more" onclick={() => (hasBcc = true)}>{t("compose.bcc")}</button>{/if}
  </AddressField>
  {#if showsCc}
    <AddressField label={t("compose.cc")} {composer} field="cc" people={known.list} focused={hasCc} />
  {/if}
  {#if showsBcc}
    <AddressField label={t("compose.bcc")} {composer} field="bcc" people={known.list} focused={hasBcc} />
  {/if}
  <div class="line">
    <label for="{id}-subject">{t("compose.subject")}</label>
    <input
      id="{id}-subject"
      class="subject"
      dir="auto"
      autocomplete="off"
      bind:value={composer.content.subject}
      oninput={() => composer.touch()}
    />
  </div>
</div>

<style>
  .fields {
    padding-inline: var(--space-5);
  }
  .line {
    display: flex;
    align-items: center;
    min-height: 42px;
    border-block-end: 1px solid var(--line);
  }
  label {
    flex: none;
    min-width: 76px;
    padding-inline-end: var(--space-2);
    color: var(--ink-3);
  }
  input {
    flex: 1;
    min-width: 0;
    height: 41px;
    padding: 0;
    border: 0;
    background: transparent;
    text-overflow: ellipsis;
  }
  input:focus-visible {
    outline: none;
  }
  .line:focus-within {
    border-color: var(--accent-ink);
  }
  .subject {
    font-weight: 600;
  }
  .more {
    padding-inline: var(--space-2);
    min-height: 32px;
    border-radius: var(--radius-s);
    color: var(--ink-2);
  }
  .more:hover {
    background: var(--hover);
  }
  @media (max-width: 700px) {
    .fields {
      padding-inline: var(--space-4);
    }
  }
</style>

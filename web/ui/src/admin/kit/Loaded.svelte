<!-- Shows a resource: that it is loading, why it failed, or its value. -->
<script lang="ts" generics="T">
  import type { Snippet } from "svelte";
  import Button from "../../ui/Button.svelte";
  import Notice from "./Notice.svelte";
  import { common, t } from "./text";

  interface Props {
    of: { value: T | undefined; error: Error | null; reload: () => unknown };
    children: Snippet<[T]>;
  }
  let { of, children }: Props = $props();
</script>

{#if of.error}
  <Notice tone={of.value === undefined ? "bad" : "warning"}>
    {#if of.value !== undefined}<strong>{t("stale")}</strong>{/if}
    {of.error.message}
    {#snippet actions()}<Button onclick={() => of.reload()}>{common("retry")}</Button>{/snippet}
  </Notice>
{/if}
{#if of.value !== undefined}
  {@render children(of.value)}
{:else if !of.error}
  <p class="muted" aria-busy="true">{common("loading")}</p>
{/if}

<style>
  p {
    padding: var(--space-6);
    text-align: center;
  }
</style>

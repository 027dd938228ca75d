<!-- Stores values. If the node wants a confirmation, it shows why, and asks for one for exactly these values. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import { api, type ApiError, Checkbox, FormDialog, Notice, showToast, type Schema } from "../kit";
  import { overrideText } from "./display";
  import { t } from "./text";

  const CONFIRMABLE = [
    "shortens-retention",
    "unsets-all-settings",
    "moves-relay-login",
    "ends-archive",
    "ends-queued-mail",
  ];

  interface Props {
    title: string;
    values: Record<string, string[]>;
    overrides?: Schema["SettingOverride"][];
    submit?: string;
    close: () => void;
    children: Snippet;
  }
  let { title, values, overrides = [], submit, close, children }: Props = $props();
  let refusal = $state<{ values: string; reason: string; confirmed: boolean }>();
  const risk = $derived(refusal?.values === JSON.stringify(values) ? refusal : undefined);

  async function save() {
    const body = { values, confirmed: risk?.confirmed ?? false };
    try {
      const outcome = await api.patch("/settings", { body });
      showToast(t("saved"));
      for (const warning of outcome?.warnings ?? []) showToast(warning, { seconds: 20 });
      close();
    } catch (error) {
      const { code, message, remedy } = error as ApiError;
      if (!CONFIRMABLE.includes(code)) throw error;
      const reason = code === "shortens-retention" ? t("erases") : message.replace(`; ${remedy}`, "");
      refusal = { values: JSON.stringify(body.values), reason, confirmed: false };
    }
  }
</script>

<FormDialog {title} {submit} danger={!!risk} disabled={risk?.confirmed === false} {close} {save} stays>
  {@render children()}
  {#if overrides.length > 0}
    <Notice tone="warning">
      {#each overrides as override (override.node)}<p>{overrideText(override)}</p>{/each}
      {t("noEffect")}
    </Notice>
  {/if}
  {#if risk}
    <Notice tone="bad">{risk.reason}</Notice>
    <Checkbox label={t("confirm")} bind:checked={risk.confirmed} />
  {/if}
</FormDialog>

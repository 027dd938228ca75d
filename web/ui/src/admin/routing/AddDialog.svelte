<!-- Adds a rule of a chosen kind. -->
<script lang="ts">
  import { showWarnings, VERBATIM } from "../forms";
  import { api, Checkbox, common, FormDialog, Notice, SelectField, TextField } from "../kit";
  import { t as settingsText } from "../settings/text";
  import { type Risk, riskOf } from "./risk";
  import { KINDS, written, type Kind } from "./rules";
  import { kindHint, kindName, t } from "./text";

  let { close }: { close: () => void } = $props();
  let kind = $state<Kind>("recipient");
  let pattern = $state("");
  let target = $state("");
  let replace = $state(false);
  const { prefix, field } = $derived(KINDS[kind]);
  const takesAll = $derived(prefix === "from:" || prefix === "tls:" || field === "archiveAddress");
  const options = (Object.keys(KINDS) as Kind[]).map((name): [string, string] => [name, kindName(name)]);

  const rule = $derived(written(kind, pattern, target));
  let refusal = $state<Risk & { rule: string }>();
  const risk = $derived(refusal?.rule === rule ? refusal : undefined);

  async function save() {
    const body = { rules: [rule], replace, confirmed: risk?.confirmed ?? false };
    try {
      showWarnings(await api.post("/routes", { body }));
      close();
    } catch (error) {
      refusal = { ...riskOf(error), rule: body.rules[0] };
    }
  }
</script>

<FormDialog title={t("add")} submit={common("add")} disabled={risk?.confirmed === false} {save} {close} stays>
  <SelectField label={t("kind")} bind:value={kind} {options} />
  <p class="muted small">{kindHint(kind)}</p>
  <TextField
    label={t("match")}
    hint={t(kind === "exchange" ? "matchHostsHint" : takesAll ? "matchAnyHint" : "matchHint")}
    bind:value={pattern}
    required
    {...VERBATIM}
  />
  {#if field}
    <TextField label={t(field)} hint={t(`${field}Hint`)} bind:value={target} required {...VERBATIM} />
  {/if}
  <Checkbox label={t("replace")} bind:checked={replace} />
  {#if risk}
    <Notice tone="bad">{risk.reason}</Notice>
    <Checkbox label={settingsText("confirm")} bind:checked={risk.confirmed} />
  {/if}
</FormDialog>

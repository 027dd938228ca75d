<!-- Changes the address of an account, after a preview of the effects. -->
<script lang="ts">
  import { untrack } from "svelte";
  import EffectList from "../../effects/EffectList.svelte";
  import { showEffects } from "../../effects/show";
  import { isAdmin, VERBATIM, Warnings } from "../../forms";
  import { api, Checkbox, FormDialog, go, openSession, session, TextField, type Schema } from "../../kit";
  import { t } from "./text";

  let { address, close }: { address: string; close: () => void } = $props();
  let text = $state(untrack(() => address));
  const wanted = $derived(text.trim());
  const changesDomain = $derived(wanted.split("@")[1] !== address.split("@")[1]);
  let endsArchiving = $state(false);
  let preview = $state.raw<{ address: string; report: Schema["ChangeReport"] | null }>();
  const plan = $derived(preview?.address === wanted ? preview.report : null);

  async function save() {
    const body = { address: wanted, end_archiving: endsArchiving || undefined, dry_run: !plan };
    const isOwn = address === session.name;
    const report = await api.post("/accounts/{address}/rename", { path: { address }, body });
    if (body.dry_run) return void (preview = { address: body.address, report });

    showEffects(report);
    if (isOwn) void openSession();
    close();
    go(["accounts", body.address]);
  }
</script>

<FormDialog
  title={address}
  submit={t(plan ? "rename" : "preview")}
  disabled={wanted === address}
  width="560px"
  {close}
  {save}
  stays
>
  <TextField label={t("newAddress")} bind:value={text} hint={t("renameHint")} required {...VERBATIM} />
  {#if changesDomain && isAdmin()}<Checkbox label={t("endArchiving")} bind:checked={endsArchiving} />{/if}
  {#if plan}
    <div class="stack" aria-live="polite">
      <EffectList report={plan} />
      <Warnings warnings={plan.warnings} />
    </div>
  {/if}
</FormDialog>

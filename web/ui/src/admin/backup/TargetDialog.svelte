<!-- Sets up the backup, or changes it. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { DAY_SECONDS, Lifetime, showWarnings, VERBATIM } from "../forms";
  import { api, FormDialog, Notice, SelectField, TextField, type Schema } from "../kit";
  import { newKey } from "./newKey.svelte";
  import { t } from "./text";

  const S3 = /^s3:\/\//;

  let { status, close }: { status?: Schema["BackupStatus"] | null; close: () => void } = $props();
  const old = untrack(() => status);
  let kind = $state(S3.test(old?.target ?? "") ? "s3" : "directory");
  let place = $state(old?.target.replace(S3, "") ?? "");
  const s3 = $state({ endpoint: "", region: "", access_key_id: "", secret_access_key: "" });
  let key = $state("");
  let keep = $state(old?.keep_seconds ?? 30 * DAY_SECONDS);
  let every = $state(old?.every_seconds ?? 7 * DAY_SECONDS);
  const url = $derived(kind === "s3" ? `s3://${place.trim().replace(S3, "")}` : place.trim());
  const isSame = $derived(url === old?.target);
  const isShorter = $derived(isSame && keep < old!.keep_seconds);
  const days = (...counts: number[]) => counts.map((count) => count * DAY_SECONDS);

  async function save() {
    const fields = Object.entries(kind === "s3" ? { ...s3, key } : { key });
    const target = {
      url,
      ...Object.fromEntries(fields.map(([name, value]) => [name, value.trim() || undefined])),
    };
    const reply = await api.put("/backup", { body: { target, keep_seconds: keep, every_seconds: every } });
    if (reply?.versioned) showWarnings({ warnings: [t("versioned")] });
    if (reply?.warning) showWarnings({ warnings: [reply.warning] });
    if (key.trim()) newKey.text = undefined;
    else if (reply?.new_key) newKey.text = reply.new_key;
    else if (!reply && !old) newKey.text = null;
  }
</script>

<FormDialog title={t("setUp")} danger={isShorter} {close} {save}>
  <SelectField
    label={t("target")}
    bind:value={kind}
    options={[
      ["directory", t("directory")],
      ["s3", t("s3")],
    ]}
  />
  {#if kind === "s3"}
    {const kept = $derived(isSame ? { ...VERBATIM, placeholder: t("unchanged"), required: false } : VERBATIM)}
    <TextField label={t("bucket")} bind:value={place} placeholder="bucket/mail" required {...VERBATIM} />
    <TextField
      label={t("endpoint")}
      bind:value={s3.endpoint}
      type="url"
      placeholder="https://s3.example.net"
      {...kept}
    />
    <TextField label={t("region")} bind:value={s3.region} {...kept} />
    <TextField label={t("keyId")} bind:value={s3.access_key_id} required {...kept} />
    <TextField
      label={t("secretKey")}
      bind:value={s3.secret_access_key}
      type="password"
      required
      {...kept}
      autocomplete="new-password"
    />
  {:else}
    <TextField
      label={t("directory")}
      bind:value={place}
      placeholder="/mnt/backup/mail"
      hint={t("directoryHint")}
      required
      {...VERBATIM}
    />
  {/if}
  <Lifetime label={t("keep")} bind:seconds={keep} choices={days(7, 14, 30, 90, 180, 365)} />
  {#if keep < DAY_SECONDS}<Notice tone="warning">{t("brief")}</Notice>{/if}
  {#if isShorter}<Notice tone="warning">{t("shorter", { target: url })}</Notice>{/if}
  <Lifetime label={t("every")} bind:seconds={every} choices={days(1, 7, 30)} />
  <TextField label={t("ownKey")} bind:value={key} hint={t("ownKeyHint")} {...VERBATIM} />
</FormDialog>

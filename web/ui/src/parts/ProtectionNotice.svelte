<!-- Says that a message is signed or encrypted. Nothing is verified, so nothing here may look like a seal. -->
<script lang="ts">
  import Info from "@lucide/svelte/icons/info";
  import KeyRound from "@lucide/svelte/icons/key-round";
  import type { BodyPart } from "../jmap/client";
  import { t } from "../text";
  import type { Protection } from "./content";
  import { fileName, fileUrl } from "./files";
  import Notice from "./Notice.svelte";

  let { protection, part }: { protection: Protection; part?: BodyPart } = $props();
  const { kind, format, isWhole } = $derived(protection);
</script>

{#if kind === "signed"}
  <Notice Icon={Info} {part}>
    {t(isWhole ? "protection.signed" : "protection.signedPart", { format })}
    {t("protection.unchecked")}
    {#if part}<a href={fileUrl(part)} download={fileName(part)}>{t("protection.signature")}</a>{/if}
  </Notice>
{:else}
  <Notice Icon={KeyRound} {part} isWarning>
    {t(isWhole ? "protection.encrypted" : "protection.encryptedPart", { format })}
    {t("protection.noKey")}
  </Notice>
{/if}

<!-- Keys on the owner's devices, which log in without a password. -->
<script lang="ts">
  import Plus from "@lucide/svelte/icons/plus";
  import Trash from "@lucide/svelte/icons/trash";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import Group from "./Group.svelte";
  import { removePasskey, type Passkey } from "./owner.svelte";
  import PasskeyDialog from "./PasskeyDialog.svelte";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";
  import { usage } from "./usage";

  let { passkeys }: { passkeys: Passkey[] } = $props();
  let isAdding = $state(false);

  async function remove({ id }: Passkey) {
    const { failure } = await removePasskey(id);
    if (failure) showToast(failure, { kind: "error" });
  }
  /** One for another name of the server does not log in here. */
  const hint = ({ site, created, used }: Passkey) =>
    [site !== location.hostname && site, usage(created, used)].filter(Boolean).join(" · ");
</script>

<Group title={t("settings.passkeys")} hint={t("settings.passkeysHint")}>
  {#snippet action()}
    {#if window.PublicKeyCredential}
      <Button onclick={() => (isAdding = true)}><Plus size={17} />{t("settings.newPasskey")}</Button>
    {/if}
  {/snippet}
  {#if passkeys.length > 0}
    <Rows>
      {#each passkeys as passkey (passkey.id)}
        <Row title={passkey.name} hint={hint(passkey)}>
          <IconButton
            label={t("settings.removePasskey", { name: passkey.name })}
            onclick={() => remove(passkey)}
          >
            <Trash size={17} />
          </IconButton>
        </Row>
      {/each}
    </Rows>
  {/if}
</Group>
{#if isAdding}<PasskeyDialog close={() => (isAdding = false)} />{/if}

<!-- Passwords for mail programs, which do not ask for a code. -->
<script lang="ts">
  import Plus from "@lucide/svelte/icons/plus";
  import Trash from "@lucide/svelte/icons/trash";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import AppPasswordDialog from "./AppPasswordDialog.svelte";
  import Group from "./Group.svelte";
  import { removeAppPassword, type AppPassword } from "./owner.svelte";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";
  import { usage } from "./usage";

  let { passwords, hint }: { passwords: AppPassword[]; hint?: string } = $props();
  let isAdding = $state(false);

  async function remove({ id }: AppPassword) {
    const { failure } = await removeAppPassword(id);
    if (failure) showToast(failure, { kind: "error" });
  }
</script>

<Group title={t("settings.appPasswords")} hint={hint ?? t("settings.appPasswordsHint")}>
  {#snippet action()}
    <Button onclick={() => (isAdding = true)}><Plus size={17} />{t("settings.newAppPassword")}</Button>
  {/snippet}
  {#if passwords.length > 0}
    <Rows>
      {#each passwords as password (password.id)}
        <Row title={password.name} hint={usage(password.created, password.used)}>
          <IconButton label={t("settings.revoke", { name: password.name })} onclick={() => remove(password)}>
            <Trash size={17} />
          </IconButton>
        </Row>
      {/each}
    </Rows>
  {/if}
</Group>
{#if isAdding}<AppPasswordDialog close={() => (isAdding = false)} />{/if}

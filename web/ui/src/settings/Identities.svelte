<!-- Names and addresses to send from, with their signatures. -->
<script lang="ts">
  import Pencil from "@lucide/svelte/icons/pencil";
  import Plus from "@lucide/svelte/icons/plus";
  import Trash from "@lucide/svelte/icons/trash";
  import { forgetIdentities, identities } from "../compose/account";
  import type { Identity } from "../compose/types";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import Group from "./Group.svelte";
  import Loading from "./Loading.svelte";
  import { change } from "./objects";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";

  let edited: Identity | "new" | null = $state.raw(null);
  let loading = $state.raw(identities());

  function reload() {
    forgetIdentities();
    loading = identities();
  }

  async function remove({ id }: Identity) {
    const failure = await change("Identity/set", { destroy: id });
    if (failure) showToast(failure, { kind: "error" });
    reload();
  }
</script>

<Group title={t("settings.identities")} hint={t("settings.identitiesHint")}>
  {#snippet action()}
    <Button onclick={() => (edited = "new")}><Plus size={17} />{t("settings.newIdentity")}</Button>
  {/snippet}
  <Loading {loading} retry={reload}>
    {#snippet children(list)}
      <Rows>
        {#each list as identity (identity.id)}
          <Row title={identity.name || identity.email} hint={identity.name ? identity.email : undefined}>
            <IconButton
              label={t("settings.editIdentity", { name: identity.email })}
              onclick={() => (edited = identity)}
            >
              <Pencil size={17} />
            </IconButton>
            {#if identity.mayDelete}
              <IconButton
                label={t("settings.deleteIdentity", { name: identity.email })}
                onclick={() => remove(identity)}
              >
                <Trash size={17} />
              </IconButton>
            {/if}
          </Row>
        {/each}
      </Rows>
    {/snippet}
  </Loading>
</Group>
{#if edited}
  <!-- It brings the editor. -->
  {#await import("./IdentityDialog.svelte") then { default: IdentityDialog }}
    <IdentityDialog
      identity={edited === "new" ? null : edited}
      close={() => (edited = null)}
      saved={reload}
    />
  {/await}
{/if}

<!-- A list of senders that the user can extend and shorten. -->
<script lang="ts">
  import Plus from "@lucide/svelte/icons/plus";
  import X from "@lucide/svelte/icons/x";
  import { parseAddresses } from "../compose/address";
  import FormDialog from "../settings/FormDialog.svelte";
  import Group from "../settings/Group.svelte";
  import Row from "../settings/Row.svelte";
  import Rows from "../settings/Rows.svelte";
  import { t } from "../spam/text";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import TextField from "../ui/TextField.svelte";
  import { showToast } from "../ui/toasts.svelte";

  interface Props {
    title: string;
    hint: string;
    addLabel: string;
    senders: string[];
    takesDomains?: boolean;
    /** Returns why it failed, or `null`. */
    set: (address: string, isListed: boolean) => Promise<string | null>;
  }
  let { title, hint, addLabel, senders, takesDomains = false, set }: Props = $props();
  let isAdding = $state(false);
  let isBusy = $state(false);
  let typed = $state("");

  async function add() {
    const domain = /^\*?@?([\p{L}\p{M}\d-]+(\.[\p{L}\p{M}\d-]+)+)$/u.exec(typed.trim())?.[1];
    if (takesDomains && domain) return set(domain, true);
    const { addresses, rest } = parseAddresses(typed);
    return addresses.length === 1 && rest.length === 0
      ? set(addresses[0].email, true)
      : t(takesDomains ? "spam.oneSender" : "filters.oneAddress");
  }
  async function remove(address: string) {
    isBusy = true;
    const failure = await set(address, false);
    isBusy = false;
    if (failure) showToast(failure, { kind: "error" });
  }
</script>

<Group {title} {hint}>
  {#snippet action()}
    <Button onclick={() => ([typed, isAdding] = ["", true])}><Plus size={17} />{addLabel}</Button>
  {/snippet}
  {#if senders.length > 0}
    <Rows>
      {#each [...new Set(senders)].sort() as name (name)}
        <Row title={name}>
          <IconButton
            label={t("contacts.removeLine", { name })}
            disabled={isBusy}
            onclick={() => remove(name)}
          >
            <X size={17} />
          </IconButton>
        </Row>
      {/each}
    </Rows>
  {/if}
</Group>
{#if isAdding}
  <FormDialog title={addLabel} close={() => (isAdding = false)} save={add}>
    <TextField
      label={t(takesDomains ? "spam.sender" : "settings.email")}
      inputmode="email"
      bind:value={typed}
      required
      autofocus
    />
  </FormDialog>
{/if}

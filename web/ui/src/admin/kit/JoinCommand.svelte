<!-- Creates a token for one more node, and shows the command that uses it. -->
<script lang="ts">
  import Button from "../../ui/Button.svelte";
  import { api } from "./api";
  import Code from "./Code.svelte";
  import { duration } from "./format";
  import Notice from "./Notice.svelte";
  import { t } from "./text";

  interface Invitation {
    token: string;
    address: string;
    valid_seconds: number;
  }
  interface Props {
    invitation?: Invitation | null;
    /** The ids of tokens that admit no node any more. */
    spent?: string[];
  }
  let { invitation, spent = [] }: Props = $props();
  let failure = $state("");
  let isBusy = $state(false);

  async function create() {
    isBusy = true;
    try {
      invitation = await api.post("/join-tokens");
      failure = invitation ? "" : t("secretLost");
    } catch (error) {
      failure = (error as Error).message;
    }
    isBusy = false;
  }
</script>

<div class="stack" style:gap="var(--space-2)">
  {#if invitation && !spent.some((id) => invitation?.token.includes(id))}
    {const { address, token, valid_seconds } = $derived(invitation)}
    <p>{t("joinRun")}</p>
    <Code text="mailnode --join {address} --token {token}" />
    <p class="muted small">{t("joinValid", { address, time: duration(valid_seconds) })}</p>
  {:else}
    {#if failure}<Notice tone="bad">{failure}</Notice>{/if}
    <div><Button kind="primary" disabled={isBusy} onclick={create}>{t("joinCreate")}</Button></div>
  {/if}
</div>

<!-- Disables or removes an account. -->
<script lang="ts">
  import { Property } from "../../forms";
  import { api, Card, common, confirmDanger, go, showToast, type Schema } from "../../kit";
  import { t } from "./text";

  let { account, usage }: { account: Schema["AccountDetails"]; usage?: string } = $props();

  function disable() {
    const path = { address: account.address };
    const run = () => api.put("/accounts/{address}/enabled", { path, body: { enabled: false } });
    void confirmDanger({ title: t("disableTitle"), text: t("disableText", path), submit: t("disable"), run });
  }

  function remove() {
    const { address } = account;
    async function run() {
      const names = (await api.delete("/accounts/{address}", { path: { address } }))?.still_there.join(", ");
      showToast(t("wasRemoved", { address }));
      if (names) showToast(t("stillThere", { address, names }), { seconds: 0 });
      go(["accounts"]);
    }
    const text = t("removeText", { address, usage: usage ? ` (${usage})` : "" });
    void confirmDanger({ title: t("remove"), text, submit: t("remove"), typed: address, run });
  }
</script>

<Card>
  {#if account.enabled}
    <Property
      label={t("disableTitle")}
      hint={t("disableText", { address: account.address })}
      verb={t("disable")}
      run={disable}
      danger
    />
  {/if}
  <Property label={t("remove")} hint={t("removeHint")} verb={common("remove")} run={remove} danger />
</Card>

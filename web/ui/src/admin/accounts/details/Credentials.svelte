<!-- The sessions, app passwords or passkeys of an account. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import { browserName } from "../../../settings/browserName";
  import { locale, visible } from "../../../text";
  import { api, Button, Card, common, confirmDanger, Loaded, resource, Table, Time } from "../../kit";
  import { t } from "./text";

  interface Props {
    kind: "sessions" | "app-passwords" | "passkeys";
    address: string;
    canRevoke: boolean;
    add?: Snippet;
  }
  let { kind, address, canRevoke, add }: Props = $props();
  const list = resource(() => api.get(`/accounts/{address}/${kind}`, { path: { address } }));
  /** The node records only the day of a use. */
  const day = (time: string) => new Date(time).toLocaleDateString(locale(), { dateStyle: "medium" });

  function revoke(id: string, name: string) {
    const path = { address, id };
    const run = () => api.delete(`/accounts/{address}/${kind}/{id}`, { path });
    void confirmDanger({
      title: t(kind),
      text: t("revokeText", { name, address }),
      submit: t("revoke"),
      run,
    });
  }

  function endSessions() {
    const path = { address };
    const run = () => api.delete("/accounts/{address}/sessions", { path });
    void confirmDanger({ title: t("endAll"), text: t("endAllText", path), submit: t("endAll"), run });
  }
</script>

<Card title={t(kind)} hint={list.value?.items.length === 0 ? t(`${kind}.none`) : undefined}>
  {#snippet actions()}
    {@render add?.()}
    {#if kind === "sessions" && canRevoke && list.value?.items.length}<Button onclick={endSessions}>
        {t("endAll")}
      </Button>{/if}
  {/snippet}
  <Loaded of={list}>
    {#snippet children({ items })}
      {#if items.length > 0}
        <Table
          label={t(kind)}
          columns={[t("name"), t("created"), t("used"), { label: common("actions"), hidden: true }]}
          rows={items}
          key={({ id }) => id}
        >
          {#snippet row(item)}
            {const name = $derived(
              visible((kind === "sessions" && browserName(item.name)) || item.name) || t("unnamed"),
            )}
            <td>
              {name}{#if kind === "app-passwords"}<p class="muted small">
                  {item.protocols.join(", ")}
                </p>{/if}
            </td>
            <td><Time at={item.created} /></td>
            <td>{item.used ? day(item.used) : common("never")}</td>
            <td>
              {#if canRevoke}<Button
                  kind="danger"
                  aria-label="{t('revoke')}: {name}"
                  onclick={() => revoke(item.id, name)}
                >
                  {t("revoke")}
                </Button>{/if}
            </td>
          {/snippet}
        </Table>
      {/if}
    {/snippet}
  </Loaded>
</Card>

<style>
  @media (width >= 760px) {
    td:first-child {
      width: 45%;
    }
  }
</style>

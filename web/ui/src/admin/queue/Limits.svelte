<!-- Limits on mail to destinations. -->
<script lang="ts">
  import {
    act,
    api,
    Button,
    Card,
    common,
    FormDialog,
    hasRole,
    Loaded,
    number,
    Page,
    resource,
    RowMenu,
    Table,
    TextField,
    type Schema,
  } from "../kit";
  import { t } from "./text";

  type Limit = Schema["SendingLimitItem"];
  const limits = resource(() => api.get("/sending-limits"));
  let form: { isNew: boolean; of: string; connections: string; perMinute: string } | null = $state(null);
  const shown = (value?: number | null) =>
    value == null ? t("default") : value ? number(value) : t("unlimited");
  const parse = (text: string) => (text ? Number(text) : undefined);
  const numeric = $derived({ inputmode: "numeric", pattern: "[0-9]+", placeholder: t("default") } as const);

  function edit(limit?: Limit) {
    form = {
      isNew: !limit,
      of: limit?.of ?? "",
      connections: String(limit?.connections ?? ""),
      perMinute: String(limit?.per_minute ?? ""),
    };
  }
  function save() {
    const { of, connections, perMinute } = form!;
    return api.put("/sending-limits/{of}", {
      path: { of: of.trim() },
      body: { connections: parse(connections), per_minute: parse(perMinute) },
    });
  }
  const actionsOf = (limit: Limit) => [
    { label: common("edit"), run: () => edit(limit) },
    {
      label: common("remove"),
      run: () => act(() => api.delete("/sending-limits/{of}", { path: { of: limit.of } })),
    },
  ];
</script>

<Page title={t("limits")} hint={t("limitsHint")} back="#/queue">
  {#snippet actions()}{#if hasRole("admin")}<Button kind="primary" onclick={() => edit()}>
        {t("addLimit")}
      </Button>{/if}{/snippet}
  <Card>
    <Loaded of={limits}>
      {#snippet children({ items })}
        <Table
          label={t("limits")}
          columns={[
            t("destination"),
            t("connections"),
            t("perMinute"),
            { label: common("actions"), hidden: true },
          ]}
          rows={items}
          key={({ of }) => of}
          empty={t("noLimits")}
        >
          {#snippet row(limit)}
            <td>{limit.of}</td><td>{shown(limit.connections)}</td><td>{shown(limit.per_minute)}</td>
            <td>
              {#if hasRole("admin")}<RowMenu
                  label={t("actionsOf", { name: limit.of })}
                  items={actionsOf(limit)}
                />{/if}
            </td>
          {/snippet}
        </Table>
      {/snippet}
    </Loaded>
  </Card>
</Page>
{#if form}
  <FormDialog title={t("limit")} {save} close={() => (form = null)}>
    <TextField
      label={t("destination")}
      hint={t("destinationHint")}
      bind:value={form.of}
      readonly={!form.isNew}
      required
    />
    <TextField label={t("connections")} bind:value={form.connections} {...numeric} />
    <TextField label={t("perMinute")} hint={t("zero")} bind:value={form.perMinute} {...numeric} />
  </FormDialog>
{/if}

<!-- Each name with the state of its certificate. -->
<script lang="ts">
  import { act, api, Badge, common, confirmDanger, RowMenu, Table, Time, type Schema } from "../kit";
  import { t } from "./text";

  const TONES = {
    valid: "good",
    waiting: "warning",
    ordering: "info",
    failed: "bad",
    retired: "plain",
  } as const;

  let {
    rows,
    problem,
    canRenew,
  }: { rows: Schema["CertificateItem"][]; problem?: string | null; canRenew: boolean } = $props();

  function menu(name: string) {
    const renew = (new_key: boolean) => api.post("/certificates/renew", { body: { names: [name], new_key } });
    const rekey = {
      title: t("rekey"),
      text: t("rekeyText", { name }),
      submit: t("renew"),
      run: () => renew(true),
    };
    return [
      { label: t("renew"), run: () => act(() => renew(false), t("renewing")) },
      { label: t("rekey"), run: () => confirmDanger(rekey), danger: true },
    ];
  }
</script>

<Table
  label={t("title")}
  columns={[t("name"), t("state"), t("expires"), t("nextOrder"), { label: common("actions"), hidden: true }]}
  {rows}
  key={({ name }) => name}
  empty={t("empty")}
>
  {#snippet row({ name, state, reason, expires_at, order_at })}
    <td>
      <div>
        {name}{#if reason && reason !== problem}<p class="muted small">{reason}</p>{/if}
      </div>
    </td>
    <td><Badge tone={TONES[state]}>{t(state)}</Badge></td>
    <td>
      {#if expires_at}<Time at={expires_at} />{/if}
    </td>
    <td>
      {#if order_at}<Time at={order_at} />{/if}
    </td>
    <td>
      {#if canRenew && state !== "retired"}<RowMenu
          label="{common('actions')}: {name}"
          items={menu(name)}
        />{/if}
    </td>
  {/snippet}
</Table>

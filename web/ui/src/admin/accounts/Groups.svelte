<!-- Groups, with which folders are shared. -->
<script lang="ts">
  import Preview from "../effects/Preview.svelte";
  import { showEffects } from "../effects/show";
  import { addressesIn, Excerpt, isAdmin, VERBATIM, without } from "../forms";
  import {
    api,
    Button,
    Card,
    Checkbox,
    common,
    confirmDanger,
    FormDialog,
    Loaded,
    resource,
    RowMenu,
    Table,
    TextArea,
    TextField,
    type Schema,
  } from "../kit";
  import { t } from "./text";

  const groups = resource(() => api.get("/groups"));
  let form = $state<{ name: string; text: string; old?: string[]; reuse?: boolean }>();
  let removed = $state("");

  /** To remove no member removes the group. */
  const change = (name: string, members: string[], add: boolean, dry_run = false) =>
    api.post("/groups/{name}/changes", {
      path: { name },
      body: { members, add, reuse: form?.reuse, dry_run },
    });

  async function save() {
    const { text, old } = form!;
    const name = form!.name.trim();
    if (!old && groups.value?.items.some((group) => group.name === name.toLowerCase()))
      throw new Error(t("groupExists", { name }));
    const wanted = addressesIn(text.toLowerCase());
    const [joining, leaving] = [without(wanted, old ?? []), without(old ?? [], wanted)];
    if (!old || joining.length > 0) showEffects(await change(name, joining, true));
    if (leaving.length > 0) showEffects(await change(name, leaving, false));
  }

  function remove(name: string) {
    removed = name;
    return confirmDanger({
      title: t("removeGroup"),
      text: t("removeGroupText", { name }),
      details: onRemoval,
      submit: t("removeGroup"),
      run: () => change(name, [], false).then(showEffects),
    });
  }

  function menu({ name, members }: Schema["GroupItem"]) {
    return [
      { label: common("edit"), run: () => (form = { name, text: members.join("\n"), old: members }) },
      { label: common("remove"), danger: true, run: () => remove(name) },
    ];
  }
</script>

{#snippet onRemoval()}<Preview dryRun={() => change(removed, [], false, true)} />{/snippet}

<Card title={t("groups")} hint={t("groupsHint")}>
  {#snippet actions()}
    {#if isAdmin()}<Button onclick={() => (form = { name: "", text: "", reuse: false })}>
        {t("addGroup")}
      </Button>{/if}
  {/snippet}
  <Loaded of={groups}>
    {#snippet children({ items })}
      <Table
        label={t("groups")}
        columns={[t("name"), t("members"), { label: common("actions"), hidden: true }]}
        rows={items}
        key={({ name }) => name}
        empty={t("noGroups")}
      >
        {#snippet row(group)}
          <td>{group.name}</td>
          <td><Excerpt items={group.members} /></td>
          <td>
            {#if isAdmin()}<RowMenu label="{common('actions')}: {group.name}" items={menu(group)} />{/if}
          </td>
        {/snippet}
      </Table>
    {/snippet}
  </Loaded>
</Card>
{#if form}
  <FormDialog title={form.old ? form.name : t("addGroup")} close={() => (form = undefined)} {save}>
    {#if !form.old}<TextField label={t("name")} bind:value={form.name} required {...VERBATIM} />{/if}
    <TextArea label={t("memberLines")} bind:value={form.text} rows={6} required {...VERBATIM} />
    {#if form.reuse !== undefined}<Checkbox label={t("reuseGroup")} bind:checked={form.reuse} />{/if}
  </FormDialog>
{/if}

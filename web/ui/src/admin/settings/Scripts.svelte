<!-- Global Sieve scripts. The node compiles one before it stores it. -->
<script lang="ts">
  import { isAdmin, VERBATIM } from "../forms";
  import {
    api,
    Button,
    Card,
    Code,
    common,
    confirmDanger,
    Empty,
    FormDialog,
    Loaded,
    resource,
    TextArea,
    TextField,
  } from "../kit";
  import { t } from "./text";

  const EXAMPLE = 'require "fileinto";\nif header :contains "X-Spam" "yes" {\n  fileinto "Junk";\n}';

  const scripts = resource(() => api.get("/sieve-scripts"));
  let form = $state<{ name: string; text: string; isNew?: boolean }>();
  const exists = (name: string) => scripts.value?.items.some((script) => script.name === name);
  const purpose = (name: string) => t(name === "before" || name === "after" ? name : "included");
  const add = () =>
    (form = { name: ["before", "after"].find((name) => !exists(name)) ?? "", text: "", isNew: true });

  async function save() {
    const { text, isNew } = form!;
    const name = isNew ? form!.name.trim() : form!.name;
    if (isNew && exists(name)) throw new Error(t("scriptExists", { name }));
    await api.put("/sieve-scripts/{name}", { path: { name }, body: { text } });
  }

  function remove(name: string) {
    const run = () => api.delete("/sieve-scripts/{name}", { path: { name } });
    void confirmDanger({
      title: t("removeScript"),
      text: t("removeScriptText", { name }),
      submit: t("removeScript"),
      run,
    });
  }
</script>

<Loaded of={scripts}>
  {#snippet children({ items })}
    <Card title={t("sieve")} hint={t("sieveHint")}>
      {#snippet actions()}{#if isAdmin()}<Button kind="primary" onclick={add}>
            {t("addScript")}
          </Button>{/if}{/snippet}
      {#if items.length === 0}<Empty text={t("noScripts")} />{/if}
    </Card>
    {#each items as { name, text } (name)}
      <Card title={name} hint={purpose(name)}>
        {#snippet actions()}
          {#if isAdmin()}
            <Button aria-label="{common('edit')}: {name}" onclick={() => (form = { name, text })}>
              {common("edit")}
            </Button>
            <Button kind="danger" aria-label="{common('remove')}: {name}" onclick={() => remove(name)}>
              {common("remove")}
            </Button>
          {/if}
        {/snippet}
        <Code {text} />
      </Card>
    {/each}
  {/snippet}
</Loaded>
{#if form}
  <FormDialog
    title={form.isNew ? t("addScript") : form.name}
    width="760px"
    close={() => (form = undefined)}
    {save}
  >
    {#if form.isNew}<TextField
        label={t("name")}
        bind:value={form.name}
        hint={purpose(form.name)}
        required
        {...VERBATIM}
      />{/if}
    <TextArea
      label={t("script")}
      bind:value={form.text}
      rows={12}
      placeholder={EXAMPLE}
      style="font-family: var(--font-mono)"
      required
      {...VERBATIM}
    />
  </FormDialog>
{/if}

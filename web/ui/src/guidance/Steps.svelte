<!-- The three steps of the welcome. Each opens what the settings have for it. -->
<script lang="ts">
  import Check from "@lucide/svelte/icons/check";
  import Smartphone from "@lucide/svelte/icons/smartphone";
  import Upload from "@lucide/svelte/icons/upload";
  import UserRound from "@lucide/svelte/icons/user-round";
  import { go } from "../mail/route.svelte";
  import Button from "../ui/Button.svelte";
  import { t } from "./text";
  import { welcome } from "./welcome.svelte";

  const identity = $derived(welcome.identity);
  const steps = $derived([
    {
      icon: identity?.name ? Check : UserRound,
      title: t("welcome.name"),
      hint: identity?.name ? t("welcome.named", { name: identity.name }) : t("welcome.nameHint"),
      run: name,
    },
    {
      icon: Smartphone,
      title: t("welcome.phone"),
      hint: t("welcome.phoneHint"),
      run: () => go({ kind: "settings", section: "connect" }),
    },
    { icon: Upload, title: t("welcome.import"), hint: t("welcome.importHint"), run: chooseFiles },
  ]);
  const id = $props.id();
  void welcome.loadIdentity();

  async function name() {
    await welcome.loadIdentity();
    // The settings say why it could not be loaded.
    if (identity) welcome.isNaming = true;
    else go({ kind: "settings", section: "identities" });
  }
  function chooseFiles() {
    const picker = Object.assign(document.createElement("input"), { type: "file", multiple: true });
    picker.onchange = () => (welcome.files = [...(picker.files ?? [])]);
    picker.click();
  }
</script>

<p>{t("welcome.intro")}</p>
<div class="steps">
  {#each steps as { icon: Icon, title, hint, run }, index (index)}
    <div class="step">
      <span class={["icon", { done: Icon === Check }]}><Icon size={20} /></span>
      <button aria-describedby="{id}-{index}" onclick={run}>{title}</button>
      <small id="{id}-{index}">{hint}</small>
    </div>
  {/each}
</div>
<div class="end">
  <small>{t("welcome.later")}</small>
  <Button onclick={() => welcome.dismiss()}>{t("welcome.dismiss")}</Button>
</div>

<style>
  p,
  small {
    color: var(--ink-2);
  }
  small {
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .steps {
    display: grid;
    gap: var(--space-2);
    margin-block: var(--space-4);
  }
  .step {
    position: relative;
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    column-gap: var(--space-3);
    padding: var(--space-3);
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--surface);
  }
  .step:hover {
    background: var(--hover);
  }
  button {
    font-weight: 600;
  }
  /* The whole step can be pressed. */
  button::after {
    content: "";
    position: absolute;
    inset: 0;
  }
  .icon {
    display: grid;
    grid-row: span 2;
    place-items: center;
    width: 40px;
    height: 40px;
    border-radius: var(--radius-round);
    background: var(--selected);
    color: var(--accent-ink);
  }
  .done {
    background: var(--good);
    color: var(--surface);
  }
  .end {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-3);
  }
</style>

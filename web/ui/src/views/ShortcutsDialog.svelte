<!-- The list of keyboard shortcuts. -->
<script lang="ts">
  import { KEYS } from "../calendar/keys";
  import { t } from "../calendar/text";
  import type { Key } from "../text";
  import Dialog from "../ui/Dialog.svelte";
  import { closeDialog } from "./dialogs.svelte";
  import { SHORTCUTS, type Shortcut } from "./shortcuts";

  const GROUPS: [Shortcut["group"], Key][] = [
    ["move", "shortcuts.move"],
    ["go", "shortcuts.go"],
    ["act", "shortcuts.act"],
  ];
  const SYMBOLS: Record<string, string> = { ArrowDown: "↓", ArrowUp: "↑", Escape: "Esc", Delete: "Del" };
</script>

<Dialog title={t("shortcuts.title")} close={closeDialog} width="760px">
  <div class="groups">
    {#each GROUPS as [group, title] (group)}
      <section>
        <h3>{t(title)}</h3>
        <dl>
          {#each SHORTCUTS.filter((shortcut) => shortcut.group === group) as shortcut (shortcut.keys[0])}
            <dt>
              {#each shortcut.keys.slice(0, 2) as keys (keys)}
                <span>
                  {#each keys.split(" ") as key}<kbd>{SYMBOLS[key] ?? key}</kbd>{/each}
                </span>
              {/each}
            </dt>
            <dd>{t(shortcut.label)}</dd>
          {/each}
        </dl>
      </section>
    {/each}
    <section>
      <h3>{t("nav.calendar")}</h3>
      <dl>
        {#each Object.entries(KEYS) as [key, label] (key)}
          <dt><kbd>{SYMBOLS[key] ?? key}</kbd></dt>
          <dd>{t(label)}</dd>
        {/each}
      </dl>
    </section>
  </div>
</Dialog>

<style>
  .groups {
    columns: 2 300px;
    column-gap: var(--space-6);
  }
  section {
    margin-block-end: var(--space-4);
    break-inside: avoid;
  }
  h3 {
    margin-block-end: var(--space-2);
    font-size: var(--text-m);
    font-weight: 600;
  }
  dl {
    display: grid;
    grid-template-columns: 92px 1fr;
    gap: 6px var(--space-3);
    align-items: center;
    font-size: var(--text-s);
  }
  dt {
    display: flex;
    gap: var(--space-2);
  }
  kbd {
    display: inline-block;
    min-width: 24px;
    margin-inline-end: 2px;
    padding: 1px 6px;
    border: 1px solid var(--line);
    border-block-end-width: 2px;
    border-radius: var(--radius-s);
    background: var(--surface-2);
    font-family: var(--font);
    text-align: center;
  }
</style>

<!-- The top bar, the navigation and the open screen. -->
<script lang="ts">
  import CircleUser from "@lucide/svelte/icons/circle-user-round";
  import LogOut from "@lucide/svelte/icons/log-out";
  import Mail from "@lucide/svelte/icons/mail";
  import MenuIcon from "@lucide/svelte/icons/menu";
  import { language, LANGUAGES } from "../../text";
  import { isDark, setPreferences } from "../../ui/preferences.svelte";
  import NavLink from "../../views/NavLink.svelte";
  import { href, IconButton, Menu, Notice, Page, route, session } from "../kit";
  import { CONSOLE_LANGUAGES } from "../kit/text";
  import LazyScreen from "./LazyScreen.svelte";
  import { logOut } from "./logOut";
  import { offeredSections } from "./screens";
  import { t } from "./text";

  const sections = $derived(offeredSections());
  const shown = $derived(route.screen || sections[0][0].name);
  let isMenuOpen = $state(false);
  const items = $derived([
    { label: t("webmail"), icon: Mail, run: () => location.assign("/") },
    {
      label: t("dark"),
      checked: isDark(),
      separated: true,
      run: () => setPreferences({ theme: isDark() ? "light" : "dark" }),
    },
    ...CONSOLE_LANGUAGES.map((code) => ({
      label: LANGUAGES[code],
      checked: code === language(),
      run: () => setPreferences({ language: code }),
    })),
    { label: t("logOut"), icon: LogOut, separated: true, run: logOut },
  ]);

  function onkeydown(event: KeyboardEvent) {
    if (event.key === "Escape") isMenuOpen = false;
    const search = document.querySelector<HTMLElement>("input[type=search]");
    if (event.key !== "/" || !search || (event.target as Element).closest("input, textarea, dialog")) return;
    event.preventDefault();
    search.focus();
  }
</script>

<svelte:window {onkeydown} />

<div class="frame">
  <header>
    <span class="toggle">
      <IconButton label={t("menu")} aria-expanded={isMenuOpen} onclick={() => (isMenuOpen = !isMenuOpen)}>
        <MenuIcon size={20} />
      </IconButton>
    </span>
    <a href="#/"><img src="/favicon.svg" alt="" width="28" height="28" />{t("console")}</a>
    <span class="who muted small">{session.name} · {t(session.role.name)}</span>
    <Menu label={t("account")} {items}><CircleUser size={22} /></Menu>
  </header>
  <nav class={{ open: isMenuOpen }} aria-label={t("console")}>
    {#each sections as screens, index (index)}
      <div>
        {#each screens as { name, icon: Icon } (name)}
          <NavLink
            href={href([name])}
            name={t(name)}
            isCurrent={name === shown}
            onclick={() => (isMenuOpen = false)}
          >
            {#snippet icon()}<Icon size={18} />{/snippet}
          </NavLink>
        {/each}
      </div>
    {/each}
  </nav>
  {#key `${shown}/${route.parts[0]}`}
    <main class="stack" {@attach () => void scrollTo(0, 0)}>
      {#if session.isEmergency}<Notice>{t("emergency")}</Notice>{/if}
      {#if sections.flat().some(({ name }) => name === shown)}
        <LazyScreen name={shown} />
      {:else}
        <Page title={t("notFound")} hint={t("notFoundHint")} />
      {/if}
    </main>
  {/key}
</div>

<style>
  :global(html) {
    --bar: 56px;
    scroll-padding-block-start: var(--bar);
  }
  :global(html body) {
    overflow: visible;
  }
  .frame {
    display: grid;
    grid-template-columns: 228px minmax(0, 1fr);
    align-items: start;
  }
  header {
    position: sticky;
    inset-block-start: 0;
    z-index: 10;
    grid-column: 1 / -1;
    height: var(--bar);
    padding-inline: var(--space-4);
    background: var(--back);
  }
  header,
  a {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }
  a {
    margin-inline-end: auto;
    color: var(--ink);
    font-size: var(--text-l);
    font-weight: 650;
    text-decoration: none;
  }
  nav {
    position: sticky;
    inset-block-start: var(--bar);
    height: calc(100dvh - var(--bar));
    overflow: auto;
    padding: var(--space-1) var(--space-3);
  }
  nav div {
    margin-block-end: var(--space-4);
  }
  main {
    width: min(100%, 1320px);
    margin-inline: auto;
    padding-block: var(--space-1) var(--space-6);
    padding-inline: var(--space-3) var(--space-5);
  }
  @media (width >= 1080px) {
    .toggle {
      display: none;
    }
  }
  @media (width < 1080px) {
    .frame {
      display: block;
    }
    header,
    main {
      padding-inline: var(--space-3);
    }
    .who,
    nav:not(.open),
    nav.open ~ main {
      display: none;
    }
    nav {
      --control: 44px;
    }
  }
</style>

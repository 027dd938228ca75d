<!-- Name, search, state of the connection, account menu. -->
<script lang="ts">
  import CircleUser from "@lucide/svelte/icons/circle-user-round";
  import Keyboard from "@lucide/svelte/icons/keyboard";
  import LogOut from "@lucide/svelte/icons/log-out";
  import MenuIcon from "@lucide/svelte/icons/menu";
  import Settings from "@lucide/svelte/icons/settings";
  import { jmap } from "../jmap/client";
  import { go, route } from "../mail/route.svelte";
  import { t } from "../text";
  import BrandName from "../ui/BrandName.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import Menu from "../ui/Menu.svelte";
  import ConnectionNotice from "./ConnectionNotice.svelte";
  import { openDialog } from "./dialogs.svelte";
  import SearchField from "./SearchField.svelte";
  import { logOut } from "./session.svelte";

  let { openDrawer }: { openDrawer: () => void } = $props();
  const items = $derived([
    { label: t("nav.settings"), icon: Settings, run: () => go({ kind: "settings", section: "" }) },
    { label: t("nav.shortcuts"), icon: Keyboard, run: () => openDialog({ kind: "shortcuts" }) },
    { label: t("nav.logOut"), icon: LogOut, run: logOut, separated: true },
  ]);
</script>

<header>
  <div class="brand">
    <span class={["drawer", { unused: route().kind === "contacts" }]}>
      <IconButton label={t("nav.menu")} onclick={openDrawer}><MenuIcon size={20} /></IconButton>
    </span>
    <a href="#/mail/inbox"><BrandName /></a>
  </div>
  <SearchField />
  <div class="end">
    <ConnectionNotice />
    <Menu
      label={t("nav.account")}
      heading={t("sharing.loggedIn", { address: jmap.session.username })}
      {items}
    >
      <CircleUser size={22} />
    </Menu>
  </div>
</header>

<style>
  header {
    grid-area: top;
    display: grid;
    grid-template-columns: minmax(var(--side), max-content) minmax(0, 620px) 1fr;
    align-items: center;
    min-height: var(--top-bar);
    padding-inline-end: var(--space-3);
  }
  .brand,
  .end,
  a {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }
  a {
    padding-inline: var(--space-4) var(--space-3);
    text-decoration: none;
    min-width: 0;
    max-width: min(440px, 40vw);
    white-space: nowrap;
  }
  .drawer {
    display: none;
    padding-inline-start: var(--space-2);
  }
  .unused {
    visibility: hidden;
  }
  .end {
    justify-content: flex-end;
  }
  @media (width < 1080px) {
    header {
      grid-template-columns: auto minmax(0, 620px) 1fr;
      gap: var(--space-2);
    }
    .drawer {
      display: block;
    }
    a {
      padding-inline: 0 var(--space-3);
    }
  }
  @media (width < 760px) {
    header {
      grid-template-columns: auto minmax(0, 1fr) auto;
      gap: var(--space-1);
      padding-inline-end: var(--space-1);
    }
    a {
      display: none;
    }
  }
  @media print {
    header {
      display: none;
    }
  }
</style>

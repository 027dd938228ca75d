<!-- Name, search, state of the connection, account menu. -->
<script lang="ts">
  import CircleUser from "@lucide/svelte/icons/circle-user-round";
  import Keyboard from "@lucide/svelte/icons/keyboard";
  import LogOut from "@lucide/svelte/icons/log-out";
  import MenuIcon from "@lucide/svelte/icons/menu";
  import Settings from "@lucide/svelte/icons/settings";
  import { jmap } from "../jmap/client";
  import { go } from "../mail/route.svelte";
  import { t } from "../text";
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
    <span class="drawer"
      ><IconButton label={t("nav.menu")} onclick={openDrawer}><MenuIcon size={20} /></IconButton></span
    >
    <a href="#/mail/inbox"
      ><img src="/favicon.svg" alt="" width="28" height="28" /><span>{t("app.name")}</span></a
    >
  </div>
  <SearchField />
  <div class="end">
    <ConnectionNotice />
    <Menu label={t("nav.account")} heading={t("sharing.loggedIn", { address: jmap.session.username })} {items}
      ><CircleUser size={22} /></Menu
    >
  </div>
</header>

<style>
  header {
    grid-area: top;
    display: grid;
    grid-template-columns: 236px minmax(0, 620px) 1fr;
    align-items: center;
    min-height: 60px;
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
    padding-inline-start: var(--space-4);
    color: var(--ink);
    font-size: var(--text-l);
    font-weight: 650;
    text-decoration: none;
  }
  .drawer {
    display: none;
    padding-inline-start: var(--space-2);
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
      min-height: 56px;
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

// The screens, and the roles that are offered each. `NAME/Screen.svelte` is loaded when `#/NAME` is opened.
import AtSign from "@lucide/svelte/icons/at-sign";
import ChartColumn from "@lucide/svelte/icons/chart-column";
import DatabaseBackup from "@lucide/svelte/icons/database-backup";
import Gauge from "@lucide/svelte/icons/gauge";
import Globe from "@lucide/svelte/icons/globe";
import Hourglass from "@lucide/svelte/icons/hourglass";
import KeyRound from "@lucide/svelte/icons/key-round";
import LogIn from "@lucide/svelte/icons/log-in";
import Network from "@lucide/svelte/icons/network";
import Route from "@lucide/svelte/icons/route";
import ScrollText from "@lucide/svelte/icons/scroll-text";
import ShieldBan from "@lucide/svelte/icons/shield-ban";
import ShieldCheck from "@lucide/svelte/icons/shield-check";
import Signpost from "@lucide/svelte/icons/signpost";
import SlidersHorizontal from "@lucide/svelte/icons/sliders-horizontal";
import Users from "@lucide/svelte/icons/users";
import type { Component } from "svelte";
import { hasRole } from "../kit/session.svelte";

/** `admin` sees every screen, and `read-only` all but routing; `also` names further roles. */
const SECTIONS = [
  [
    { name: "overview", icon: Gauge, also: [] },
    { name: "cluster", icon: Network, also: [] },
  ],
  [
    { name: "accounts", icon: Users, also: ["domain-admin", "help-desk"] },
    { name: "aliases", icon: AtSign, also: ["domain-admin", "help-desk"] },
    { name: "domains", icon: Globe, also: ["domain-admin", "help-desk"] },
  ],
  [
    { name: "trace", icon: Route, also: ["domain-admin", "help-desk"] },
    { name: "queue", icon: Hourglass, also: ["help-desk"] },
    { name: "routing", icon: Signpost, also: [] },
    { name: "spam", icon: ShieldBan, also: ["domain-admin", "help-desk"] },
    { name: "reports", icon: ChartColumn, also: ["domain-admin"] },
  ],
  [
    { name: "settings", icon: SlidersHorizontal, also: [] },
    { name: "sources", icon: LogIn, also: [] },
    { name: "certificates", icon: ShieldCheck, also: [] },
    { name: "backup", icon: DatabaseBackup, also: [] },
    { name: "tokens", icon: KeyRound, also: [] },
    { name: "audit", icon: ScrollText, also: ["domain-admin"] },
  ],
] as const;
const modules = import.meta.glob<Component>("../*/Screen.svelte", { import: "default" });

export function offeredSections() {
  const sections = SECTIONS.map((screens) =>
    screens.filter(
      ({ name, also }) => hasRole("admin", ...also) || (name !== "routing" && hasRole("read-only")),
    ),
  );
  return sections.filter((screens) => screens.length > 0);
}

export const loadScreen = async (name: string) => await modules[`../${name}/Screen.svelte`]();

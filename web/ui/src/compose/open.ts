// The composer's entry: shows the open messages above the page.
import { mount } from "svelte";
import { t } from "../text";
import { showToast } from "../ui/toasts.svelte";
import Dock from "./Dock.svelte";
import { close, composers, open } from "./composers.svelte";
import type { Scheduled } from "../mail/scheduled.svelte";
import { takeBack } from "./scheduled";
import { allSent } from "./outgoing";
import { recover } from "./recovery";
import { beforeLogOut } from "../views/session.svelte";
import type { Intent } from "./start";

let isMounted = false;

function show(): void {
  if (isMounted) return;
  isMounted = true;
  mount(Dock, { target: document.body });
  // The last characters before a reload.
  addEventListener("pagehide", () => composers.forEach((composer) => composer.keepHere()));
  // Nothing readable stays in this browser when its user leaves.
  beforeLogOut.add(async () => {
    await allSent();
    await Promise.all(composers.map((composer) => close(composer)));
  });
}

export async function openComposer(intent: Intent): Promise<void> {
  show();
  await open(intent);
}

export async function editScheduled(scheduled: Scheduled): Promise<void> {
  show();
  if (!(await takeBack(scheduled))) return;
  showToast(t("scheduled.cancelled"));
  await open({ kind: "draft", email: scheduled.emailId });
}

export async function cancelScheduled(scheduled: Scheduled): Promise<void> {
  if (await takeBack(scheduled)) showToast(t("scheduled.cancelled"));
}

/** Opens what was open when the page was last closed. */
export async function recoverComposers(): Promise<void> {
  show();
  await recover();
}

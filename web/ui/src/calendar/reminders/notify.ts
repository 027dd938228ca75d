// Reminders as notifications of the system.
import { detailsOf, linkTo, titleOf } from "./describe";
import type { Reminder } from "./schedule";

const open = new Set<Notification>();

export const mayNotify = (): boolean => "Notification" in window && Notification.permission === "granted";

export async function notify({ key, event }: Reminder): Promise<void> {
  const options = { body: detailsOf(event), tag: key, icon: "/icon-192.png", requireInteraction: true };
  try {
    const notification = new Notification(titleOf(event), options);
    open.add(notification);
    notification.onclose = () => open.delete(notification);
    notification.onclick = () => {
      window.focus();
      location.assign(linkTo(event));
      notification.close();
    };
  } catch {
    // Phones show notifications only through the service worker.
    const registration = await navigator.serviceWorker?.getRegistration();
    await registration?.showNotification(titleOf(event), { ...options, data: { url: `/${linkTo(event)}` } });
  }
}

/** Closes that of one reminder, or all. */
export function closeNotifications(key?: string): void {
  for (const notification of open) if (key === undefined || notification.tag === key) notification.close();
}

import { Notification } from "electron";
import type { EventPayload } from "../../contract/ipc/channels";

/** Holds a reference to each visible notification, which could otherwise be garbage-collected before it is clicked. */
const activeNotifications = new Set<Notification>();

/**
 * Shows a system notification that calls `open` when clicked. Does nothing if the system does not support
 * notifications.
 */
export function showNotification({ title, body }: EventPayload<"alarm:raised">, open: () => void): void {
  if (!Notification.isSupported()) return;
  const notification = new Notification({ title, body });
  const forget = (): void => void activeNotifications.delete(notification);
  notification.once("click", () => {
    forget();
    open();
  });
  notification.once("close", forget);
  activeNotifications.add(notification);
  notification.show();
}

import { Notification } from "electron";
import type { NotificationResult } from "../../../contract/model/desktop";

/** Holds a reference to each visible notification, which could otherwise be garbage-collected before it is clicked. */
const activeNotifications = new Set<Notification>();

/**
 * Shows a system notification that calls `open` when clicked. It fails on Linux without a notification service, and on
 * macOS if the app is unsigned or the user has not allowed notifications.
 */
export function showNotification(
  { title, body }: { readonly title: string; readonly body: string },
  open: () => void,
  report: (result: NotificationResult) => void,
): void {
  if (!Notification.isSupported()) return report({ isShown: false, detail: "" });
  const notification = new Notification({ title, body });
  const forget = (): void => void activeNotifications.delete(notification);
  notification.once("click", () => {
    forget();
    open();
  });
  notification.once("close", forget);
  notification.once("show", () => report({ isShown: true, detail: "" }));
  notification.once("failed", (_event, detail: string | undefined) => {
    forget();
    report({ isShown: false, detail: detail ?? "" });
  });
  activeNotifications.add(notification);
  notification.show();
}

import { Notification } from "electron";
import type { EventPayload } from "../../contract/ipc/channels";

/** A notification that nothing holds on to may be gone before it is clicked. */
const shown = new Set<Notification>();

/** Has the desktop call a person; a click on it opens. Where the desktop has no notifications nothing happens. */
export function notify({ title, body }: EventPayload<"alarm:raised">, open: () => void): void {
  if (!Notification.isSupported()) return;
  const notification = new Notification({ title, body });
  const forget = (): void => void shown.delete(notification);
  notification.once("click", () => {
    forget();
    open();
  });
  notification.once("close", forget);
  shown.add(notification);
  notification.show();
}

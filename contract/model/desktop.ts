import { z } from "zod";

/** Whether the desktop environment has a system tray, and whether the app starts at login. */
export const trayAndAutostartStatusSchema = z.object({
  hasTray: z.boolean(),
  /**
   * Whether the app starts at login. `needs-approval` means that macOS is waiting for the user's consent, and
   * `unavailable` that the app is running without being installed.
   */
  startAtLogin: z.enum(["on", "off", "needs-approval", "unavailable"]),
});
export type TrayAndAutostartStatus = z.infer<typeof trayAndAutostartStatusSchema>;

/** Whether the system showed a notification. `detail` is the system's own error text, if it gave one. */
export const notificationResultSchema = z.object({ isShown: z.boolean(), detail: z.string() });
export type NotificationResult = z.infer<typeof notificationResultSchema>;

import { create } from "zustand";
import type { NotificationResult } from "../../contract/model/desktop";

/** The result of the last system notification, or null if none was sent yet. */
export const useLastDesktopNotificationResult = create<{ readonly result: NotificationResult | null }>(() => ({
  result: null,
}));

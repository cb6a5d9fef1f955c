import { createMessage } from "../../../../contract/i18n/message";
import type { IpcRequestHandlers } from "../../../base/ipc/dispatch";
import { RequestError } from "../../../base/ipc/request-error";
import type { TrayAndAutostartControl } from "../../../base/ipc/port";

export function createDesktopHandlers(
  desktop: TrayAndAutostartControl | undefined,
): Pick<IpcRequestHandlers, Extract<keyof IpcRequestHandlers, `${"desktop" | "server"}:${string}`>> {
  async function callDesktopIntegration<T>(operation: (available: TrayAndAutostartControl) => Promise<T>): Promise<T> {
    if (desktop === undefined) throw new RequestError("unavailable", createMessage("request/no-desktop"));
    try {
      return await operation(desktop);
    } catch (error) {
      throw new RequestError(
        "refused",
        createMessage("request/desktop-refused", { problem: (error as Error).message }),
      );
    }
  }
  return {
    // The window's backend answers these two before they reach a core.
    "server:read": () => Promise.resolve(null),
    "server:choose": () => Promise.reject(new RequestError("unavailable", createMessage("request/no-desktop"))),
    "desktop:read": () => callDesktopIntegration((one) => one.readState()),
    "desktop:start-at-login": ({ isOn }) => callDesktopIntegration((one) => one.setStartAtLogin(isOn)),
    "desktop:test-notification": () => callDesktopIntegration((one) => one.sendTestNotification()),
  };
}

import type { Message } from "../../../contract/i18n/message";
import type { EventName, RequestName } from "../../../contract/ipc/channel-names";
import type { TrayAndAutostartStatus } from "../../../contract/model/desktop";
import type { KeyStorageState } from "../../../contract/model/ssh/secrets";
import type { CoreDeps } from "./port";

/**
 * The operations that only the Electron main process can perform, with their argument and result types. A failure is
 * returned as error text.
 */
export interface ElectronRequests {
  readonly "choose-save-path": { readonly takes: string; readonly gives: string | null };
  readonly "choose-open-path": { readonly takes: { readonly isFolder: boolean }; readonly gives: string | null };
  readonly "print-pdf": { readonly takes: string; readonly gives: Uint8Array };
  readonly ping: { readonly takes: null; readonly gives: null };
  readonly "read-desktop": { readonly takes: null; readonly gives: TrayAndAutostartStatus };
  readonly "start-at-login": { readonly takes: boolean; readonly gives: TrayAndAutostartStatus };
  readonly "test-notification": { readonly takes: null; readonly gives: undefined };
  readonly "key-storage": { readonly takes: null; readonly gives: KeyStorageState };
  readonly protect: { readonly takes: Uint8Array; readonly gives: Uint8Array };
  readonly unprotect: { readonly takes: Uint8Array; readonly gives: Uint8Array };
}
export type ElectronResponse =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly problem: string };
/** The Electron main process implements one handler for each of these operations. */
export type ElectronHandlers = {
  readonly [N in keyof ElectronRequests]: (
    taken: ElectronRequests[N]["takes"],
  ) => Promise<ElectronRequests[N]["gives"]>;
};

/** The messages that the Electron main process sends to the core process over its message port. */
export type MessageToCore =
  | { readonly kind: "start"; readonly parts: Omit<CoreDeps, "shell"> }
  | { readonly kind: "request"; readonly id: number; readonly name: RequestName; readonly argument: unknown }
  | { readonly kind: "power"; readonly state: "suspended" | "resumed" }
  /** The app is quitting. The core process closes its connections and files, then exits. */
  | { readonly kind: "close" }
  | { readonly kind: "shell-answer"; readonly id: number; readonly answer: ElectronResponse };

/** The messages that the core process sends to the Electron main process. */
export type MessageToElectron =
  | { readonly kind: "started" }
  | { readonly kind: "failed"; readonly problem: string; readonly sentence: Message | null }
  | { readonly kind: "reply"; readonly id: number; readonly reply: unknown }
  | { readonly kind: "event"; readonly name: EventName; readonly payload: unknown }
  | { readonly kind: "ask-shell"; readonly id: number; readonly ask: keyof ElectronRequests; readonly taken: unknown };

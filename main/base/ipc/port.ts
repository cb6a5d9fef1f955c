import type { EventName, EventPayload, RequestReply, RequestName, RequestInput } from "../../../contract/ipc/channels";
import type { TrayAndAutostartStatus } from "../../../contract/model/desktop";
import type { KeyStorage } from "../store/secrets";
import type { Build } from "./build";

export interface RunningService {
  readonly build: Build;
  /** Whether other code has been installed since it started. */
  readonly isReplaced: boolean;
}

/**
 * The public interface of Evenkeel's backend (the core). The Electron main process calls it through a message port, and
 * the CLI calls it directly.
 */
export interface BackendApi {
  /** Describes the server that an attached core passes its requests to. */
  describeService?(): RunningService | null;
  /** Lets other processes run recoveries while a command that started its own core goes on reading. */
  releaseJournal?(): Promise<void>;
  /**
   * Handles a request. Never rejects; an error is returned as a reply with `ok: false`. The argument must match the
   * request's schema.
   */
  handle<N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestReply<N>>;
  /**
   * Tells the core that the computer is going to sleep or has woken up. All earlier poll results are then treated as
   * stale.
   */
  power(state: "suspended" | "resumed"): void;
  onEvent(listener: CoreListener): () => void;
  /**
   * Closes all connections and files. A run that is in progress stays in the journal and is shown at the next startup.
   */
  close(): Promise<void>;
}

export type CoreListener = <N extends EventName>(name: N, payload: EventPayload<N>) => void;

/** The services that the core needs from the desktop environment. */
export interface DesktopServices {
  readonly keyStorage: KeyStorage;
  /** Shows a save dialog. Returns the chosen path, or null if the user cancels. */
  chooseSavePath(suggestedName: string): Promise<string | null>;
  /** Shows an open dialog. Returns the absolute path of the chosen file, or null if the user cancels. */
  chooseOpenPath(isFolder: boolean): Promise<string | null>;
  /** Renders HTML as a PDF. Null if no renderer is available, as in plain Node. */
  readonly printPdf: ((html: string) => Promise<Uint8Array>) | null;
  /** Desktop features such as start at login and test notifications. Undefined in the CLI. */
  readonly desktop?: TrayAndAutostartControl;
}

export interface TrayAndAutostartControl {
  readState(): Promise<TrayAndAutostartStatus>;
  setStartAtLogin(isOn: boolean): Promise<TrayAndAutostartStatus>;
  sendTestNotification(): Promise<void>;
}

export interface CoreDeps {
  readonly userDataDirectory: string;
  readonly version: string;
  /** Electron's version, or `none` in plain Node. */
  readonly electron: string;
  readonly shell: DesktopServices;
  /** The path of the SSH config file, or null to use `~/.ssh/config`. */
  readonly sshConfigPath: string | null;
  /** False if no user is present. Every prompt is then declined immediately. */
  readonly interactive: boolean;
  /**
   * False if this process must not change clusters. The journal is then opened read-only, because another process may
   * be writing to it.
   */
  readonly mayRecover: boolean;
  /** True for a dry run, in which recoveries can be planned but not executed. `mayRecover` must then be false. */
  readonly plansOnly?: boolean;
  /** False for a one-shot command, which polls clusters on request instead of continuously. */
  readonly watch: boolean;
  /** True for `evenkeel watch`, which others rely on to be running. */
  readonly isService?: boolean;
  /** True if a server is to grant only a viewer's rights, whatever the role of the account. */
  readonly attachesAsViewer?: boolean;
  /** Where other accounts of this machine attach. */
  readonly attachDirectory?: string | undefined;
}

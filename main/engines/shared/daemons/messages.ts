import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";

/** The engines that consist of several kinds of daemons. An engine adds its ID in its `codes.d.ts`. */
// oxlint-disable-next-line typescript/no-empty-object-type -- filled by the engines
export interface DaemonEngines {}
export type DaemonEngine = keyof DaemonEngines;

/** Those of them that have an active master and its standbys. */
export type MasterEngine = {
  [E in DaemonEngine]: DaemonEngines[E] extends "with-master" ? E : never;
}[DaemonEngine];

export const daemonMessages = { en, "zh-CN": zhCN } as const;

import { setTimeout as pause } from "node:timers/promises";
import type { Message } from "../../contract/i18n/message";
import type { BackupSourceSettings } from "../../contract/model/backups";
import type { BackupCopy, RestoreMoment, RestoreRequest } from "../../contract/model/restore";
import type { LabConsole } from "./console";

type Site = Pick<RestoreRequest, "source" | "node" | "directory" | "transaction">;

/** Makes copies and restore tests of a console's cluster. */
export async function openRestores(console: LabConsole) {
  const { clusterId } = await console.read();

  async function start(site: Site, purpose: RestoreRequest["purpose"]): Promise<BackupCopy> {
    const response = await console.ask("restore:plan", { clusterId, ...site, purpose });
    if (response.state === "refused") throw new Error(`the plan was refused: ${JSON.stringify(response.objections)}`);
    const { planId, fingerprint } = response.plan;
    return console.ask("restore:approve", { planId, fingerprint, reason: "a test" });
  }

  /** Waits until the copy has left its state. */
  async function follow({ copyId, state }: BackupCopy): Promise<BackupCopy> {
    for (; ; await pause(200)) {
      const copy = (await console.ask("restore:read", { clusterId })).copies.find((one) => one.copyId === copyId);
      if (copy !== undefined && copy.state !== state) return copy;
    }
  }

  return {
    clusterId,
    start,
    follow,
    addSource: (source: Pick<BackupSourceSettings, "tool" | "node" | "location"> & Partial<BackupSourceSettings>) =>
      console.ask("backups:save", { clusterId, source: { account: "", everyMs: 86_400_000, ...source } }),
    test: async (site: Site) => follow(await start(site, { kind: "test" })),
    copy: async (site: Site, moment: RestoreMoment, keepMs = 3_600_000) =>
      follow(await start(site, { kind: "copy", moment, keepMs })),
    remove: ({ copyId }: BackupCopy) => console.ask("restore:remove", { clusterId, copyId }),
    listRefusals: async (
      site: Site,
      moment: RestoreMoment = { kind: "latest" },
    ): Promise<readonly Message["code"][]> => {
      const response = await console.ask("restore:plan", {
        clusterId,
        ...site,
        purpose: { kind: "copy", moment, keepMs: 60_000 },
      });
      return response.state === "refused" ? response.objections.map(({ code }) => code) : [];
    },
  };
}

// The server of the attach benchmark. It announces every cluster once in each poll interval.
import type { ClusterSummary } from "../../contract/model/assessment";
import type { SessionDeps } from "../../main/app/attach/sessions";
import { startControlServer } from "../../main/app/attach/control-server";

const pollIntervalMs = 5_000;

process.once("message", ({ directory, rows }: { directory: string; rows: readonly ClusterSummary[] }) => {
  const core: SessionDeps["core"] = {
    handle: (name) => Promise.resolve({ ok: true, value: (name === "fleet:read" ? rows : []) as never }),
    onEvent: (listener) => {
      let count = 0;
      const timer = setInterval(() => {
        const row = rows[(count += 1) % rows.length];
        if (row !== undefined) listener("cluster:changed", { ...row, takenAt: Date.now() });
      }, pollIntervalMs / rows.length);
      return () => clearInterval(timer);
    },
  };
  startControlServer({
    directory,
    attachDirectory: directory,
    core,
    version: "0",
    isWatching: true,
    failed: console.error,
  });
  process.send?.("started");
});
process.send?.("loaded");

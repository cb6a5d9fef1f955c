import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../contract/i18n/message";
import type { openCoreJournal } from "../recovery/journal/open-journal";
import { RequestError } from "./ipc/dispatch";
import { createLeases } from "../recovery/lease/lease";
import { createPerformer } from "../recovery/execute/perform";
import { createLeaseTransport } from "../recovery/execute/perform-lease";
import { createRunner } from "../recovery/runner";
import { getNodeRoute } from "../ssh/config/route";
import type { CoreContext } from "./context";
import type { Connections } from "./connections";
import type { Runner } from "../recovery/runner";
import type { RunRecord } from "../../contract/model/recovery";

interface RunnerParts extends Pick<Parameters<typeof createRunner>[0], "observer" | "trust"> {
  readonly recovery: ReturnType<typeof openCoreJournal>;
  readonly onRunChanged: (run: RunRecord) => void;
}

const pollEveryMs = 500;

/** Connects the recovery runner to the journal, the hosts and the inventory. */
export function startRunner(
  context: CoreContext,
  { access, wire, resolve }: Connections,
  { recovery, observer, trust, onRunChanged }: RunnerParts,
): Runner {
  const { core, clock, operator, announce, getEngineForCluster, inventory, preferences, debugLog } = context;
  return createRunner({
    journal: recovery.journal,
    observer,
    performer: createPerformer({ access, wire, clock }),
    newId: randomUUID,
    clock,
    trust,
    pause,
    clusterOf: context.findCluster,
    serversOn: (node) =>
      inventory
        .read()
        .flatMap(({ name, members }) =>
          members.filter((one) => one.node === node).map(({ member }) => `${member} (${name})`),
        ),
    reachedAs: async (cluster, node) => {
      const login = cluster.nodes.find((one) => one.node === node)?.login;
      if (login === undefined) throw new RequestError("not-found", createMessage("request/node-unknown", { node }));
      return getNodeRoute(access.node(node), () => resolve(login));
    },
    operator,
    desktop: hostname(),
    leases: createLeases({
      ...createLeaseTransport(access),
      clock,
      newId: randomUUID,
      pause,
      every: (ms, work) => {
        const timer = setInterval(work, ms);
        return () => clearInterval(timer);
      },
    }),
    isReadOnly: () => preferences.read().readOnly || context.findDataBlocker() === "newer",
    getEngineForCluster,
    announce: (run) => {
      const { runId, action, target, state, steps } = run;
      debugLog.note("run", { runId, action, target, state, steps: steps.map((one) => one.state) });
      announce("run:changed", run);
      onRunChanged(run);
    },
    pollEveryMs,
    barred: core.plansOnly === true ? null : recovery.barred,
    isAlone: recovery.isAlone,
  });
}

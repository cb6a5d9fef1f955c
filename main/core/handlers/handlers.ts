import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster, EngineDescription } from "../../../contract/model/inventory";
import type { ClusterChange } from "../../../contract/model/settings";
import { redactAll } from "../../../contract/logic/redact";
import { createMessage, type MessageCode } from "../../../contract/i18n/message";
import { catalogues } from "../catalogue";
import { engines } from "../../engine/registry";
import { readHosts } from "../../import/read-hosts";
import { readLogs } from "../../logs/read-logs";
import { buildMemberConfig } from "../../monitor/gather";
import { listInvalidLines, listHosts } from "../../ssh/config/resolve-login";
import { createConfigError } from "../../ssh/config/ssh-config";
import { writeFileAtomically } from "../../store/durable-file";
import { RequestError, type Handlers } from "../ipc/dispatch";
import { createClusterHandlers, type ClusterHandlerDeps } from "./cluster";
import { readHistoricalFleet, readHistoricalAssessment } from "./history";
import { buildDiagnostics } from "./diagnostics";
import { exportMetrics } from "./export-metrics";
import { exportReport } from "./export-report";
import { createHostImportService } from "./imports";
import { replaceMute } from "./mutes";
import { createMaintenanceHandlers } from "./maintenance";
import { changeLogins, getSavedLogins, listLoginChanges } from "../credentials/logins";
import { findCluster, listKnownHosts } from "./find-cluster";
import { runPreflight } from "./preflight";
import { createRediscoveryHandlers } from "./rediscover";
import { createFleetTracker } from "../fleet";
import type { HandlerDeps } from "./handler-deps";

export interface CoreHandlers {
  readonly requests: Handlers;
  /** Notifies the UI that a cluster has been polled. */
  readonly tellRead: (clusterId: string) => void;
  /** Registers a cluster's hosts and starts polling the cluster. */
  readonly begin: (cluster: Cluster) => void;
}

/** Creates the handler for each request that the core accepts. */
export function createHandlers(deps: HandlerDeps): CoreHandlers {
  const clusterOf = (clusterId: string): Cluster => {
    const cluster = deps.inventory.read().find((one) => one.clusterId === clusterId);
    if (cluster === undefined)
      throw new RequestError("not-found", createMessage("request/cluster-unknown", { cluster: clusterId }));
    return cluster;
  };
  const { begin, begun, recovering, followHosts, fleet, tellFleet, tellRead } = createFleetTracker(deps);
  /**
   * If the journal is unusable, report that instead, because the user could not resolve the open run anyway. This does
   * not apply to a process that is not allowed to run recoveries.
   */
  const createOpenRunError = (open: Cluster, code: MessageCode): RequestError => {
    const barred = deps.core.mayRecover ? deps.runner.barred() : null;
    return new RequestError("refused", barred ?? createMessage(code, { name: open.name }));
  };
  const refuseWhileRecovering = (code: MessageCode): void => {
    const open = recovering();
    if (open !== null) throw createOpenRunError(open, code);
  };
  const imports = createHostImportService({
    hosts: deps.hosts,
    clusters: () => deps.inventory.read(),
    choosePath: () => deps.core.shell.chooseOpenPath(),
    read: (path, format, columns) =>
      readHosts(
        path,
        format,
        {
          path: deps.sshConfigPath,
          read: async () => {
            const config = await deps.config();
            const refusedLines = listInvalidLines(config).map(
              ({ at, problem, facts }) => createConfigError(at, problem, facts).sentence,
            );
            return { hosts: listHosts(config), refused: refusedLines };
          },
        },
        columns,
      ),
    newId: randomUUID,
    refuseWhileRecovering: () => refuseWhileRecovering("request/import-recovering"),
    changed: followHosts,
  });

  /** Writes a change to the audit log before it is applied. */
  const note = (cluster: string, subject: string, changes: ClusterChange["changes"]): void => {
    if (changes.length > 0)
      deps.log.append({ at: deps.clock.nowMs(), operator: deps.operator, cluster, subject, changes });
  };
  const editing: ClusterHandlerDeps = {
    ...deps,
    clusterOf,
    note,
    refuseWhileOpen: (cluster, code) => {
      if (deps.runner.isUnderWay(cluster.clusterId)) throw createOpenRunError(cluster, code);
    },
    changed: (cluster) => {
      begin(cluster);
      if (deps.core.watch) deps.monitor.refreshSoon(cluster.clusterId);
      tellFleet();
    },
  };

  const requests: Handlers = {
    ...createClusterHandlers(editing),
    ...deps.alerting.requests,
    ...createRediscoveryHandlers(deps, editing),
    ...createMaintenanceHandlers({
      ...deps,
      document: deps.maintenance,
      pause,
      newId: randomUUID,
      readNow: (clusters) => {
        followHosts();
        return Promise.all(
          clusters.map(async ({ clusterId, name }) => {
            await deps.monitor.refresh(clusterId);
            const seen = deps.monitor.latest(clusterId);
            if (seen === null) throw new RequestError("not-found", createMessage("recovery/cluster-gone", { name }));
            return seen;
          }),
        );
      },
      clusters: () => deps.inventory.read(),
      latest: (clusterId) => deps.monitor.latest(clusterId),
      note,
      changed: (clusters) => {
        if (deps.core.watch) for (const { clusterId } of clusters) deps.monitor.refreshSoon(clusterId);
      },
      announce: (all) => deps.announce("maintenance:changed", all),
    }),
    "about:read": () =>
      Promise.resolve({
        version: deps.core.version,
        electron: deps.core.electron,
        engines: engines.map(describeEngine),
      }),
    "catalogue:read": ({ language }) => Promise.resolve({ ...catalogues[language] }),
    "preferences:read": () => Promise.resolve(deps.preferences.read()),
    "preferences:write": async (preferences) => {
      await deps.preferences.write(preferences);
      deps.announce("preferences:changed", preferences);
      return preferences;
    },
    "damage:read": () => Promise.resolve([...deps.damage.unseen()]),
    "damage:acknowledge": ({ damageId }) => {
      deps.damage.acknowledge(damageId);
      return Promise.resolve([...deps.damage.unseen()]);
    },
    "fleet:read": () => Promise.resolve(fleet()),
    "cluster:read": ({ clusterId }) => {
      // The window sends this request after each poll of the cluster it is showing, and for no other cluster, so poll
      // that cluster sooner.
      deps.monitor.hasten(clusterOf(clusterId).clusterId);
      return Promise.resolve(deps.monitor.latest(clusterId));
    },
    "cluster:refresh": ({ clusterId }) => {
      followHosts();
      deps.access.retryNow(clusterOf(clusterId).nodes.map(({ node }) => node));
      return deps.monitor.refresh(clusterId);
    },
    "cluster:forget": async ({ clusterId }) => {
      const cluster = clusterOf(clusterId);
      await deps.inventory.update((now) => {
        // Check while holding the inventory lock, because a recovery may have started during the wait for the lock.
        if (deps.runner.isUnderWay(clusterId)) throw createOpenRunError(cluster, "request/run-open");
        note(cluster.name, cluster.name, [{ name: "name", before: cluster.name, after: null }]);
        return now.filter((one) => one.clusterId !== clusterId);
      });
      deps.monitor.remove(clusterId);
      begun.delete(clusterId);
      await deps.history.forget(clusterId);
      await deps.past.forget(clusterId);
      await deps.knownThen.forget(clusterId);
      await deps.reported.update((saved) => saved.filter((one) => one.clusterId !== clusterId));
      await deps.mutes.update((saved) => saved.filter((one) => one.clusterId !== clusterId));
      const stillUsed = new Set(deps.inventory.read().flatMap(({ nodes }) => nodes.map(({ node }) => node)));
      await Promise.all(
        cluster.nodes.filter(({ node }) => !stillUsed.has(node)).map(({ node }) => deps.access.forget(node)),
      );
      tellFleet();
    },
    "cluster:set-environment": async ({ clusterId, environment }) => {
      clusterOf(clusterId);
      await deps.inventory.update((now) =>
        now.map((one) => {
          if (one.clusterId !== clusterId) return one;
          const { environment: _before, ...rest } = one;
          return environment === null ? rest : { ...rest, environment };
        }),
      );
      tellFleet();
    },
    "cluster:mute": async ({ clusterId, untilMs, reason }) => {
      clusterOf(clusterId);
      const { operator } = deps;
      const fromMs = deps.clock.nowMs();
      const mute = untilMs === null || untilMs <= fromMs ? null : { clusterId, fromMs, untilMs, operator, reason };
      await deps.mutes.update((saved) => replaceMute(saved, clusterId, mute, fromMs));
      tellFleet();
    },
    "evidence:read": ({ clusterId, evidenceId, atMs }) =>
      atMs !== undefined
        ? deps.past.evidence(clusterId, evidenceId, atMs)
        : Promise.resolve(redactAll(deps.monitor.evidence(clusterId, evidenceId))),
    "logs:read": async ({ clusterId, ...logQuery }) => {
      const cluster = clusterOf(clusterId);
      const engine = engines.find(({ id }) => id === cluster.engine);
      if (engine === undefined)
        throw new RequestError("not-found", createMessage("request/engine-unknown", { engine: cluster.engine }));
      const { access, clock } = deps;
      const clockOffsetMs = (node: string): number | null => getClockOffsetMs(deps.monitor.latest(clusterId), node);
      const from = { access, siteOf: buildMemberConfig, clockOffsetMs, nowMs: () => clock.nowMs() };
      const logs = redactAll(await readLogs(from, engine, cluster.members, logQuery));
      if (deps.core.watch) deps.past.noteLines(clusterId, logs.lines);
      return logs;
    },
    "history:read": ({ clusterId, series, fromMs }) =>
      deps.history.read(clusterOf(clusterId).clusterId, series, fromMs, deps.monitor.pauseMs()),
    "past:read": ({ clusterId, fromMs, untilMs }) => deps.past.read(clusterOf(clusterId).clusterId, fromMs, untilMs),
    "cluster:then": ({ clusterId, atMs }) => readHistoricalAssessment(deps, clusterOf(clusterId).clusterId, atMs),
    "fleet:then": ({ atMs }) => readHistoricalFleet(deps, atMs),
    "hosts:list": async () => [...listKnownHosts(deps, await deps.config())],
    "hosts:preview-import": (request) => imports.preview(request),
    "hosts:accept-import": ({ importId }) => imports.accept(importId),
    "discovery:start": (argument) => findCluster(deps, argument),
    "discovery:keep": async ({ name, cluster }) => {
      const { engine, members } = cluster;
      const logins = getSavedLogins(deps.inventory.read());
      const nodes = cluster.nodes.map((one) => ({ ...one, login: logins.get(one.node) ?? one.login }));
      const added: Cluster = { clusterId: randomUUID(), name, engine, nodes, members, addedAt: deps.clock.nowMs() };
      await deps.inventory.update((now) => {
        if (now.some((one) => one.name === name))
          throw new RequestError("refused", createMessage("request/cluster-name-taken", { name }));
        return [...now, added];
      });
      // A concurrent `fleet:read` request may already have started polling the new cluster.
      if (!begun.has(added.clusterId)) begin(added);
      tellFleet();
      return { clusterId: added.clusterId };
    },
    "host-key:read": ({ login }) => deps.hostKeys.read(login),
    "host-key:replace": (replacement) => deps.hostKeys.replace(replacement),
    "logins:read": ({ clusterId }) => Promise.resolve(clusterOf(clusterId).nodes),
    "logins:change": async ({ clusterId, ...loginRequest }) => {
      const cluster = clusterOf(clusterId);
      const changed = await changeLogins(deps.inventory, cluster, loginRequest, () => {
        refuseWhileRecovering("request/login-recovering");
        for (const { node, login } of cluster.nodes.filter((one) => loginRequest.nodes.includes(one.node)))
          note(cluster.name, node, listLoginChanges(login, loginRequest.change));
      });
      followHosts();
      // Reply without waiting for the poll. The result of polling with the new logins is sent later as an event.
      if (deps.core.watch) for (const one of changed) deps.monitor.refreshSoon(one.clusterId);
      return Promise.resolve(clusterOf(clusterId).nodes);
    },
    "logins:stopped": () => Promise.resolve([...deps.secrets.stopped()]),
    "logins:ask-again": () => {
      deps.secrets.askAgain();
      deps.passwords.askAgain();
      return Promise.resolve();
    },
    "secrets:read": () => deps.vault.read(),
    "secrets:forget": async ({ name }) => {
      await deps.vault.forget(name);
      return deps.vault.read();
    },
    "question:list": () => Promise.resolve([...deps.questions.open()]),
    "question:answer": ({ questionId, answer }) =>
      deps.questions.answer(questionId, answer)
        ? Promise.resolve()
        : Promise.reject(new RequestError("not-found", createMessage("request/question-gone"))),
    "preflight:run": ({ clusterId }) => {
      followHosts();
      return runPreflight(deps, clusterOf(clusterId));
    },
    "recovery:plan": ({ clusterId, action, target, command }) => {
      followHosts();
      return deps.runner.plan(clusterOf(clusterId), action, target, command?.trim());
    },
    "recovery:plan-rest": ({ runId }) => {
      followHosts();
      return deps.runner.planRest(runId);
    },
    "recovery:plan-undo": ({ runId }) => {
      followHosts();
      return deps.runner.planUndo(runId);
    },
    "recovery:approve": ({ planId, fingerprint, typed, reason }) =>
      deps.runner.approve(planId, fingerprint, typed, reason),
    "recovery:stop": ({ runId }) => Promise.resolve(deps.runner.stop(runId)),
    "recovery:resolve": ({ runId }) => deps.runner.resolve(runId),
    "recovery:acknowledge": ({ runId, note }) => Promise.resolve(deps.runner.acknowledge(runId, note)),
    "recovery:journal": () => Promise.resolve({ barred: deps.runner.barred(), problem: deps.runner.journalProblem() }),
    "recovery:runs": ({ clusterId }) => Promise.resolve([...deps.runner.runs(clusterId)]),
    "report:export": (argument) => {
      const { clusterId } = argument;
      return exportReport(deps, clusterId === null ? deps.inventory.read() : [clusterOf(clusterId)], argument);
    },
    "metrics:export": ({ rows }) => exportMetrics(deps.core, rows),
    "diagnostics:save": async () => {
      const path = await deps.core.shell.chooseSavePath("evenkeel-diagnostics.json");
      if (path === null) return null;
      writeFileAtomically(path, buildDiagnostics(deps));
      return { path };
    },
  };
  return { requests, tellRead, begin };
}

/**
 * Returns a host's clock offset from its displayed metric, so that log times are corrected by the same value that the
 * user sees.
 */
function getClockOffsetMs(assessment: Assessment | null, node: string): number | null {
  const figures = assessment?.nodes.find((one) => one.node === node)?.figures ?? [];
  const offset = figures.find(({ name }) => name === "linux/figure.clockOffset")?.figure;
  // The clock offset was too small to measure.
  if (offset?.state === "none") return 0;
  return offset?.state === "known" && typeof offset.value === "number" ? offset.value : null;
}

function describeEngine(engine: (typeof engines)[number]): EngineDescription {
  const unmonitoredFindings = engine.open(({ health }) =>
    health.filter(({ findsUnmonitored }) => findsUnmonitored).map(({ code }) => code),
  );
  return { engine: engine.id, findings: [...engine.findings], recoveries: [...engine.recoveries], unmonitoredFindings };
}

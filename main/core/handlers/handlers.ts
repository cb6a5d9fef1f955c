import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster, EngineDescription } from "../../../contract/model/inventory";
import type { ClusterChange } from "../../../contract/model/settings";
import { redactAll } from "../../../contract/logic/redact";
import { sentence, type Code } from "../../../contract/i18n/message";
import { catalogues } from "../catalogue";
import { engines } from "../../engine/registry";
import { readHosts } from "../../import/read-hosts";
import { readLogs } from "../../logs/read-logs";
import { siteOf } from "../../monitor/gather";
import { brokenLines, listHosts } from "../../ssh/config/resolve-login";
import { refused } from "../../ssh/config/ssh-config";
import { writeWhole } from "../../store/durable-file";
import { RequestError, type Handlers } from "../ipc/dispatch";
import { createClusterDesk, type ClusterDeskParts } from "./cluster";
import { fleetAt, knownAt } from "./history";
import { diagnostics } from "./diagnostics";
import { exportMetrics } from "./export-metrics";
import { exportReport } from "./export-report";
import { createImportDesk } from "./imports";
import { withMute } from "./mutes";
import { createMaintenanceDesk } from "./maintenance";
import { changeLogins, keptLogins, loginChanges } from "../credentials/logins";
import { findCluster, knownHosts } from "./find-cluster";
import { runPreflight } from "./preflight";
import { createRediscoveryHandlers } from "./rediscover";
import { followFleet } from "../fleet";
import type { HandlerParts } from "./handler-parts";

export interface CoreHandlers {
  readonly requests: Handlers;
  /** Notifies the UI that a cluster has been polled. */
  readonly tellRead: (clusterId: string) => void;
  /** Registers a cluster's hosts and starts polling the cluster. */
  readonly begin: (cluster: Cluster) => void;
}

/** Creates the handler for each request that the core accepts. */
export function createHandlers(parts: HandlerParts): CoreHandlers {
  const clusterOf = (clusterId: string): Cluster => {
    const cluster = parts.inventory.read().find((one) => one.clusterId === clusterId);
    if (cluster === undefined)
      throw new RequestError("not-found", sentence("request/cluster-unknown", { cluster: clusterId }));
    return cluster;
  };
  const { begin, begun, recovering, followHosts, fleet, tellFleet, tellRead } = followFleet(parts);
  /**
   * If the journal is unusable, report that instead, because the user could not resolve the open run anyway. This does
   * not apply to a process that is not allowed to run recoveries.
   */
  const refusalBy = (open: Cluster, code: Code): RequestError => {
    const barred = parts.core.mayRecover ? parts.runner.barred() : null;
    return new RequestError("refused", barred ?? sentence(code, { name: open.name }));
  };
  const refuseWhileRecovering = (code: Code): void => {
    const open = recovering();
    if (open !== null) throw refusalBy(open, code);
  };
  const imports = createImportDesk({
    hosts: parts.hosts,
    clusters: () => parts.inventory.read(),
    choosePath: () => parts.core.shell.chooseOpenPath(),
    read: (path, format, columns) =>
      readHosts(
        path,
        format,
        {
          path: parts.sshConfigPath,
          read: async () => {
            const config = await parts.config();
            const refusedLines = brokenLines(config).map(
              ({ at, problem, facts }) => refused(at, problem, facts).sentence,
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
      parts.log.append({ at: parts.clock.nowMs(), operator: parts.operator, cluster, subject, changes });
  };
  const editing: ClusterDeskParts = {
    ...parts,
    clusterOf,
    note,
    refuseWhileOpen: (cluster, code) => {
      if (parts.runner.isUnderWay(cluster.clusterId)) throw refusalBy(cluster, code);
    },
    changed: (cluster) => {
      begin(cluster);
      if (parts.core.watch) parts.monitor.refreshSoon(cluster.clusterId);
      tellFleet();
    },
  };

  const requests: Handlers = {
    ...createClusterDesk(editing),
    ...parts.alerting.requests,
    ...createRediscoveryHandlers(parts, editing),
    ...createMaintenanceDesk({
      ...parts,
      document: parts.maintenance,
      pause,
      newId: randomUUID,
      readNow: (clusters) => {
        followHosts();
        return Promise.all(
          clusters.map(async ({ clusterId, name }) => {
            await parts.monitor.refresh(clusterId);
            const seen = parts.monitor.latest(clusterId);
            if (seen === null) throw new RequestError("not-found", sentence("recovery/cluster-gone", { name }));
            return seen;
          }),
        );
      },
      clusters: () => parts.inventory.read(),
      latest: (clusterId) => parts.monitor.latest(clusterId),
      note,
      changed: (clusters) => {
        if (parts.core.watch) for (const { clusterId } of clusters) parts.monitor.refreshSoon(clusterId);
      },
      announce: (all) => parts.announce("maintenance:changed", all),
    }),
    "about:read": () =>
      Promise.resolve({ version: parts.core.version, electron: parts.core.electron, engines: engines.map(describe) }),
    "catalogue:read": ({ language }) => Promise.resolve({ ...catalogues[language] }),
    "preferences:read": () => Promise.resolve(parts.preferences.read()),
    "preferences:write": async (preferences) => {
      await parts.preferences.write(preferences);
      parts.announce("preferences:changed", preferences);
      return preferences;
    },
    "damage:read": () => Promise.resolve([...parts.damage.unseen()]),
    "damage:acknowledge": ({ damageId }) => {
      parts.damage.acknowledge(damageId);
      return Promise.resolve([...parts.damage.unseen()]);
    },
    "fleet:read": () => Promise.resolve(fleet()),
    "cluster:read": ({ clusterId }) => {
      // The window sends this request after each poll of the cluster it is showing, and for no other cluster, so poll
      // that cluster sooner.
      parts.monitor.hasten(clusterOf(clusterId).clusterId);
      return Promise.resolve(parts.monitor.latest(clusterId));
    },
    "cluster:refresh": ({ clusterId }) => {
      followHosts();
      parts.access.retryNow(clusterOf(clusterId).nodes.map(({ node }) => node));
      return parts.monitor.refresh(clusterId);
    },
    "cluster:forget": async ({ clusterId }) => {
      const cluster = clusterOf(clusterId);
      await parts.inventory.update((now) => {
        // Check while holding the inventory lock, because a recovery may have started during the wait for the lock.
        if (parts.runner.isUnderWay(clusterId)) throw refusalBy(cluster, "request/run-open");
        note(cluster.name, cluster.name, [{ name: "name", before: cluster.name, after: null }]);
        return now.filter((one) => one.clusterId !== clusterId);
      });
      parts.monitor.remove(clusterId);
      begun.delete(clusterId);
      await parts.history.forget(clusterId);
      await parts.past.forget(clusterId);
      await parts.knownThen.forget(clusterId);
      await parts.reported.update((kept) => kept.filter((one) => one.clusterId !== clusterId));
      await parts.mutes.update((kept) => kept.filter((one) => one.clusterId !== clusterId));
      const stillUsed = new Set(parts.inventory.read().flatMap(({ nodes }) => nodes.map(({ node }) => node)));
      await Promise.all(
        cluster.nodes.filter(({ node }) => !stillUsed.has(node)).map(({ node }) => parts.access.forget(node)),
      );
      tellFleet();
    },
    "cluster:set-environment": async ({ clusterId, environment }) => {
      clusterOf(clusterId);
      await parts.inventory.update((now) =>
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
      const { operator } = parts;
      const fromMs = parts.clock.nowMs();
      const mute = untilMs === null || untilMs <= fromMs ? null : { clusterId, fromMs, untilMs, operator, reason };
      await parts.mutes.update((kept) => withMute(kept, clusterId, mute, fromMs));
      tellFleet();
    },
    "evidence:read": ({ clusterId, evidenceId, atMs }) =>
      atMs !== undefined
        ? parts.past.evidence(clusterId, evidenceId, atMs)
        : Promise.resolve(redactAll(parts.monitor.evidence(clusterId, evidenceId))),
    "logs:read": async ({ clusterId, ...wanted }) => {
      const cluster = clusterOf(clusterId);
      const engine = engines.find(({ id }) => id === cluster.engine);
      if (engine === undefined)
        throw new RequestError("not-found", sentence("request/engine-unknown", { engine: cluster.engine }));
      const { access, clock } = parts;
      const clockOffsetMs = (node: string): number | null => offsetOf(parts.monitor.latest(clusterId), node);
      const from = { access, siteOf, clockOffsetMs, nowMs: () => clock.nowMs() };
      const logs = redactAll(await readLogs(from, engine, cluster.members, wanted));
      if (parts.core.watch) parts.past.noteLines(clusterId, logs.lines);
      return logs;
    },
    "history:read": ({ clusterId, series, fromMs }) =>
      parts.history.read(clusterOf(clusterId).clusterId, series, fromMs, parts.monitor.pauseMs()),
    "past:read": ({ clusterId, fromMs, untilMs }) => parts.past.read(clusterOf(clusterId).clusterId, fromMs, untilMs),
    "cluster:then": ({ clusterId, atMs }) => knownAt(parts, clusterOf(clusterId).clusterId, atMs),
    "fleet:then": ({ atMs }) => fleetAt(parts, atMs),
    "hosts:list": async () => [...knownHosts(parts, await parts.config())],
    "hosts:preview-import": (request) => imports.preview(request),
    "hosts:accept-import": ({ importId }) => imports.accept(importId),
    "discovery:start": (argument) => findCluster(parts, argument),
    "discovery:keep": async ({ name, cluster }) => {
      const { engine, members } = cluster;
      const logins = keptLogins(parts.inventory.read());
      const nodes = cluster.nodes.map((one) => ({ ...one, login: logins.get(one.node) ?? one.login }));
      const added: Cluster = { clusterId: randomUUID(), name, engine, nodes, members, addedAt: parts.clock.nowMs() };
      await parts.inventory.update((now) => {
        if (now.some((one) => one.name === name))
          throw new RequestError("refused", sentence("request/cluster-name-taken", { name }));
        return [...now, added];
      });
      // A concurrent `fleet:read` request may already have started polling the new cluster.
      if (!begun.has(added.clusterId)) begin(added);
      tellFleet();
      return { clusterId: added.clusterId };
    },
    "host-key:read": ({ login }) => parts.hostKeys.read(login),
    "host-key:replace": (replacement) => parts.hostKeys.replace(replacement),
    "logins:read": ({ clusterId }) => Promise.resolve(clusterOf(clusterId).nodes),
    "logins:change": async ({ clusterId, ...asked }) => {
      const cluster = clusterOf(clusterId);
      const changed = await changeLogins(parts.inventory, cluster, asked, () => {
        refuseWhileRecovering("request/login-recovering");
        for (const { node, login } of cluster.nodes.filter((one) => asked.nodes.includes(one.node)))
          note(cluster.name, node, loginChanges(login, asked.change));
      });
      followHosts();
      // Reply without waiting for the poll. The result of polling with the new logins is sent later as an event.
      if (parts.core.watch) for (const one of changed) parts.monitor.refreshSoon(one.clusterId);
      return Promise.resolve(clusterOf(clusterId).nodes);
    },
    "logins:stopped": () => Promise.resolve([...parts.secrets.stopped()]),
    "logins:ask-again": () => {
      parts.secrets.askAgain();
      parts.passwords.askAgain();
      return Promise.resolve();
    },
    "secrets:read": () => parts.vault.read(),
    "secrets:forget": async ({ name }) => {
      await parts.vault.forget(name);
      return parts.vault.read();
    },
    "question:list": () => Promise.resolve([...parts.questions.open()]),
    "question:answer": ({ questionId, answer }) =>
      parts.questions.answer(questionId, answer)
        ? Promise.resolve()
        : Promise.reject(new RequestError("not-found", sentence("request/question-gone"))),
    "preflight:run": ({ clusterId }) => {
      followHosts();
      return runPreflight(parts, clusterOf(clusterId));
    },
    "recovery:plan": ({ clusterId, action, target, command }) => {
      followHosts();
      return parts.runner.plan(clusterOf(clusterId), action, target, command?.trim());
    },
    "recovery:plan-rest": ({ runId }) => {
      followHosts();
      return parts.runner.planRest(runId);
    },
    "recovery:plan-undo": ({ runId }) => {
      followHosts();
      return parts.runner.planUndo(runId);
    },
    "recovery:approve": ({ planId, fingerprint, typed, reason }) =>
      parts.runner.approve(planId, fingerprint, typed, reason),
    "recovery:stop": ({ runId }) => Promise.resolve(parts.runner.stop(runId)),
    "recovery:resolve": ({ runId }) => parts.runner.resolve(runId),
    "recovery:acknowledge": ({ runId, note }) => Promise.resolve(parts.runner.acknowledge(runId, note)),
    "recovery:journal": () =>
      Promise.resolve({ barred: parts.runner.barred(), problem: parts.runner.journalProblem() }),
    "recovery:runs": ({ clusterId }) => Promise.resolve([...parts.runner.runs(clusterId)]),
    "report:export": (argument) => {
      const { clusterId } = argument;
      return exportReport(parts, clusterId === null ? parts.inventory.read() : [clusterOf(clusterId)], argument);
    },
    "metrics:export": ({ rows }) => exportMetrics(parts.core, rows),
    "diagnostics:save": async () => {
      const path = await parts.core.shell.chooseSavePath("evenkeel-diagnostics.json");
      if (path === null) return null;
      writeWhole(path, diagnostics(parts));
      return { path };
    },
  };
  return { requests, tellRead, begin };
}

/**
 * Returns a host's clock offset from its displayed metric, so that log times are corrected by the same value that the
 * user sees.
 */
function offsetOf(assessment: Assessment | null, node: string): number | null {
  const figures = assessment?.nodes.find((one) => one.node === node)?.figures ?? [];
  const offset = figures.find(({ name }) => name === "linux/figure.clockOffset")?.figure;
  // The clock offset was too small to measure.
  if (offset?.state === "none") return 0;
  return offset?.state === "known" && typeof offset.value === "number" ? offset.value : null;
}

function describe(engine: (typeof engines)[number]): EngineDescription {
  const unmonitoredFindings = engine.open(({ health }) =>
    health.filter(({ findsUnmonitored }) => findsUnmonitored).map(({ code }) => code),
  );
  return { engine: engine.id, findings: [...engine.findings], recoveries: [...engine.recoveries], unmonitoredFindings };
}

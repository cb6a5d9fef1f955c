// Builds snapshots of MariaDB clusters from a few facts about each server.
import { mysqlRecoveries } from "../../../../main/engines/mysql/recovery";
import { mysqlSafety } from "../../../../main/engines/mysql/recovery/safety/facts";
import { enforceSafetyRules } from "../../../../main/engines/shared/safety/enforce";
import { deriveRiskLevel } from "../../../../contract/logic/plan-risk";
import { mysqlSettings } from "../../../../main/engines/mysql/settings";
import { buildMysqlSnapshot } from "../../../../main/engines/mysql/snapshot";
import type { UntypedValue } from "../../../support/field-cases";

const evidence = { id: "", takenAt: 100_000 };
export const read = (value: unknown) => ({ kind: "value", value, evidence });
export const refused = { kind: "failed", reason: { code: "ssh/dial-refused", facts: {} }, evidence };
export const files = {
  isFenced: false,
  hasInnodbFiles: true,
  hasSourceFile: false,
  savedLogin: null,
  writableOptionFiles: [],
};
export const semiSync = {
  isEnabled: true,
  prefix: "rpl_semi_sync_master",
  timeoutMs: 10_000,
  requiredReplicaCount: 1,
  waitPoint: "AFTER_SYNC",
  waitsWithoutReplicas: true,
};

export function buildMember(id: number, readings: object, extra: object = {}) {
  const defaults = Object.fromEntries(Object.entries(mysqlSettings).map(([name, field]) => [name, field.default]));
  const settings = {
    ...defaults,
    peerHost: `10.0.0.${id}`,
    control: "systemd:mariadb.service",
    dataDirectory: "/data",
    optionFiles: "/etc/my.cnf",
  };
  const absent =
    "variables channels gtids canaryTally sessions status binaryLog binaryLogFiles groupMembers activity serviceManager dataFiles stoppedDataFiles storedLogs channelOptions tableChannels purgedGtids events privileges ownAccount grants liveness bootOptions ownBootOptions catalog lockedAccounts staleReaders backupLocks readLockTest rowLockWaits metadataLockWaits managers maxscaleOnlyRoutes maxscaleOnlyRoutesAsRoot busyApplierCount";
  return {
    memberConfig: { member: `db${id}`, node: `db${id}`, settings },
    reachability: { state: "reachable" },
    readings: {
      ...Object.fromEntries(absent.split(" ").map((name) => [name, refused])),
      rootAccess: read(true),
      ...readings,
    },
    ...extra,
  };
}

/** A MariaDB server with the history `gtids`. With `source`, it is a replica of that server. */
export function running(id: number, gtids: string, { source, channel, variables, readings }: UntypedValue = {}) {
  const position = gtids.split(",").at(-1);
  const link = {
    ...{
      name: "",
      sourceHost: `10.0.0.${source}`,
      sourcePort: 3306,
      user: "repl",
      usesTls: false,
      tlsOptions: {},
      connectRetrySeconds: 60,
      readPosition: { file: "bin.1", offsetBytes: 400 },
      appliedPosition: { file: "bin.1", offsetBytes: 400 },
      applierState: "",
    },
    ...{
      sourceServerId: String(source),
      sourceUuid: null,
      receiver: "connecting",
      applier: "running",
      receiverError: null,
      applierError: null,
    },
    ...{ positioning: "slave_pos", retrieved: position, delaySeconds: 0, filters: [], secondsBehind: 0, ...channel },
  };
  return buildMember(id, {
    variables: read({
      ...{
        flavor: "mariadb",
        version: "10.11.19",
        serverId: String(id),
        serverUuid: null,
        gtidMode: null,
        group: null,
        galera: null,
      },
      ...{
        isReadOnly: source !== undefined,
        isOffline: false,
        innodbRestriction: null,
        hasBinaryLog: true,
        logsReplicaUpdates: true,
        eventScheduler: "OFF",
        compared: {},
        conflictSettings: [],
      },
      semiSyncSource: { ...semiSync, isEnabled: source === undefined },
      semiSyncReplica: { isEnabled: true, prefix: "rpl_semi_sync_slave" },
      ...variables,
    }),
    channels: read(source === undefined ? [] : [link]),
    gtids: read({ executed: position, history: gtids, purged: null, mariadb: { replicaPosition: position } }),
    liveness: read({ kind: "running", pid: 7 }),
    dataFiles: read(files),
    longestWrite: read(0),
    channelOptions: read([
      { name: link.name, heartbeatSeconds: 2.5, relayPosition: { file: "relay.000002", offsetBytes: 615 }, others: {} },
    ]),
    bootOptions: read({
      options: source === undefined ? {} : { read_only: { value: "ON", file: "/etc/my.cnf" } },
      files: ["/etc/my.cnf"],
      includeDirectories: [],
      unreadableFiles: [],
    }),
    ...readings,
  });
}

export function stopped(id: number, gtids: string, own: object = {}, logs: object = {}) {
  return buildMember(id, {
    liveness: read({ kind: "not-running" }),
    dataFiles: read({ ...files, ...own }),
    storedLogs: read({
      gtids,
      newest: gtids.split(",").at(-1),
      files: [
        { file: "bin.1", sizeBytes: 1_000 },
        { file: "bin.2", sizeBytes: 300 },
      ],
      hasRelayedEvents: false,
      ...logs,
    }),
    bootOptions: read({ options: {}, files: ["/etc/my.cnf"], includeDirectories: [], unreadableFiles: [] }),
  });
}

export const unreachable = (id: number) => buildMember(id, {}, { reachability: { state: "unreachable", since: 0 } });
export const connected = { source: 1, channel: { receiver: "running" } };

export const receivingAt = (offsetBytes: number) =>
  running(2, "0-1-90", { source: 1, channel: { receiver: "running", readPosition: { file: "bin.1", offsetBytes } } });

export function open(members: UntypedValue[], memory?: unknown) {
  const snapshot = buildMysqlSnapshot(members.map((one) => ({ ...one, memory })));
  const find = (action: string) =>
    enforceSafetyRules(
      mysqlSafety,
      mysqlRecoveries.find((one) => one.action === `mysql/${action}`)!,
    );
  const toNames = (messages: readonly { code: string }[] = []) =>
    messages.map(({ code }) => code.replace("mysql/", ""));
  return {
    snapshot,
    find,
    blockers: (action: string) => toNames(find(action).blockers(snapshot)),
    targets: (action: string) =>
      find(action)
        .targets(snapshot)
        .map(({ target, blockers }) => [target, ...toNames(blockers)].join(" ")),
    plan: (action: string, target: string, lookUp?: UntypedValue) => {
      const plan = find(action).plan(snapshot, target, {}, lookUp);
      const sql = plan.steps.map(({ effect }) =>
        effect.kind === "mysql" ? [...(effect.prelude ?? []), effect.statement].join("; ") : "",
      );
      const titles = plan.steps.map(({ title, node }) => `${title.code.replace("mysql/step.", "")} ${node}`);
      return {
        ...plan,
        risk: deriveRiskLevel(find(action).baseEffect, plan.effects),
        titles,
        sql: sql.join("\n"),
        codes: toNames(plan.warnings),
      };
    },
  };
}

// The checks for the findings of any Redis server.
import { readFacts } from "../../../../../contract/i18n/facts";
import type { MessageCode } from "../../../../../contract/i18n/message";
import type { FailureFacts } from "../../../../../contract/model/finding-facts";
import type { Check, CheckResult, Inquiry, ServerFiles } from "../../../api/investigation";
import {
  checkEach,
  createCause,
  hasCause,
  mergeResults,
  selectLeaders,
  selectSubject,
  type ServerSelector,
} from "../../../shared/investigate/causes";
import { checkClientHosts } from "../../../shared/investigate/check-clients";
import type { Link } from "../../../shared/investigate/check-link";
import { checkLogs, type LogSign } from "../../../shared/investigate/check-logs";
import { checkNewLogErrors } from "../../../shared/investigate/check-new-errors";
import type { Address } from "../model/address";
import { getReplicationInfo, getServerInfo, type RedisEngine, type RedisServer } from "../model/server";
import type { RedisServerConfig } from "../settings";
import { checkDeniedCommands } from "../activity/acl-log";
import { checkUnreadReplies } from "../activity/clients";
import { checkLargestKey } from "../activity/largest-key";

export interface RedisTopology<S> {
  readonly engine: RedisEngine;
  readonly listServers: (snapshot: S) => readonly RedisServer[];
  /** Returns the member that listens at an address, as the server `from` sees it. */
  readonly findMemberAt: (snapshot: S, address: Address, from: string) => string | undefined;
}

export function listRedisFiles(engine: RedisEngine, { settings }: RedisServerConfig): ServerFiles {
  const entries = [
    { pattern: /^temp-.*\.(?:rdb|aof)$/, content: `${engine}/content.temporary` },
    { pattern: /^appendonlydir$|\.aof$/, content: `${engine}/content.aof` },
    { pattern: /\.log(?:[.-]\S*)?$/, content: "investigate/content.logs" },
    { pattern: /^(?!.*\.(?:rdb|conf)$)(?<name>.+)$/, content: `${engine}/content.foreign` },
  ] as const;
  return {
    directories: [{ path: settings.dataDirectory, content: "investigate/content.data", entries }],
    configuration: [settings.configFile],
  };
}

/** A full resync is usually no fault, so what was ruled out is not worth listing. */
export function keepOnlyCauses<S>(check: Check<S>): Check<S> {
  return async (inquiry) => ({ causes: (await check(inquiry)).causes ?? [] });
}

export function selectUnlinkedReplicas<S>({ listServers }: RedisTopology<S>): ServerSelector<S> {
  return ({ servers, snapshot }) => {
    const unlinked = listServers(snapshot).filter((server) => {
      const replication = getReplicationInfo(server);
      return replication?.role === "replica" && !replication.isLinkUp;
    });
    return servers.filter(({ member }) => unlinked.some((one) => one.member === member));
  };
}

export function listMasterLink<S>({
  listServers,
  findMemberAt,
}: RedisTopology<S>): (inquiry: Inquiry<S>) => readonly Link[] {
  return (inquiry) => {
    const [subject] = selectSubject(inquiry);
    const replica = listServers(inquiry.snapshot).find(({ member }) => member === subject?.member);
    const replication = replica === undefined ? null : getReplicationInfo(replica);
    if (replica === undefined || replication?.role !== "replica") return [];
    const address = { host: replication.masterHost, port: replication.masterPort };
    return [
      {
        from: replica.member,
        ...address,
        to: findMemberAt(inquiry.snapshot, address, replica.member),
        listenSetting: "bind",
      },
    ];
  };
}

/** No recovery helps while the master turns the replica away. Valkey writes "primary" for "master". */
export function checkReplicaLog<S>(engine: RedisEngine, of: ServerSelector<S> = selectSubject): Check<S> {
  const refusal = (code: MessageCode, pattern: RegExp): LogSign => ({
    code,
    pattern,
    describe: () => ({ recoveries: [] }),
  });
  return checkLogs({
    of,
    signs: [
      refusal(
        `${engine}/cause.needless-password`,
        /Unable to AUTH to \w+: -ERR .{0,60}(?:without any password|no password is set)/,
      ),
      refusal(`${engine}/cause.wrong-password`, /Unable to AUTH to \w+: -(?:WRONGPASS|ERR invalid password)/),
      refusal(`${engine}/cause.no-password`, /(?:reply to PSYNC|aborted replication).{0,40}NOAUTH/),
      refusal(`${engine}/cause.replica-not-allowed`, /(?:reply to PSYNC|aborted replication).{0,40}NOPERM/),
      refusal(`${engine}/cause.protected-mode`, /Error reply to PING from \w+: '-DENIED/),
      refusal(`${engine}/cause.master-full`, /Error reply to PING from \w+: '-ERR max number of clients/),
      refusal(`${engine}/cause.rdb-version`, /Can't handle RDB format version/),
      refusal(
        `${engine}/cause.replica-tls`,
        /Error condition on socket for SYNC: .{0,200}(?:SSL routines|certificate)/,
      ),
    ],
    failure:
      /Opening the temp file needed for|writing to the DB dump file|Failed trying to (?:rename|load)|Error condition on socket|aborted replication|Error reply to PING|Timeout (?:connecting|receiving)/,
    endedBy: /sync: Finished with success|accepted a Partial Resynchronization/,
  });
}

/** A failure to write the snapshot is over once one has been saved. */
export function checkFullSync(engine: RedisEngine): Check<unknown> {
  const checkSnapshot = checkLogs({
    of: selectLeaders,
    failure: /Failed opening the (?:temp )?RDB file|Write error (?:while )?saving DB/,
    endedBy: /Background saving terminated with success/,
  });
  const checkTransfer = checkLogs({
    of: selectLeaders,
    signs: [createReplicaLimitSign(engine), createForkSign(engine)],
    failure: /Error accepting a client connection/,
  });
  return async (inquiry) => {
    const transfer = await checkTransfer(inquiry);
    if (hasCause(transfer)) return transfer;
    const snapshot = await checkSnapshot(inquiry);
    return hasCause(snapshot) ? snapshot : transfer;
  };
}

export function checkPersistenceLog(engine: RedisEngine): Check<unknown> {
  return checkLogs({
    signs: [
      createForkSign(engine),
      { code: `${engine}/cause.save-killed`, pattern: /(?:saving|AOF rewrite) terminated by signal 9/ },
    ],
    failure:
      /Failed opening|Write error|Error (?:writing|moving)|Short write|Can't (?:open|persist|rewrite)|Opening the temp file/,
    endedBy: /Background saving terminated with success|AOF write error looks solved/,
  });
}

function createReplicaLimitSign(engine: RedisEngine): LogSign {
  return {
    code: `${engine}/cause.output-limit`,
    pattern: /flags=S .{0,600}(?:closed ASAP|closed) for overcoming of output buffer limits/,
  };
}

/** `Client id=38 addr=10.0.0.7:55534 laddr=10.0.0.1:6379 fd=18 name= age=12 idle=11 flags=P db=0 … scheduled to be closed ASAP for …` */
export function checkLoggedErrors(engine: RedisEngine): Check<unknown> {
  const pattern = / addr=(?<address>\S{1,60}):\d+ .{0,900} for overcoming of output buffer limits/;
  return checkNewLogErrors([createReplicaLimitSign(engine), { code: `${engine}/cause.slow-reader`, pattern }]);
}

function createForkSign(engine: RedisEngine): LogSign {
  return {
    code: `${engine}/cause.fork`,
    pattern: /fork: Cannot allocate memory/,
    describe: (_facts, { node }) => ({ commands: [{ node, text: "sysctl vm.overcommit_memory=1" }] }),
  };
}

export function checkMemory<S>({ engine, listServers }: RedisTopology<S>): Check<S> {
  return async (inquiry) => {
    const [subject] = selectSubject(inquiry);
    const server = listServers(inquiry.snapshot).find(({ member }) => member === subject?.member);
    if (server === undefined) return {};
    const scripts = blameMemoryUse(engine, server, "scriptBytes");
    if (hasCause(scripts)) return scripts;
    const replies = await checkUnreadReplies(engine, inquiry, server);
    if (hasCause(replies)) return replies;
    const found = mergeResults([replies, await checkLargestKey(engine, inquiry, server)]);
    return hasCause(found) ? found : mergeResults([found, blameMemoryUse(engine, server, "datasetBytes")]);
  };
}

/** Small keys take about as much again for their hash tables, so a third of the memory is enough. */
const minShareOfMemory = 1 / 3;

function blameMemoryUse(engine: RedisEngine, server: RedisServer, use: "scriptBytes" | "datasetBytes"): CheckResult {
  const { usedBytes = Infinity, [use]: bytes = null } = getServerInfo(server)?.memory ?? {};
  if (bytes === null || bytes < usedBytes * minShareOfMemory) return {};
  const facts = { member: server.member, bytes, usedBytes };
  if (use === "datasetBytes") return { causes: [createCause(`${engine}/cause.many-keys`, facts)] };
  const commands = [{ node: server.node, place: "client" as const, text: "SCRIPT FLUSH" }];
  return { causes: [createCause(`${engine}/cause.cached-scripts`, facts, { commands })] };
}

/** Each of these errors has only one cause. */
const causesByError = new Map<unknown, "script-unknown" | "wrong-type" | "no-group" | "cross-slot">([
  ["NOSCRIPT", "script-unknown"],
  ["WRONGTYPE", "wrong-type"],
  ["NOGROUP", "no-group"],
  ["CROSSSLOT", "cross-slot"],
]);

export function checkRefusedCommands<S>({ engine, listServers }: RedisTopology<S>): Check<S> {
  return async (inquiry) => {
    const [subject] = selectSubject(inquiry);
    const server = listServers(inquiry.snapshot).find(({ member }) => member === subject?.member);
    if (server === undefined) return {};
    const cause = causesByError.get(readFacts<FailureFacts>(inquiry.finding.facts).error);
    if (cause === undefined) return checkDeniedCommands(engine, inquiry, server);
    return { causes: [createCause(`${engine}/cause.${cause}`, { member: server.member })] };
  };
}

export function checkClients<S>({ listServers }: RedisTopology<S>): Check<S> {
  return (inquiry) =>
    checkEach(selectSubject(inquiry), (server) => {
      const port = listServers(inquiry.snapshot).find(({ member }) => member === server.member)?.memberConfig.settings
        .port;
      return checkClientHosts(inquiry, server, port ?? 0);
    });
}

// What a NameNode's beans say about the calls of its clients.
import { type JsonFieldReader, parseJsonObject } from "../../../remote/probe/parse/json";
import { readOptionalField } from "../../../remote/probe/parse/optional";
import type { JmxBeans } from "../../shared/hadoop/beans";
import { type TimedCount, sumOver } from "../../shared/load/increases";

export interface ClientCalls {
  /** The successful calls, by method. */
  readonly methods: ReadonlyMap<string, TimedCount>;
  /** A call that fails is counted under its exception instead of its method. */
  readonly exceptions: ReadonlyMap<string, TimedCount>;
  /** Null if `dfs.namenode.top.enabled` is off. */
  readonly topUsers: readonly UserRate[] | null;
  /** The connections that failed authentication, or that the service ACLs or proxy-user rules refused. */
  readonly refusedLoginCount: number | null;
}

interface UserRate {
  readonly user: string;
  readonly operation: string;
  readonly perMs: number;
}

/** The calls of DataNodes, other NameNodes, failover controllers and the balancer. Evenkeel's are among them. */
const internalMethods = new Set([
  ...["RegisterDatanode", "SendHeartbeat", "SendLifeline", "BlockReport", "CacheReport", "BlockReceivedAndDeleted"],
  ...["ErrorReport", "VersionRequest", "CommitBlockSynchronization", "RollEditLog", "GetEditLogManifest"],
  ...[
    "GetTransactionId",
    "GetMostRecentCheckpointTxId",
    "GetBlocks",
    "GetBlockKeys",
    "IsUpgradeFinalized",
    "IsRollingUpgrade",
  ],
  ...["MonitorHealth", "GetServiceStatus", "TransitionToActive", "TransitionToStandby", "TransitionToObserver"],
]);
/** These tell the client to ask the other NameNode, or to ask again. */
const redirects = new Set([
  "StandbyException",
  "ObserverRetryOnActiveException",
  "RetriableException",
  "NotReplicatedYetException",
]);

export function readClientCalls({ bean, beansLike }: JmxBeans): ClientCalls {
  const calls = new Map<string, TimedCount>();
  for (const [name, one] of beansLike("RpcDetailedActivityForPort").flatMap(listCalls)) {
    const other = calls.get(name) ?? { count: 0, meanMs: 0 };
    // Of several ports, the one that the clients use gives the mean.
    calls.set(name, { count: one.count + other.count, meanMs: one.count > other.count ? one.meanMs : other.meanMs });
  }
  const isException = (name: string): boolean => /(?:Exception|Error|InvalidToken)$/.test(name);
  return {
    methods: new Map([...calls].filter(([name]) => !isException(name))),
    exceptions: new Map([...calls].filter(([name]) => isException(name))),
    topUsers: readOptionalField(() => parseTopUsers(bean("FSNamesystemState")?.textOrNull("TopUserOpCounts") ?? null)),
    refusedLoginCount: readOptionalField(() => sumOver(beansLike("RpcActivityForPort"), countRefusedLogins)),
  };
}

function countRefusedLogins(port: JsonFieldReader): number {
  return port.count("RpcAuthenticationFailures") + port.count("RpcAuthorizationFailures");
}

/**
 * The overall time (3.4 and newer) includes the waits in the queue and for the lock.
 * `"MkdirsNumOps" : 46, "MkdirsAvgTime" : 4.1, "OverallMkdirsNumOps" : 46, "OverallMkdirsAvgTime" : 5.3`
 */
function listCalls(port: JsonFieldReader): readonly (readonly [string, TimedCount])[] {
  return port
    .names()
    .filter((field) => port.untyped(field) !== 0)
    .flatMap((field) => /^(?!Overall|Deferred)([A-Z]\w+)NumOps$/.exec(field)?.[1] ?? [])
    .filter((name) => !internalMethods.has(name) && !redirects.has(name))
    .flatMap((name) => {
      const timeField = port.has(`Overall${name}AvgTime`) ? `Overall${name}AvgTime` : `${name}AvgTime`;
      const call = readOptionalField(() => ({ count: port.count(`${name}NumOps`), meanMs: port.number(timeField) }));
      return call === null ? [] : [[name, call] as const];
    });
}

/** `{"windows":[{"ops":[{"opType":"mkdirs","topUsers":[{"user":"etl","count":6}]}],"windowLenMs":60000}, …]}` */
function parseTopUsers(text: string | null): readonly UserRate[] | null {
  if (text === null) return null;
  const [shortest] = parseJsonObject("the top users", text)
    .objects("windows")
    .toSorted((one, other) => one.count("windowLenMs") - other.count("windowLenMs"));
  if (shortest === undefined) return null;
  return shortest
    .objects("ops")
    .filter((one) => one.text("opType") !== "*")
    .flatMap((one) =>
      one.objects("topUsers").map((top) => ({
        user: top.text("user"),
        operation: one.text("opType"),
        perMs: top.count("count") / shortest.count("windowLenMs"),
      })),
    );
}

export const limitExceptions = {
  names: "NSQuotaExceededException",
  space: "DSQuotaExceededException",
  items: "MaxDirectoryItemsExceededException",
} as const;

export function countException({ exceptions }: ClientCalls, name: string): number {
  return exceptions.get(name)?.count ?? 0;
}

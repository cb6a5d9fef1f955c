import { createSeriesProbe } from "../../../remote/probe/parse/series";
import type { Probe, Probes, Reading, Readings } from "../../../remote/probe/probe";
import { loadScript } from "../../../remote/ssh/script";
import { visitTableScript } from "../../../remote/ssh/visit-table";
import { createServiceManagerProbe, type ServiceManagerState } from "../../shared/control/service-manager";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { createActivityProbe, type ProcessActivityStats } from "../../shared/process/process-activity";
import {
  buildForEachProcessScript,
  buildLivenessScript,
  parseLiveness,
  type ProcessRunningState,
} from "../../shared/process/process-liveness";
import {
  combineElectionResponses,
  listElectionRequests,
  type ElectionReading,
} from "../../shared/quorum/read-election";
import {
  buildRegistryCall,
  parseCompactions,
  parseOldGeneration,
  parseRegistry,
  parseRequestOutcome,
  parseSockets,
  type Compaction,
  type OldGeneration,
  type RequestOutcome,
  type Sockets,
} from "./parsers";
import { buildProcessMatcher, buildThriftCall, buildWebLogin, getDaemonKind, type HiveMemberConfig } from "../settings";

/** The probes of a member. One that its kind or its settings do not allow is absent. */
export interface HiveProbes extends Probes {
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
  readonly serviceManager: Probe<ServiceManagerState>;
  readonly sockets: Probe<Sockets>;
  readonly request?: Probe<RequestOutcome>;
  readonly compactions?: Probe<readonly Compaction[]>;
  readonly heap?: Probe<OldGeneration>;
  readonly registry?: Probe<ElectionReading<readonly string[]>>;
}

export type HiveReadings = Partial<Readings<HiveProbes>>;

export function getValue<T>(reading: Reading<T> | undefined): T | null {
  return reading?.kind === "value" ? reading.value : null;
}

const socketsScript = `${visitTableScript}\n${loadScript(new URL("./count-sockets.sh", import.meta.url))}`;
/** The server logs every request, and a session creates directories in HDFS. A recovery's polls ask each time. */
const sparingly = { everyMs: 30_000, isChangedByRecoveries: true } as const;

export function createHiveProbes(memberConfig: HiveMemberConfig): HiveProbes {
  const matcher = buildProcessMatcher(memberConfig);
  const { control, port } = memberConfig.settings;
  const hexPort = port.toString(16).toUpperCase().padStart(4, "0");
  return {
    liveness: { ask: { kind: "read", script: buildLivenessScript(matcher) }, parse: parseLiveness },
    activity: createActivityProbe(matcher, port),
    serviceManager: createServiceManagerProbe(control),
    sockets: {
      ...sparingly,
      ask: { kind: "read", script: `port=${hexPort}\n${buildForEachProcessScript(matcher, socketsScript)}` },
      parse: parseSockets,
      // It then runs after the request, whose connection it would count.
      isNeeded: () => true,
    },
    ...(getDaemonKind(memberConfig) === "metastore"
      ? createMetastoreProbes(memberConfig)
      : createServerProbes(memberConfig)),
  };
}

const isServing = ({ request }: HiveReadings): boolean => getValue(request)?.error === null;

function createMetastoreProbes(memberConfig: HiveMemberConfig): Partial<HiveProbes> {
  const request = buildThriftCall(memberConfig, "get_databases, get_metastore_db_uuid");
  if (request === null) return {};
  return {
    request: { ...sparingly, ask: request, parse: parseRequestOutcome },
    compactions: {
      ask: { ...request, request: "show_compact" },
      parse: parseCompactions,
      everyMs: 5 * 60_000,
      maxBytes: 16 << 20,
      deadlineMs: 15_000,
      cachesFailure: true,
      asked: "in-cycles",
      isNeeded: isServing,
    },
  };
}

function createServerProbes(memberConfig: HiveMemberConfig): Partial<HiveProbes> {
  const { httpPort, zooKeepers, namespace } = memberConfig.settings;
  const request = buildThriftCall(memberConfig, "OpenSession, GetSchemas, GetInfo, CloseSession");
  const pools = {
    kind: "http",
    login: buildWebLogin(memberConfig),
    method: "GET",
    path: "/jmx?qry=java.lang:type=MemoryPool,*",
  } as const;
  const buildCall = (server: string) => buildRegistryCall(server, namespace);
  const [firstZooKeeper] = splitCommaList(zooKeepers);
  return {
    // The first session of a new process loads many classes.
    ...(request !== null && {
      request: { ...sparingly, ask: request, parse: parseRequestOutcome, deadlineMs: 10_000 },
    }),
    ...(httpPort > 0 && { heap: { ask: pools, parse: parseOldGeneration, everyMs: 30_000, asked: "in-cycles" } }),
    ...(firstZooKeeper !== undefined && {
      registry: {
        ...sparingly,
        ...createSeriesProbe(buildCall(firstZooKeeper), {
          listRequests: (responses, { earlier }) => listElectionRequests(zooKeepers, buildCall, responses, earlier),
          combine: (responses) => combineElectionResponses("hive", responses, parseRegistry),
        }),
      },
    }),
  };
}

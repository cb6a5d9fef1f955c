import { getNamedMember } from "../../../../contract/i18n/facts";
import { createMessage } from "../../../../contract/i18n/message";
import type { ClientQuery } from "../../../../contract/model/client-check";
import { ValueUnavailableError, ParseError, type Probe, type Probes, type Readings } from "../../../remote/probe/probe";
import type { ClientEndpoint, ClientQueryRequest } from "../../api/clients";
import type { EngineDefinition } from "../../api/engine";
import { appendFindings, prefixFindings } from "../../api/findings";
import type { MemberProbeResults, SettingFields, MemberConfig } from "../../api/member";
import type { RecoveryAction } from "../../api/recovery";
import { listHostAddressesScript, parseAddresses } from "../network/host-addresses";
import { checkClientsReachLeader, clientAddressFindings } from "./client-address";
import { describeClientPath } from "./client-path";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { addClientRoutingSteps, checkIsOnlyLeader, listHostsToPowerOff, type LeaderChangeMethod } from "./promotion";
import {
  findSoleLeaderForRouting,
  prefixMessageCodeWithEngine,
  type SnapshotWithClientRouting,
  type ClientRoutingEngineId,
  type MemberClientRoutingStatus,
  type ServerInstanceIdAndRole,
} from "./routing";
import { clientAddressSettings, findClientTarget, type RoutingSettings } from "./settings";

/** An engine that uses `withClientRouting` merges these into its own messages. */
export const clientRoutingMessages = { en, "zh-CN": zhCN };

/** The engine-specific functions and settings needed to check the client address and run promotion commands. */
export interface ClientRoutingEngineAdapter<F extends SettingFields, P extends Probes> {
  readonly engine: ClientRoutingEngineId;
  /** The settings that the engine offers in addition to the client address. */
  readonly settings: SettingFields;
  /** Maps the ID of each recovery that changes the leader to the kind of leader change. */
  readonly leaderChanges: Readonly<Record<string, LeaderChangeMethod>>;
  /** The process names of the proxies that only this engine uses. */
  readonly routerNames?: readonly string[];
  /** Returns the address of the member's data server, or null if the member has none. */
  locateServer(memberConfig: MemberConfig<F>): { readonly host: string; readonly port: number } | null;
  /** The server's setting that chooses the addresses on which it listens. */
  readonly listenSetting: string;
  isTestLogged?(settings: MemberConfig<F>["settings"]): boolean;
  /** For the SQL engines. */
  buildQueryCall?(
    settings: MemberConfig<F>["settings"] & RoutingSettings,
    target: { readonly host: string; readonly port: number },
    query: ClientQuery,
  ): ClientQueryRequest["call"];
  identifyServer(readings: Readings<P>): MemberClientRoutingStatus["server"];
  /**
   * Creates the probe that connects to the client address (a virtual IP, proxy or DNS name). The probe must open a new
   * connection each time, because an existing connection stays with the old server after the address moves.
   */
  createProbe(
    settings: MemberConfig<F>["settings"] & RoutingSettings,
    target: { readonly host: string; readonly port: number },
  ): Probe<ServerInstanceIdAndRole>;
}

/**
 * The timeout for connecting to the client address. It is short, because an unreachable address delays every poll
 * between recovery steps.
 */
const connectDeadlineMs = 3_000;

const routerNames = ["keepalived", "haproxy", "pgbouncer", "pgcat", "odyssey", "vip-manager", "ucarp"];

const buildRoutersScript = (
  names: readonly string[],
): string => `for p in /proc/[0-9]*; do name=; read -r name <"$p/comm"
 case $name in ${names.join("|")}) echo "router $name" ;; esac
done 2>/dev/null
[ -r /proc/1/comm ] && echo seen || echo hidden`;

function parseRouters(text: string): readonly string[] {
  const names = [...new Set([...text.matchAll(/^router (\S+)$/gm)].flatMap(([, name]) => name ?? []))];
  const last = text.trim().split("\n").at(-1);
  if (last !== "seen" && last !== "hidden") throw new ParseError("the programs that route clients", text);
  if (last === "hidden" && names.length === 0) throw new ValueUnavailableError(createMessage("probe/processes-hidden"));
  return names;
}

interface RoutingProbes {
  readonly routers: Probe<readonly string[]>;
  readonly clientAddress?: Probe<ServerInstanceIdAndRole>;
  readonly clientAddressHolder?: Probe<readonly string[]>;
}

/**
 * Extends an engine so that it checks the client address in every poll and runs the operator's commands during
 * promotions.
 */
export function withClientRouting<F extends SettingFields, P extends Probes, S extends object>(
  adapter: ClientRoutingEngineAdapter<F, P>,
  engine: EngineDefinition<F, P, S>,
  /** For an engine in which one server's readings cannot show whether it leads. It overrides `identifyServer`. */
  isLeader?: (snapshot: S, member: string) => boolean,
): EngineDefinition<F, P, SnapshotWithClientRouting<S>> {
  const id = adapter.engine;
  const extend = (recovery: RecoveryAction<S>): RecoveryAction<SnapshotWithClientRouting<S>> => {
    const kind = adapter.leaderChanges[recovery.action];
    if (kind === undefined) return recovery;
    return {
      ...recovery,
      ...(kind === "attested-promotion" && {
        listHostsToPowerOff: (snapshot: SnapshotWithClientRouting<S>) => listHostsToPowerOff(snapshot.clientRouting),
      }),
      plan: (snapshot, target, options, lookUp) =>
        addClientRoutingSteps(
          id,
          snapshot.clientRouting,
          { kind, target },
          recovery.plan(snapshot, target, options, lookUp),
        ),
    };
  };
  return {
    ...engine,
    settings: { ...engine.settings, ...clientAddressSettings, ...adapter.settings },
    reading: {
      ...engine.reading,
      probes: (memberConfig) => ({ ...engine.reading.probes(memberConfig), ...createProbes(adapter, memberConfig) }),
      snapshot: (members) => {
        const snapshot = engine.reading.snapshot(members);
        const clientRouting = members
          .flatMap((member) => describeMember(adapter, member) ?? [])
          .map((one) =>
            isLeader === undefined || one.server === null
              ? one
              : { ...one, server: { ...one.server, isLeader: isLeader(snapshot, one.member) } },
          );
        return { ...snapshot, clientRouting };
      },
    },
    health: {
      ...engine.health,
      findings: appendFindings<SnapshotWithClientRouting<S>>(
        engine.health.findings,
        prefixFindings(id, clientAddressFindings),
      ),
    },
    recovery: {
      ...engine.recovery,
      actions: engine.recovery.actions.map(extend),
      evaluateCondition: (snapshot, condition, lookUp) => {
        if (condition.code === prefixMessageCodeWithEngine(id, "holds.clients-reach-leader"))
          return checkClientsReachLeader(id, snapshot.clientRouting);
        if (condition.code === prefixMessageCodeWithEngine(id, "holds.leads-alone"))
          return checkIsOnlyLeader(id, snapshot.clientRouting, getNamedMember(condition.facts) ?? "");
        return engine.recovery.evaluateCondition(snapshot, condition, lookUp);
      },
    },
    clients: {
      ...engine.clients,
      listEndpoints: (snapshot) => [
        ...listServerEndpoints(adapter, snapshot.clientRouting),
        ...(engine.clients?.listEndpoints?.(snapshot) ?? []),
      ],
      locateServer: (memberConfig) => adapter.locateServer(memberConfig),
      describePath: ({ clientRouting }) =>
        describeClientPath(id, clientRouting, Object.values(adapter.leaderChanges).includes("election")),
      ...(adapter.buildQueryCall && {
        buildQuery: ({ clientRouting }: SnapshotWithClientRouting<S>, query: ClientQuery) =>
          buildClientQuery(adapter, clientRouting, query),
      }),
    },
  };
}

/** The cast is safe because `withClientRouting` adds these fields to every member's settings. */
function readSettings<F extends SettingFields>(
  memberConfig: MemberConfig<F>,
): MemberConfig<F>["settings"] & RoutingSettings {
  return memberConfig.settings as MemberConfig<F>["settings"] & RoutingSettings;
}

/** The cast is safe because the settings are those of the member, which `readSettings` has widened. */
function getOwnSettings<F extends SettingFields>({
  settings,
}: MemberClientRoutingStatus): MemberConfig<F>["settings"] & RoutingSettings {
  return settings as MemberConfig<F>["settings"] & RoutingSettings;
}

function listServerEndpoints<F extends SettingFields, P extends Probes>(
  adapter: ClientRoutingEngineAdapter<F, P>,
  members: readonly MemberClientRoutingStatus[],
): readonly ClientEndpoint[] {
  const leader = findSoleLeaderForRouting(members);
  return members
    .filter(({ server }) => server !== null)
    .map((one) => ({
      member: one.member,
      node: one.node,
      host: one.serverHost,
      port: one.serverPort,
      setting: adapter.listenSetting,
      isForMembers: false,
      isSole: one === leader,
      isTestLogged: adapter.isTestLogged?.(getOwnSettings<F>(one)) === true,
      ...(one.server?.isTestHarmful && { isTestHarmful: true }),
    }));
}

function buildClientQuery<F extends SettingFields, P extends Probes>(
  adapter: ClientRoutingEngineAdapter<F, P>,
  members: readonly MemberClientRoutingStatus[],
  query: ClientQuery,
): ClientQueryRequest | null {
  const leader = members.find(({ server }) => server?.isLeader === true);
  if (leader === undefined || adapter.buildQueryCall === undefined) return null;
  const routed = [leader, ...members].find(({ clientAddress }) => clientAddress !== null) ?? leader;
  const own = { host: leader.serverHost, port: leader.serverPort };
  const target = findClientTarget(routed.settings, routed.serverPort) ?? own;
  return { node: leader.node, call: adapter.buildQueryCall(getOwnSettings<F>(routed), target, query) };
}

function findTarget<F extends SettingFields, P extends Probes>(
  adapter: ClientRoutingEngineAdapter<F, P>,
  memberConfig: MemberConfig<F>,
): { readonly host: string; readonly port: number } | null {
  const server = adapter.locateServer(memberConfig);
  const target = server && findClientTarget(memberConfig.settings, server.port);
  return target && { host: target.host, port: target.port };
}

function createProbes<F extends SettingFields, P extends Probes>(
  adapter: ClientRoutingEngineAdapter<F, P>,
  memberConfig: MemberConfig<F>,
): Partial<RoutingProbes> {
  if (adapter.locateServer(memberConfig) === null) return {};
  const target = findTarget(adapter, memberConfig);
  return {
    routers: {
      ask: { kind: "read", script: buildRoutersScript([...routerNames, ...(adapter.routerNames ?? [])]) },
      parse: parseRouters,
      asked: "for-recoveries",
    },
    ...(target !== null && {
      clientAddress: { ...adapter.createProbe(readSettings(memberConfig), target), deadlineMs: connectDeadlineMs },
      clientAddressHolder: { ask: { kind: "read", script: listHostAddressesScript }, parse: parseAddresses },
    }),
  };
}

function describeMember<F extends SettingFields, P extends Probes>(
  adapter: ClientRoutingEngineAdapter<F, P>,
  { memberConfig, reachability, readings }: MemberProbeResults<F, P>,
): MemberClientRoutingStatus | null {
  const server = adapter.locateServer(memberConfig);
  if (server === null) return null;
  const target = findTarget(adapter, memberConfig);
  // The cast is safe because `createProbes` added the routing probes to the engine's own probes.
  const own = readings as unknown as Readings<Required<RoutingProbes>>;
  return {
    member: memberConfig.member,
    node: memberConfig.node,
    isReachable: reachability.state === "reachable",
    settings: readSettings(memberConfig),
    serverHost: server.host,
    serverPort: server.port,
    server: adapter.identifyServer(readings),
    clientAddress: target === null ? null : { text: formatAddress(target), answer: own.clientAddress },
    hostAddresses: target === null ? null : own.clientAddressHolder,
    routers: own.routers,
  };
}

function formatAddress({ host, port }: { readonly host: string; readonly port: number }): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

import type { GreetingProtocol, Probe, Probes, Readings } from "../../../remote/probe/probe";
import {
  cannotConnect,
  formatHostAndPort,
  parseConnectionOutcomes,
  type ConnectionOutcome,
} from "../../../remote/probe/parse/connection-outcomes";
import type { ClientEndpoint } from "../../api/clients";
import type { EngineDefinition } from "../../api/engine";
import { appendFindings, prefixFindings, type SharedFindings } from "../../api/findings";
import type { MemberConfig, MemberProbeResults, SettingFields } from "../../api/member";
import type { DetectedProblem } from "../../api/rules";
import { findContainer } from "../control/container";
import { listHostAddressesScript, parseAddresses } from "../network/host-addresses";
import { isLocalOnlyAddress } from "../network/loopback";
import type { ServerEngineId } from "../messages";
import { parseServiceControl } from "../control/service-control";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";

/** An engine that uses `withAddressCheck` merges these into its own messages. */
export const addressCheckMessages = { en, "zh-CN": zhCN };

/** A PostgreSQL server without Patroni advertises no address. */
export type AdvertisingEngineId = Exclude<ServerEngineId, "postgresql">;

/** An address at which a member tells clients or peers to reach it. */
export interface OwnAddress {
  readonly host: string;
  readonly port: number;
  /** The name of the server's setting that determines the address. */
  readonly setting: string;
  /** Set if other hosts should try the port too, because no reading would show that it is closed to them. */
  readonly test?: Pick<ClientEndpoint, "setting" | "isForMembers" | "leadsData" | "isTestLogged">;
}

export interface AddressCheckAdapter<F extends SettingFields, P extends Probes> {
  readonly engine: AdvertisingEngineId;
  readonly protocol?: GreetingProtocol;
  /** Creates the probes that only `listOwnAddresses` needs. */
  createProbes?(memberConfig: MemberConfig<F>): Probes;
  /** Must list nothing unless the member has just responded, because no address of a stopped member works. */
  listOwnAddresses(readings: Readings<P>, memberConfig: MemberConfig<F>): readonly OwnAddress[];
}

interface AddressProbes {
  readonly hostAddresses: Probe<readonly string[]>;
  readonly advertisedAddresses: Probe<ReadonlyMap<string, ConnectionOutcome>>;
}

export type SnapshotWithAddressCheck<S> = S & {
  readonly unreachableAddresses: readonly DetectedProblem[];
  readonly testedPorts: readonly ClientEndpoint[];
};

const checkEveryMs = 300_000;

const addressCheckFindings = {
  // The level is only `watch`, because some NAT gateways do not route a host back to itself.
  AdvertisedAddressUnreachable: {
    level: "watch",
    consequences: ["some-clients-refused unchecked"],
    checks: "states-its-cause",
    find: ({ unreachableAddresses }) => unreachableAddresses,
  },
} satisfies Required<SharedFindings<keyof typeof en, SnapshotWithAddressCheck<object>>>;

/**
 * Extends an engine so that it reports advertised addresses that lead nowhere.
 *
 * An address that is not one of the host's may be a name, or belong to NAT or a load balancer, so it is tested by
 * connecting to it. The member's own host connects, so that a stopped member or a network partition is not mistaken for
 * a wrong address.
 */
export function withAddressCheck<F extends SettingFields, P extends Probes, S extends object>(
  adapter: AddressCheckAdapter<NoInfer<F>, NoInfer<P>>,
  engine: EngineDefinition<F, P, S>,
): EngineDefinition<F, P, SnapshotWithAddressCheck<S>> {
  return {
    ...engine,
    reading: {
      ...engine.reading,
      probes: (memberConfig) => ({
        ...engine.reading.probes(memberConfig),
        ...adapter.createProbes?.(memberConfig),
        ...createAddressProbes(adapter, memberConfig),
      }),
      snapshot: (members) => ({
        ...engine.reading.snapshot(members),
        unreachableAddresses: members.flatMap((member) => detectUnreachableAddresses(adapter, member)),
        testedPorts: members.flatMap((member) => listTestedPorts(adapter, member)),
      }),
    },
    health: {
      ...engine.health,
      findings: appendFindings<SnapshotWithAddressCheck<S>>(
        engine.health.findings,
        prefixFindings(adapter.engine, addressCheckFindings),
      ),
    },
    clients: {
      ...engine.clients,
      listEndpoints: (snapshot) => [...snapshot.testedPorts, ...(engine.clients?.listEndpoints?.(snapshot) ?? [])],
    },
  };
}

function listTestedPorts<F extends SettingFields, P extends Probes>(
  adapter: AddressCheckAdapter<F, P>,
  { memberConfig, readings }: MemberProbeResults<F, P>,
): readonly ClientEndpoint[] {
  const { member, node } = memberConfig;
  return adapter
    .listOwnAddresses(readings, memberConfig)
    .flatMap(({ host, port, test }) =>
      test ? [{ member, node, host: host.replace(/^\[|\]$/g, ""), port, ...test }] : [],
    )
    .filter(({ host, port }) => /^[\w.:-]+$/.test(host) && port > 0 && port < 65_536 && !isLocalOnlyAddress(host))
    .slice(0, 1);
}

function createAddressProbes<F extends SettingFields, P extends Probes>(
  adapter: AddressCheckAdapter<F, P>,
  memberConfig: MemberConfig<F>,
): AddressProbes {
  const listTargets = (others: Readings<Probes>): readonly OwnAddress[] =>
    listAddressesToTest(adapter, memberConfig, others as Readings<P>);
  return {
    hostAddresses: {
      ask: { kind: "read", script: listHostAddressesScript },
      parse: parseAddresses,
      everyMs: 60_000,
      asked: "in-cycles",
    },
    advertisedAddresses: {
      ask: { kind: "connect", targets: [] },
      buildQuery: (others) => ({
        kind: "connect",
        targets: listTargets(others),
        ...(adapter.protocol && { protocol: adapter.protocol }),
      }),
      isNeeded: (others) => listTargets(others).length > 0,
      parse: parseConnectionOutcomes,
      everyMs: checkEveryMs,
      asked: "in-cycles",
    },
  };
}

/** Restores the types of the readings that `withAddressCheck` adds to the engine's own. */
function getAddressReadings(readings: object): Partial<Readings<Pick<AddressProbes, keyof AddressProbes>>> {
  return readings;
}

function listAddressesToTest<F extends SettingFields, P extends Probes>(
  adapter: AddressCheckAdapter<F, P>,
  memberConfig: MemberConfig<F>,
  readings: Readings<P>,
): readonly OwnAddress[] {
  const { hostAddresses } = getAddressReadings(readings);
  if (hostAddresses?.kind !== "value") return [];
  const isInContainer = findContainer(parseServiceControl(String(memberConfig.settings["control"] ?? ""))) !== null;
  const addresses = adapter
    .listOwnAddresses(readings, memberConfig)
    .map((address) => ({ ...address, host: address.host.replace(/^\[|\]$/g, "") }))
    // The engines have rules of their own for loopback addresses.
    .filter(({ host, port }) => /^[\w.:-]+$/.test(host) && port > 0 && port < 65_536 && !isLocalOnlyAddress(host))
    .filter(({ host }) => !hostAddresses.value.includes(host))
    // The names of a container network do not resolve on the host.
    .filter(({ host }) => !isInContainer || /^[\d.]+$|:/.test(host));
  return [...new Map(addresses.map((address) => [formatHostAndPort(address), address])).values()];
}

function detectUnreachableAddresses<F extends SettingFields, P extends Probes>(
  adapter: AddressCheckAdapter<F, P>,
  { memberConfig, readings }: MemberProbeResults<F, P>,
): readonly DetectedProblem[] {
  const { hostAddresses, advertisedAddresses: tested } = getAddressReadings(readings);
  if (tested?.kind !== "value" || hostAddresses === undefined) return [];
  const { member, node } = memberConfig;
  // The test may be minutes old, so only the addresses that are still advertised count.
  return listAddressesToTest(adapter, memberConfig, readings).flatMap((one): readonly DetectedProblem[] => {
    const address = formatHostAndPort(one);
    const outcome = tested.value.get(address);
    if (!cannotConnect(outcome)) return [];
    return [
      {
        subject: { kind: "object", object: address, member },
        facts: { member, node, address, setting: one.setting, outcome: `${adapter.engine}/connection.${outcome}` },
        evidence: [tested.evidence.id, hostAddresses.evidence.id],
      },
    ];
  });
}

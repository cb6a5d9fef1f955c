import { createMessage } from "../../../../../contract/i18n/message";
import { formatHostAndPort } from "../../../../remote/probe/parse/connection-outcomes";
import { tryParseUrl } from "../../../../remote/probe/parse/url";
import type { HttpCall, HttpLogin } from "../../../../remote/probe/probe";
import { canarySlotCount, type CanaryRoute, type EngineCanary } from "../../../api/clients";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { blockedWithoutLeader, chooseClientHost, chooseTls, planWithLookups } from "../../../shared/canary/answers";
import { createCanaryStep, describeCanaryWrites } from "../../../shared/canary/steps";
import { isLocalOnlyAddress } from "../../../shared/network/loopback";
import { parseGatewayBody } from "../../reading/probes";
import { getEtcdLogin } from "../../settings";
import { findEtcdLeader, type EtcdMember, type EtcdSnapshot } from "../../snapshot";
import { buildGrant, buildLeaseRead, buildRevocation, createLeaseServer, type SlotMemory } from "./leases";

export const etcdCanary: EngineCanary<EtcdSnapshot> = {
  isCountedAsRequest: true,
  planInstallation,
  planRemoval,
  createRouter: () => {
    const slots = new Map<number, SlotMemory>();
    const getMemory = (slot: number): SlotMemory => {
      const memory = slots.get(slot) ?? { tokens: new Map(), acknowledged: null };
      slots.set(slot, memory);
      return memory;
    };
    let listed: EtcdSnapshot["listed"] = null;
    return (snapshot) => {
      listed = snapshot.listed ?? listed;
      return buildRoute({ ...snapshot, listed }, getMemory);
    };
  },
};

/** Every voter passes writes on to the leader. */
function buildRoute({ members, listed }: EtcdSnapshot, getMemory: (slot: number) => SlotMemory): CanaryRoute {
  const rank = ({ memberState: { kind } }: EtcdMember): number => (kind === "leader" ? 0 : kind === "follower" ? 1 : 2);
  const writers = members
    .filter(({ memberState: { kind } }) => kind !== "learner" && kind !== "elsewhere")
    .toSorted((one, other) => rank(one) - rank(other))
    .map((server) => {
      const { member, node, memberConfig } = server;
      const target = { kind: "tcp", ...findClientAddress(server, listed) } as const;
      return createLeaseServer(
        { member, node, address: formatHostAndPort(target) },
        (send) => ({ ...getEtcdLogin(memberConfig), target, tls: chooseTls(server, members, send) }),
        getMemory,
      );
    });
  return { kind: "open", lanes: [{ id: "", hasOneLeader: false, writers, replicas: [] }] };
}

function findClientAddress({ memberConfig: { settings } }: EtcdMember, listed: EtcdSnapshot["listed"]) {
  const advertised = (listed?.find(({ name }) => name === settings.name)?.clientUrls ?? [])
    .flatMap((text) => tryParseUrl(text) ?? [])
    .find(
      ({ protocol, hostname }) => protocol === (settings.tls ? "https:" : "http:") && !isLocalOnlyAddress(hostname),
    );
  const hosts = [advertised?.hostname, settings.host, tryParseUrl(settings.peerUrl)?.hostname];
  const host = chooseClientHost(hosts, settings.host).replace(/^\[|\]$/g, "");
  return { host, port: Number(advertised?.port ?? "") || settings.port };
}

type BuildCall = (login: HttpLogin, slot: number, counter: number) => HttpCall;

function listCalls({ memberConfig }: EtcdMember, build: BuildCall): readonly [HttpCall, ...HttpCall[]] {
  const buildAt = (at: number): HttpCall => build(getEtcdLogin(memberConfig), at >> 1, at % 2);
  return [buildAt(0), ...Array.from({ length: 2 * canarySlotCount - 1 }, (_, at) => buildAt(at + 1))];
}

function planInstallation(snapshot: EtcdSnapshot): PartialRecoveryPlan {
  const leader = findEtcdLeader(snapshot);
  if (leader === null) return blockedWithoutLeader;
  const title = createMessage("etcd/canary.step.create", { count: 2 * canarySlotCount });
  return {
    steps: [createCanaryStep(title, leader.node, { kind: "calls", calls: listCalls(leader, buildGrant) })],
    warnings: [describeCanaryWrites(createMessage("etcd/canary.writes"))],
  };
}

function planRemoval(snapshot: EtcdSnapshot, lookUp: PlanLookup): PartialRecoveryPlan {
  const leader = findEtcdLeader(snapshot);
  if (leader === null) return blockedWithoutLeader;
  const parse = (text: string): boolean => parseGatewayBody("the canary's lease", text).has("grantedTTL");
  const readings = listCalls(leader, buildLeaseRead).map((ask) => lookUp(leader.node, { ask, parse }));
  const title = createMessage("etcd/canary.step.drop");
  // Another installation's write that is under way grants its lease again, so a second round follows.
  const round = listCalls(leader, buildRevocation);
  const calls = [...round, ...round] as const;
  return planWithLookups(readings, (exist) => ({
    steps: exist.includes(true) ? [createCanaryStep(title, leader.node, { kind: "calls", calls })] : [],
  }));
}

import type { EvidenceId } from "../../../contract/model/metric";
import type { Reachability } from "../../../contract/model/health";
import type { Cluster, Member } from "../../../contract/model/inventory";
import { createMessage } from "../../../contract/i18n/message";
import { applyCustomStopStartCommands, type Engine } from "../../engines/api/engine";
import type { MemberProbeResults, SettingFields, MemberConfig } from "../../engines/api/member";
import { buildCertificateProbes } from "../../remote/probe/certificates";
import {
  buildProbeResultId,
  type Probe,
  type Probes,
  type Reading,
  type Readings,
  type ServiceCertificate,
  type ProbeResultWithRawResponse,
} from "../../remote/probe/probe";
import type { ProbePurpose, ProbeRunner } from "../../remote/probe/run-probes";
import type { SshConnectionPool, SshConnectionState } from "../../remote/ssh/access";
import { SshError } from "../../remote/ssh/ssh-error";
import { followProcessDirectory } from "./process-directory";

/** The result of one poll: the parsed readings and every raw response. */
export interface ClusterPollResults<F extends SettingFields, P extends Probes> {
  readonly members: readonly MemberProbeResults<F, P>[];
  readonly taken: ReadonlyMap<EvidenceId, ProbeResultWithRawResponse>;
}

type PolledMember = Member & { readonly readsShapes?: true };

const membersWithShapes = new WeakMap<Cluster, readonly PolledMember[]>();

/** Passes the cluster's switch on to its members. The list is kept, because probes are built once per member object. */
export function listPolledMembers(cluster: Cluster): readonly PolledMember[] {
  if (cluster.readsShapes !== true) return cluster.members;
  const members =
    membersWithShapes.get(cluster) ?? cluster.members.map((one): PolledMember => ({ ...one, readsShapes: true }));
  membersWithShapes.set(cluster, members);
  return members;
}

/**
 * Probes all members of a cluster concurrently. Each member has its own deadline, so a slow one does not make the
 * others time out.
 */
export async function pollClusterMembers<F extends SettingFields, P extends Probes>(
  deps: {
    readonly access: SshConnectionPool;
    readonly take: ProbeRunner;
    /** If set, a cached reading that would expire before the next poll is read now. */
    readonly nextPollInMs?: number;
  },
  engine: Pick<Engine<F, P, unknown>, "settings" | "reading">,
  members: readonly Member[],
  /**
   * The previous poll's results. They are used to compute changes, and are reused for probes that need not run in every
   * poll. A poll made for a recovery always runs its probes again.
   */
  previous: ClusterPollResults<F, P> | null,
  purpose: ProbePurpose = "cycle",
  /** When a recovery last polled the cluster. */
  recoveryPolledAt = -Infinity,
): Promise<ClusterPollResults<F, P>> {
  const taken = new Map<EvidenceId, ProbeResultWithRawResponse>();
  const { nextPollInMs = 0 } = deps;
  const cached =
    purpose === "recovery"
      ? new Map<EvidenceId, ProbeResultWithRawResponse>()
      : (previous?.taken ?? new Map<EvidenceId, ProbeResultWithRawResponse>());
  const pending = members.map(async (saved): Promise<MemberProbeResults<F, P>> => {
    const access = deps.access.node(saved.node);
    const followed = followProcessDirectory(
      saved,
      (probes) => deps.take(access, saved.member, probes, cached, purpose),
      taken,
    );
    const member = followed === null ? saved : await followed;
    const { memberConfig, probes, tlsProbes, allProbes, periodicProbes } = prepareMember(engine, member);
    const outdated = periodicProbes.flatMap(([name, probe]) => {
      const { everyMs = 0 } = probe;
      const isChanged =
        probe.isChangedByRecoveries === true &&
        (cached.get(buildProbeResultId(member.node, member.member, name))?.reading.evidence.takenAt ?? 0) <=
          recoveryPolledAt;
      if (isChanged) return [[name, { ...probe, everyMs: 0 }] as const];
      return nextPollInMs > 0 && everyMs > nextPollInMs
        ? [[name, { ...probe, everyMs: everyMs - nextPollInMs }] as const]
        : [];
    });
    const asked = outdated.length === 0 ? allProbes : { ...allProbes, ...Object.fromEntries(outdated) };
    // Find the member in the previous poll by both host (`node`) and name, because the Linux engine, which monitors the
    // hosts themselves, uses the same member name on every host.
    const before = previous?.members.find(
      ({ memberConfig: { node, member: name } }) => node === member.node && name === member.member,
    );
    const first = await deps.take(access, member.member, asked, cached, purpose);
    // A host that is back may have rebooted, so nothing that was read before its absence is kept.
    const isBack = before?.reachability.state === "unreachable" && access.state().state === "ready";
    const isStale = isBack && Object.values(first).some((one) => one === cached.get(one.reading.evidence.id));
    const results = isStale ? await deps.take(access, member.member, asked, new Map(), purpose) : first;
    const ownReadings: Record<string, Reading<unknown>> = {};
    for (const [name, result] of Object.entries(results)) {
      taken.set(result.reading.evidence.id, result);
      if (!(name in tlsProbes)) ownReadings[name] = result.reading;
    }
    // The cast is safe because the keys come from `engine.probes`, but `Object.entries` loses their types.
    const readings = ownReadings as Readings<P>;
    // The cast is safe because these keys belong to the certificate probes, whose parsers produced the readings.
    const certificates = Object.keys(tlsProbes).flatMap(
      (name) => results[name]?.reading ?? [],
    ) as Reading<ServiceCertificate>[];
    return {
      memberConfig,
      reachability: toReachability(access.node, access.state()),
      readings,
      ...(before && { previous: selectPreviousReadings(probes, readings, before) }),
      ...(certificates.length > 0 && { certificates }),
    };
  });
  return { members: await Promise.all(pending), taken };
}

interface PreparedMember<F extends SettingFields, P extends Probes> {
  readonly engine: object;
  readonly memberConfig: MemberConfig<F>;
  readonly probes: P;
  readonly tlsProbes: Probes;
  readonly allProbes: Probes;
  /** The engine's probes that have an interval, with their names. */
  readonly periodicProbes: readonly (readonly [string, Probe<unknown>])[];
}

const preparedMembers = new WeakMap<Member, unknown>();

/** Builds a member's probes once, because their scripts depend only on its settings and are costly to build and compare. */
function prepareMember<F extends SettingFields, P extends Probes>(
  engine: Pick<Engine<F, P, unknown>, "settings" | "reading">,
  member: Member,
): PreparedMember<F, P> {
  const known = preparedMembers.get(member) as PreparedMember<F, P> | undefined;
  if (known?.engine === engine) return known;
  const memberConfig = buildMemberConfig(engine, member);
  const probes = engine.reading.probes(memberConfig);
  const tlsProbes = buildCertificateProbes(probes);
  const periodicProbes = Object.entries(probes).filter(([, { everyMs = 0 }]) => everyMs > 0);
  const prepared = { engine, memberConfig, probes, tlsProbes, allProbes: { ...probes, ...tlsProbes }, periodicProbes };
  preparedMembers.set(member, prepared);
  return prepared;
}

/**
 * Selects, for each probe, the earlier result that rates and changes are computed from. This is normally the result of
 * the previous poll. An older one is used if that poll got no value, or if the current result is the same cached
 * result. For a probe with `isOngoing`, it is the result with which the ongoing state began.
 */
function selectPreviousReadings<P extends Probes>(
  probes: P,
  readings: Readings<P>,
  before: { readonly readings: Readings<P>; readonly previous?: Readings<P> },
): Readings<P> {
  const names: readonly (keyof P)[] = Object.keys(readings);
  const earlier = names.map((name) => {
    const last = before.readings[name];
    const isOngoing = probes[name]?.isOngoing?.(before.readings);
    if (isOngoing !== undefined) return [name, isOngoing ? (before.previous?.[name] ?? last) : readings[name]] as const;
    const isUnusable = last === readings[name] || last.kind !== "value";
    return [name, isUnusable ? (before.previous?.[name] ?? last) : last] as const;
  });
  return Object.fromEntries(earlier) as Readings<P>;
}

/** Returns a member's settings, with the engine's defaults for those that are not set. */
export function buildMemberConfig<F extends SettingFields>(
  engine: Engine<F, Probes, unknown> | { settings: F },
  member: PolledMember,
): MemberConfig<F> {
  const settings = Object.fromEntries(
    Object.entries(engine.settings).map(([name, field]) => [name, member.settings[name] ?? field.default]),
  );
  const { control } = settings;
  if (typeof control === "string") settings["control"] = applyCustomStopStartCommands(control, member.settings);
  return {
    member: member.member,
    node: member.node,
    settings: settings as MemberConfig<F>["settings"],
    ...(member.readsShapes && { readsShapes: true }),
  };
}

function toReachability(node: string, state: SshConnectionState): Reachability {
  switch (state.state) {
    case "ready":
      return { state: "reachable", roundTripMs: state.roundTripMs, certifiedUntil: state.certifiedUntil };
    case "broken":
      return {
        state: "unreachable",
        reason:
          state.error instanceof SshError
            ? state.error.sentence
            : createMessage("ssh/link-lost", { node, problem: state.error.message }),
        since: state.since,
        ...(state.fellSilent && { fellSilent: true }),
      };
    case "idle":
    case "connecting":
      return { state: "connecting" };
  }
}

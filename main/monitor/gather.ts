import type { EvidenceId } from "../../contract/model/figure";
import type { Reachability } from "../../contract/model/health";
import type { Member } from "../../contract/model/inventory";
import { sentence } from "../../contract/i18n/message";
import {
  applyOperatorCommands,
  type Engine,
  type MemberReadings,
  type SettingFields,
  type Site,
} from "../engine/engine";
import { certificateProbes } from "../probe/certificates";
import type { Probes, Reading, Readings, SeenCertificate, Taken } from "../probe/probe";
import type { Purpose, TakeReadings } from "../probe/run-probes";
import type { Access, LinkState } from "../ssh/access";
import { SshError } from "../ssh/ssh-error";

/** The result of one poll: the parsed readings and every raw response. */
export interface Gathered<F extends SettingFields, P extends Probes> {
  readonly members: readonly MemberReadings<F, P>[];
  readonly taken: ReadonlyMap<EvidenceId, Taken>;
}

/**
 * Probes all members of a cluster concurrently. Each member has its own deadline, so a slow one does not make the
 * others time out.
 */
export async function gather<F extends SettingFields, P extends Probes>(
  parts: { readonly access: Access; readonly take: TakeReadings },
  engine: Pick<Engine<F, P, unknown>, "settings" | "probes">,
  members: readonly Member[],
  /** The previous poll, for comparison. Polls for a recovery reuse none of its cached readings. */
  previous: Gathered<F, P> | null,
  purpose: Purpose = "cycle",
): Promise<Gathered<F, P>> {
  const taken = new Map<EvidenceId, Taken>();
  const kept =
    purpose === "recovery" ? new Map<EvidenceId, Taken>() : (previous?.taken ?? new Map<EvidenceId, Taken>());
  const asked = members.map(async (member): Promise<MemberReadings<F, P>> => {
    const site = siteOf(engine, member);
    const access = parts.access.node(member.node);
    const probes = engine.probes(site);
    const shown = certificateProbes(probes);
    const answers = await parts.take(access, member.member, { ...probes, ...shown }, kept, purpose);
    for (const answer of Object.values(answers)) taken.set(answer.reading.evidence.id, answer);
    // The host engine gives all its members the same name, so the node is part of a member's identity.
    const before = previous?.members.find(
      ({ site: { node, member: name } }) => node === member.node && name === member.member,
    );
    // The keys come from `engine.probes` itself; TypeScript cannot follow that through Object.entries.
    const readings = Object.fromEntries(
      Object.entries(answers).flatMap(([name, answer]) => (name in shown ? [] : [[name, answer.reading]])),
    ) as Readings<P>;
    // The cast is safe because these keys belong to the certificate probes, whose parsers produced the readings.
    const certificates = Object.keys(shown).flatMap(
      (name) => answers[name]?.reading ?? [],
    ) as Reading<SeenCertificate>[];
    return {
      site,
      reachability: reachabilityOf(access.node, access.state()),
      readings,
      ...(before && { previous: readBefore(readings, before) }),
      ...(certificates.length > 0 && { certificates }),
    };
  });
  return { members: await Promise.all(asked), taken };
}

/**
 * Selects the reading to compare each new one with. Cached readings are skipped because they would show no change, and
 * failed ones because they would hide changes.
 */
function readBefore<P extends Probes>(
  readings: Readings<P>,
  before: { readonly readings: Readings<P>; readonly previous?: Readings<P> },
): Readings<P> {
  const names: readonly (keyof P)[] = Object.keys(readings);
  const earlier = names.map((name) => {
    const last = before.readings[name];
    const isNone = last === readings[name] || last.kind !== "value";
    return [name, isNone ? (before.previous?.[name] ?? last) : last] as const;
  });
  return Object.fromEntries(earlier) as Readings<P>;
}

/** Returns a member's settings, with the engine's defaults for those that are not set. */
export function siteOf<F extends SettingFields>(
  engine: Engine<F, Probes, unknown> | { settings: F },
  member: Member,
): Site<F> {
  const settings = Object.fromEntries(
    Object.entries(engine.settings).map(([name, field]) => [name, member.settings[name] ?? field.default]),
  );
  const { control } = settings;
  if (typeof control === "string") settings["control"] = applyOperatorCommands(control, member.settings);
  return { member: member.member, node: member.node, settings: settings as Site<F>["settings"] };
}

function reachabilityOf(node: string, state: LinkState): Reachability {
  switch (state.state) {
    case "ready":
      return { state: "reachable", roundTripMs: state.roundTripMs, certifiedUntil: state.certifiedUntil };
    case "broken":
      return {
        state: "unreachable",
        reason:
          state.error instanceof SshError
            ? state.error.sentence
            : sentence("ssh/link-lost", { node, problem: state.error.message }),
        since: state.since,
      };
    case "idle":
    case "connecting":
      return { state: "connecting" };
  }
}

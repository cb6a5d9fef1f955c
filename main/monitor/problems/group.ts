// Gives each root its problem: what belongs to it, what clients get, what holds it back, and whether it is due.
import { identifyFinding, isCrash, isSameFinding, isSymptom, mayBeOutage } from "../../../contract/logic/findings";
import { getMostSevereLevel } from "../../../contract/logic/level";
import { judgeService } from "../../../contract/logic/service";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Finding, FindingIdentity, Service } from "../../../contract/model/health";
import type { Problem } from "../../../contract/model/problem";
import { listUnreadHostFindings } from "./lost-hosts";
import { findMember, listServers, type Scene } from "./scene";
import { findHold } from "./work/holds";

interface Judged {
  readonly findings: readonly Finding[];
  readonly setAside: readonly Finding[];
  readonly events: readonly Finding[];
}

export function groupIntoProblems({ findings, setAside, events }: Judged, scene: Scene): Problem[] {
  if (findings.length + setAside.length + events.length === 0) return [];
  const roots = findings.filter((one) => !isSymptom(one));
  const symptomsByRoot = groupSymptoms(findings);
  const lostHosts = listUnreadHostFindings(roots, scene);

  return [...roots, ...setAside, ...events].map((root) => {
    const symptoms = symptomsByRoot.get(root) ?? [];
    const all = [root, ...symptoms];
    const headline = all.find(({ level }) => level === "critical") ?? root;
    const absentMembers = listAbsentMembers(all, scene);
    const heldBy = findHold(root, headline, findings, scene);
    return {
      root: identify(root),
      symptoms: symptoms.map(identify),
      headline: identify(headline),
      // The cast is safe because no finding has the level `ok`.
      level: getMostSevereLevel(all) as Problem["level"],
      startedAt: findStart(headline, scene),
      service: judgeOwnService(all, absentMembers, scene),
      absentMembers,
      ...(heldBy && { heldBy }),
      ...(lostHosts.includes(root) && { standsForHost: true as const }),
    };
  });
}

/** A server that crashes at each start has a new finding every time, although it never serves in between. */
function findStart(headline: Finding, { memory }: Scene): number {
  const absence = isCrash(headline.exit) ? memory.absences.get(findMember(headline) ?? "") : undefined;
  const isDown = headline.kind === "stopped" && absence !== undefined;
  return isDown ? Math.min(absence.sinceMs, headline.firstSeenAt) : headline.firstSeenAt;
}

function identify({ code, subject }: Finding): FindingIdentity {
  return { code, subject };
}

function groupSymptoms(findings: readonly Finding[]): ReadonlyMap<Finding, readonly Finding[]> {
  const byIdentity = new Map(findings.toReversed().map((one) => [identifyFinding(one), one]));
  const findRoot = (finding: Finding): Finding => {
    const cause = finding.causedBy == null ? undefined : byIdentity.get(identifyFinding(finding.causedBy));
    return cause === undefined || isSameFinding(cause, finding) ? finding : findRoot(cause);
  };
  const groups = new Map<Finding, Finding[]>();
  for (const symptom of findings.filter(isSymptom)) {
    const root = findRoot(symptom);
    groups.set(root, [...(groups.get(root) ?? []), symptom]);
  }
  return groups;
}

/**
 * Every absent server bears on an outage of the whole cluster, also one that is away for maintenance. The exception is an old
 * leader that awaits its fence, because it must not come back.
 */
function listAbsentMembers(findings: readonly Finding[], scene: Scene): string[] {
  const absent = [...scene.memory.absences.keys()];
  if (findings.some((one) => mayBeOutage(one) && one.subject.kind === "cluster"))
    return absent.filter((member) => !scene.unfenced.some((one) => one.member === member));
  const current = findings.filter((one) => one.level !== "watch" && !hasFindingTrait(one, "past-event"));
  const own = new Set(current.flatMap((one) => listServers(one, scene)));
  return absent.filter((member) => own.has(member));
}

function judgeOwnService(
  findings: readonly Finding[],
  absentMembers: readonly string[],
  { assessment }: Scene,
): Service {
  const members = assessment.members.map((one) =>
    one.isAwaited === true && !absentMembers.includes(one.member) ? { ...one, isAwaited: false } : one,
  );
  return judgeService({ findings: [...findings], setAside: [], members, takenAt: assessment.takenAt });
}

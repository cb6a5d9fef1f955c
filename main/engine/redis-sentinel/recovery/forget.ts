import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { keepDown } from "../../shared/keep-down";
import { isGone, isUndetermined, namesOf } from "../../shared/redis-server/server";
import { loginOf } from "../../shared/redis-server/settings";
import { nothingToDo } from "../../shared/member-process";
import { ghostsOf, memberAt } from "../health/sentinels";
import { dataAt, soleMaster, watchingSentinels, type DataServer, type SentinelSnapshot } from "../snapshot";
import { disagreement, holds, notCalm } from "./judges";

/** The target of the action, which applies to all stale entries and not to one member. */
const allGhosts = "all that are dead";
/**
 * The delay between resets. For a few seconds after a reset, a sentinel knows no peers and cannot take part in a
 * failover.
 */
const apartMs = 30_000;
const rediscoveryMs = 90_000;

/**
 * Resets the sentinels one at a time to remove dead replicas and dead sentinels, which still count toward the majority.
 * A forgotten former master that returned would remain a second master, so dead servers are fenced first. A hung server
 * blocks the action, because it may resume.
 */
export const forgetGhosts: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/forget-dead",
  risk: "R2",
  answers: ["redis-sentinel/GhostCounted"],
  verifyWithinMs: 60_000,
  objections: (snapshot) => {
    const staleEntries = ghostsOf(snapshot);
    if (staleEntries.length === 0) return [sentence("redis-sentinel/nobody-dead")];
    const master = soleMaster(snapshot);
    if (master === null) return [sentence("redis-sentinel/no-sole-master")];
    const unproven = snapshot.members.filter(
      (one) => isUndetermined(one) || (isGone(one) && one.member === master.member),
    );
    return [
      unproven.length === 0 ? null : sentence("redis-sentinel/not-all-seen", { members: namesOf(unproven) }),
      servingGhost(snapshot),
      ...deadData(snapshot)
        .filter(({ standing }) => standing.kind === "hung")
        .map(({ member }) => sentence("redis-sentinel/not-proven-stopped", { member })),
      // The time since a sentinel was reset can be determined only from its replica entries, so at least one replica is
      // required.
      copiesOf(snapshot, master) === 0 && watchingSentinels(snapshot).length > 1
        ? sentence("redis-sentinel/nobody-copies", { master: master.member })
        : null,
      disagreement(snapshot, master.member),
      notCalm(snapshot),
    ].filter((reason) => reason !== null);
  },
  targets: (snapshot) => (ghostsOf(snapshot).length === 0 ? [] : [{ target: allGhosts, objections: [] }]),
  plan: (snapshot) => {
    const master = soleMaster(snapshot);
    const watching = watchingSentinels(snapshot);
    if (master === null) return nothingToDo;
    const replicas = copiesOf(snapshot, master);
    const counts = watching.map(({ member }) => holds.countsOnly({ member, sentinels: watching.length, replicas }));
    const dead = ghostsOf(snapshot).filter(({ kind }) => kind === "replica");
    const ofData =
      dead.length === 0
        ? []
        : [
            sentence("redis-sentinel/warning.forgotten-data", {
              names: dead.map(({ address }) => memberAt(snapshot, address)).join(", "),
              master: master.member,
            }),
          ];
    const down = deadData(snapshot).map((one) => keepDown("redis-sentinel", one));
    const keptDown = down.flatMap(({ goal }) => goal);
    const names = ghostsOf(snapshot).map(({ address }) => memberAt(snapshot, address));
    const resets = watching.map((one, at): Step => ({
      title: sentence("redis-sentinel/step.reset", { member: one.member, name: one.site.settings.masterName }),
      node: one.node,
      effect: {
        kind: "redis",
        login: loginOf(one.site),
        command: ["SENTINEL", "RESET", one.site.settings.masterName],
      },
      changes: true,
      deadlineMs: rediscoveryMs,
      preconditions: [
        holds.soleMaster(master.member),
        holds.agree(master.member),
        holds.calm(),
        ...keptDown,
        ...watching.map(({ member }) => holds.watches(member)),
      ],
      postconditions: [
        holds.countsOnly({ member: one.member, sentinels: watching.length, replicas }),
        ...(at === watching.length - 1 ? [] : [holds.watchedFor({ member: one.member, neededMs: apartMs })]),
      ],
      undo: { kind: "needless", reason: sentence("redis-sentinel/no-undo.reset") },
    }));
    return {
      steps: [...down.flatMap(({ steps }) => steps), ...resets],
      warnings: [
        sentence("redis-sentinel/warning.reset", { names: names.join(", ") }),
        ...ofData,
        ...down.flatMap(({ warnings }) => warnings),
      ],
      assumptions: [holds.soleMaster(master.member)],
      goal: [...counts, holds.agree(master.member), ...keptDown],
      watchMs: Math.max(0, ...down.map(({ watchMs }) => watchMs)),
      ...(down.some(({ risk }) => risk === "R3") && { risk: "R3" }),
    };
  },
};

/** Lists the data servers that the sentinels flag as down and that their hosts confirm are down. */
function deadData(snapshot: SentinelSnapshot): readonly DataServer[] {
  const addresses = ghostsOf(snapshot).map(({ address }) => address);
  return snapshot.data.filter((one) => isGone(one) && addresses.some((address) => dataAt(snapshot, address) === one));
}

function copiesOf({ data }: SentinelSnapshot, master: DataServer): number {
  return data.filter((one) => one !== master && one.standing.kind === "serving").length;
}

/**
 * Fails if a member that a sentinel flags as down is actually serving, which indicates a network problem between the
 * two.
 */
function servingGhost(snapshot: SentinelSnapshot): Sentence | null {
  const names = new Set(ghostsOf(snapshot).map(({ address }) => memberAt(snapshot, address)));
  const serving = snapshot.members.filter(({ member, standing }) => standing.kind === "serving" && names.has(member));
  return serving.length === 0 ? null : sentence("redis-sentinel/dead-serves", { members: namesOf(serving) });
}

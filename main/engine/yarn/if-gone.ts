import type { IfGone } from "../../../contract/model/tolerance";
import { sentence } from "../../../contract/i18n/message";
import { unknownAmong } from "../shared/member-process";
import { successionIfGone } from "../shared/succession";
import { activeOf, heirsIn, listedIn, nodeManagerOf, type YarnSnapshot } from "./snapshot";

export function yarnIfGone(snapshot: YarnSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  const active = activeOf(snapshot);
  if (active === null) return [];
  const ofResourceManagers = successionIfGone("yarn", {
    leader: active.member,
    copies: snapshot.resourceManagers.filter(({ standing }) => standing.kind === "standby").map(({ member }) => member),
    heirs: heirsIn(snapshot)
      .map(({ member }) => member)
      .filter((member) => !ended.has(member)),
    mayMiss: unknownAmong(snapshot.resourceManagers).length > 0,
  });
  return [...ofResourceManagers, ...ofNodeManagers(snapshot, ended)];
}

/** Containers from failed NodeManagers are restarted on the remaining ones, as far as their free memory allows. */
function ofNodeManagers(snapshot: YarnSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  const running = (listedIn(snapshot) ?? [])
    .filter(({ state }) => state === "RUNNING")
    .map((one) => ({ ...one, member: nodeManagerOf(snapshot, one)?.member ?? null }));
  const staying = running.filter(({ member }) => member === null || !ended.has(member));
  const sum = (all: typeof running, name: "availableMb" | "usedMb"): number =>
    all.reduce((total, one) => total + one[name], 0);
  const [stayingRoomMb, endedMb] = [sum(staying, "availableMb"), sum(running, "usedMb") - sum(staying, "usedMb")];
  return running.flatMap(({ member, containers, availableMb, usedMb }): readonly IfGone[] => {
    if (member === null) return [];
    const isFurther = !ended.has(member);
    if (staying.length === (isFurther ? 1 : 0))
      return [{ member, level: "critical", outcome: sentence("yarn/gone.nothing-runs") }];
    if (containers === 0) return [{ member, level: "ok", outcome: sentence("yarn/gone.idle") }];
    const [roomMb, neededMb] = isFurther ? [stayingRoomMb - availableMb, endedMb + usedMb] : [stayingRoomMb, endedMb];
    return [
      roomMb >= neededMb
        ? { member, level: "ok", outcome: sentence("yarn/gone.started-again", { containers }) }
        : { member, level: "watch", outcome: sentence("yarn/gone.no-room", { containers }) },
    ];
  });
}

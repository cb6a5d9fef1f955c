import type { Balance } from "../../../contract/model/balance";
import { shareOut } from "../shared/shares";
import { activityFigure, lagFigure } from "./members";
import type { PatroniSnapshot } from "./snapshot";

/**
 * Every member holds all the data, so only the client load can be distributed. An uneven distribution is not a fault.
 */
export function patroniBalance(snapshot: PatroniSnapshot): readonly Balance[] {
  const { members } = snapshot;
  const followers = members.filter(({ standing }) => standing.kind !== "leader");
  return [
    shareOut("patroni/balance.connections", "count", members, (member) =>
      activityFigure(member, ({ connectionCount }) => connectionCount),
    ),
    shareOut("patroni/balance.lag", "bytes", followers, (member) => lagFigure(member, snapshot)),
  ];
}

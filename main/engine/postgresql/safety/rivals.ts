import type { RivalLeaders } from "../../shared/safety/split-brain";
import { compareTimelines } from "../history/timelines";
import {
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
  findUpstreamServer,
  listStandbys,
} from "../snapshot";

/** Describes two servers that both claim to lead. Only a later timeline shows that one has replaced the other. */
export function describeRivals(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
  survivor: PostgresServerSnapshot,
): RivalLeaders {
  const describeClaim = (server: PostgresServerSnapshot): RivalLeaders["target"] => ({
    wasLastLeader: server.ledTimeline !== null,
    followers: listStandbys(snapshot)
      .filter(
        ({ memberState: { state } }) =>
          state.receiver?.status === "streaming" && findUpstreamServer(state, snapshot.servers) === server,
      )
      .map(({ member }) => member),
  });
  return {
    target: describeClaim(target),
    survivor: describeClaim(survivor),
    history: compareTimelines(target, survivor) < 0 ? "older-term" : "not-older-term",
  };
}

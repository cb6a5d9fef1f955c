import { createMessage } from "../../../../../contract/i18n/message";
import { mapProbeResultValue, type EnginePreflightConfig } from "../../../shared/plans/preflight";
import type { ServerState } from "../reading/probes";
import {
  findSolePrimary,
  listStandbys,
  findUpstreamServer,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";

const rejoinActions = [
  "postgresql/rejoin-as-standby",
  "postgresql/rewind-to-primary",
  "postgresql/rebuild-from-primary",
];

export const postgresqlPreflight: EnginePreflightConfig<PostgresClusterSnapshot> = {
  routine: ["postgresql/switchover", "postgresql/restart-server", "postgresql/rolling-restart"],
  outages: (simulator) => {
    const { now } = simulator;
    const primary = findSolePrimary(now);
    const kill = ({ member, state, slots }: PostgresServerSnapshot) =>
      simulator.kill([member], {
        slotName: state.kind === "value" ? state.value.primarySlotName : null,
        // A plan reads from the disk which slots are logical, and a simulated one cannot.
        storedSlots:
          slots.kind === "value" ? slots.value.filter(({ kind }) => kind !== "logical").map(({ name }) => name) : [],
      });
    const standbysDown = listStandbys(now).map((standby) => ({
      scenario: createMessage("discover/scenario.member-down"),
      snapshot: kill(standby),
      recoveries: [{ action: "postgresql/start-standby", targets: [standby.member] }],
    }));
    if (primary === null) return standbysDown;
    const { member } = primary;
    const killed = disconnectStandbys(kill(primary), now, primary);
    const [successor, ...others] = listStandbys(now).filter(
      ({ memberState }) => findUpstreamServer(memberState.state, now.servers) === primary,
    );
    const outages = [
      ...standbysDown,
      {
        scenario: createMessage("discover/scenario.leader-down", { member }),
        snapshot: killed,
        recoveries: [{ action: "postgresql/start-primary" }, { action: "postgresql/failover" }],
      },
      {
        scenario: createMessage("discover/scenario.host-down", { member }),
        snapshot: disconnectStandbys(simulator.disconnect([member]), now, primary),
        recoveries: [{ action: "postgresql/failover-on-attestation" }],
      },
    ];
    if (successor === undefined) return outages;
    const afterFailover = {
      scenario: createMessage("discover/scenario.after-failover", { member, successor: successor.member }),
      snapshot: simulatePromotion(killed, successor.member, primary.memberState.state),
      recoveries: [
        ...rejoinActions.map((action) => ({ action, targets: [member] })),
        ...others.map((other) => ({ action: "postgresql/point-at-primary", targets: [other.member] })),
      ],
    };
    return [...outages, afterFailover];
  },
};

/**
 * Simulates the standbys losing their connection to the primary. Standbys that were streaming are assumed to have
 * received all WAL, so that each can be promoted.
 */
function disconnectStandbys<S extends PostgresClusterSnapshot>(
  snapshot: S,
  now: S,
  primary: PostgresServerSnapshot,
): S {
  const positions = now.servers.flatMap(({ state }) =>
    state.kind === "value"
      ? [state.value.writeBytes ?? 0, state.value.receiveBytes ?? 0, state.value.replayBytes ?? 0]
      : [],
  );
  const servers = snapshot.servers.map((server): PostgresServerSnapshot => {
    if (server.memberState.kind !== "standby") return { ...server, receivers: [] };
    const before = server.memberState.state;
    const isDirect = findUpstreamServer(before, now.servers) === primary;
    return replaceServerState(server, "standby", {
      ...before,
      ...(before.receiver?.status === "streaming" && { receiveBytes: Math.max(...positions) }),
      ...(isDirect && { receiver: null, timeline: null }),
    });
  });
  return { ...snapshot, servers };
}

function simulatePromotion<S extends PostgresClusterSnapshot>(snapshot: S, member: string, oldPrimary: ServerState): S {
  const servers = snapshot.servers.map((server): PostgresServerSnapshot => {
    if (server.member !== member || server.memberState.kind !== "standby") return server;
    const { state } = server.memberState;
    return replaceServerState(server, "primary", {
      ...state,
      isInRecovery: false,
      timeline: (oldPrimary.timeline ?? 0) + 1,
      writeBytes: state.receiveBytes,
      receiveBytes: null,
      replayBytes: null,
    });
  });
  return { ...snapshot, servers };
}

function replaceServerState(
  server: PostgresServerSnapshot,
  kind: "primary" | "standby",
  state: ServerState,
): PostgresServerSnapshot {
  return { ...server, memberState: { kind, state }, state: mapProbeResultValue(server.state, () => state) };
}

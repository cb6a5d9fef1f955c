import { createMessage, type Message, type MessageCode } from "../../../../../contract/i18n/message";
import type { RecoveryAction } from "../../../api/recovery";
import type { PostgresServerSnapshot, PostgresClusterSnapshot } from "../snapshot";

/**
 * Wraps a recovery action so that it is refused if Patroni may be managing any server, because Patroni would undo the
 * change or promote a second primary. Unreachable hosts are left to the wrapped action, which may for example ask the
 * operator to confirm that they are powered off.
 */
export function blockIfPatroniManaged(
  recovery: RecoveryAction<PostgresClusterSnapshot>,
): RecoveryAction<PostgresClusterSnapshot> {
  return {
    ...recovery,
    blockers: (snapshot) => {
      const patroni = listPatroniBlockers(snapshot);
      return patroni.length > 0 ? patroni : recovery.blockers(snapshot);
    },
  };
}

export function listPatroniBlockers({ servers }: PostgresClusterSnapshot): readonly Message[] {
  const reachable = servers.filter(({ reachability }) => reachability.state === "reachable");
  return [
    ...buildMemberBlockers(
      "postgresql/kept-by-patroni",
      servers.filter((server) => isManagedByPatroni(server) === true),
    ),
    ...buildMemberBlockers(
      "postgresql/may-be-kept-by-patroni",
      reachable.filter((server) => isManagedByPatroni(server) === null),
    ),
  ];
}

function isManagedByPatroni({ liveness }: PostgresServerSnapshot): boolean | null {
  return liveness.kind === "value" ? liveness.value.isManagedByPatroni : null;
}

function buildMemberBlockers(code: MessageCode, servers: readonly PostgresServerSnapshot[]): readonly Message[] {
  return servers.length === 0 ? [] : [createMessage(code, { members: servers.map(({ member }) => member).join(", ") })];
}

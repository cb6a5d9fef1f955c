import { sentence, type Sentence, type Code } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import type { Server, ServersSnapshot } from "../snapshot";

/**
 * Wraps a recovery so that it is blocked if Patroni manages, or may manage, any server. Patroni would undo the change
 * or promote a second primary. Unreachable hosts are ignored here, because each recovery has its own rules for them and
 * the operator may attest that they are powered off.
 */
export function notUnderPatroni(recovery: RecoveryAction<ServersSnapshot>): RecoveryAction<ServersSnapshot> {
  return {
    ...recovery,
    objections: (snapshot) => {
      const patroni = patroniObjections(snapshot);
      return patroni.length > 0 ? patroni : recovery.objections(snapshot);
    },
  };
}

function patroniObjections({ servers }: ServersSnapshot): readonly Sentence[] {
  const reachable = servers.filter(({ reachability }) => reachability.state === "reachable");
  return [
    ...named(
      "postgresql/kept-by-patroni",
      servers.filter((server) => isKept(server) === true),
    ),
    ...named(
      "postgresql/may-be-kept-by-patroni",
      reachable.filter((server) => isKept(server) === null),
    ),
  ];
}

function isKept({ liveness }: Server): boolean | null {
  return liveness.kind === "value" ? liveness.value.isKeptByPatroni : null;
}

function named(code: Code, servers: readonly Server[]): readonly Sentence[] {
  return servers.length === 0 ? [] : [sentence(code, { members: servers.map(({ member }) => member).join(", ") })];
}

// What a plan checks about the master that it replaces.
import { type Message, createMessage } from "../../../../../../contract/i18n/message";
import { createWarning, toWarnings } from "../../../../../../contract/model/warning";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans } from "../../../../api/plan-parts";
import type { PlanLookup } from "../../../../api/recovery";
import {
  type Outage,
  type PossibleLeader,
  assessMissingWrites,
  wordEveryRefusalAs,
} from "../../../../shared/safety/leader-replacement";
import { type RedisEngine, type RedisServer, getReplicaState } from "../../model/server";
import { measureUnreplicatedBytes } from "../next-start/start-facts";
import { readServerFiles } from "../next-start/server-files";
import { acceptsReplicaLogin, getRunningSetting, listAclUsers } from "./access";
import { listSettingDifferences } from "./differences";
import { warnOfFailedCheck } from "../../../../shared/safety/failed-check";

/** Checks that a serving master can become a replica of its successor, and says what could not be compared. */
export function assessDemotion(engine: RedisEngine, master: RedisServer, successor: RedisServer): PartialRecoveryPlan {
  const isCompared = [master, successor].every(
    (one) => listAclUsers(one) !== null && one.setup.runningSettings?.kind === "value",
  );
  return {
    blockers: [
      checkReplicaLogin(engine, master, successor),
      // A replica in a cluster redirects every write to its master.
      engine === "redis-cluster" ? null : checkReadOnlyAsReplica(engine, master),
    ].filter((blocker) => blocker !== null),
    warnings: isCompared
      ? []
      : [
          createWarning(`${engine}/warning.not-compared`, ["some-clients-refused unchecked"], {
            member: successor.member,
            master: master.member,
          }),
        ],
  };
}

/** Compares a successor with the configuration and the last snapshot of a master that no longer responds. */
export function compareWithFailedMaster(
  engine: RedisEngine,
  successor: RedisServer,
  master: RedisServer | null,
  lookUp?: PlanLookup,
): PartialRecoveryPlan {
  // The disk of a hung server may block a read, which would delay the failover.
  const files =
    master === null ? null : readServerFiles(master, master.memberState.kind === "stopped" ? lookUp : undefined);
  if (master === null) return {};
  if (files === null) {
    // A plan already says that a host does not respond.
    const reading = master.reachability.state === "reachable" ? master.config : null;
    return { warnings: warnOfFailedCheck("safety/check.last-snapshot", master.member, reading) };
  }
  const bytes = measureUnreplicatedBytes(successor, files);
  const message = createMessage(`${engine}/warning.unreplicated-snapshot`, {
    member: successor.member,
    master: master.member,
    bytes,
  });
  return mergePartialRecoveryPlans(bytes > 0 ? assessMissingWrites({ message, bytes }) : {}, {
    warnings: toWarnings(
      [],
      ...listSettingDifferences(engine, successor, master.member, (name) => files.directives.get(name)),
    ),
  });
}

/** A server that has only ever been a master often lacks masterauth. */
export function checkReplicaLogin(engine: RedisEngine, replica: RedisServer, master: RedisServer): Message | null {
  const isSaved = (server: RedisServer, name: string): boolean =>
    (readServerFiles(server)?.directives.get(name) ?? "") !== "";
  // A link that is up shows that a start option supplies the password.
  const lacksSavedPassword =
    getReplicaState(replica)?.isLinkUp !== true &&
    isSaved(master, "client-login") &&
    isSaved(replica, "client-login") &&
    !isSaved(replica, "master-login");
  return (acceptsReplicaLogin(master, replica) ?? !lacksSavedPassword)
    ? null
    : createMessage(`${engine}/masterauth-missing`, { member: replica.member, master: master.member });
}

/** Fails if the server would keep accepting writes after it is demoted or fenced. */
export function checkReadOnlyAsReplica(engine: RedisEngine, server: RedisServer): Message | null {
  const saved = readServerFiles(server)?.directives;
  const values = [
    getRunningSetting(server, "replica-read-only"),
    saved?.get("replica-read-only"),
    saved?.get("slave-read-only"),
  ];
  return values.some((value) => value?.toLowerCase() === "no")
    ? createMessage(`${engine}/writable-replica`, { member: server.member })
    : null;
}

/** Describes a server that does not respond, for the rules on replacing a leader. */
export function describePossibleLeader(server: RedisServer, receivers: readonly string[]): PossibleLeader {
  const {
    member,
    memberState: { kind },
    reachability,
  } = server;
  const unproven = reachability.state === "reachable" ? "running" : "unreachable";
  // Only a server that responds tells its role.
  return { member, wasLeader: true, state: kind === "stopped" || kind === "hung" ? kind : unproven, receivers };
}

/** Describes an outage in which the cluster itself names the masters to replace. */
export function describeNamedMasters(
  engine: RedisEngine,
  masters: readonly PossibleLeader[],
  member = masters[0]?.member ?? "",
): Outage {
  const wording = wordEveryRefusalAs(createMessage(`${engine}/not-proven-stopped`, { member }));
  return { leaders: [], unmonitoredLeader: null, possibleLeaders: masters, wording };
}

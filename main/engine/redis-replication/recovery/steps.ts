import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RedisCall } from "../../../probe/probe";
import type { Condition, PlannedSteps, Step } from "../../engine";
import { isLoopback } from "../../shared/loopback";
import { formatAddress, parseAddress, type Address } from "../../shared/redis-server/address";
import { infoOf } from "../../shared/redis-server/server";
import { loginOf } from "../../shared/redis-server/settings";
import { fenceAddress, getReplicaState, type Server } from "../snapshot";
import { holds } from "./conditions";
import { planRoleEdit, readSavedMaster } from "./saved-role";

export const commandMs = 20_000;
/** The timeout is long because a full resync takes time in proportion to the dataset size. */
export const resyncMs = 300_000;

/** A partial plan that `joinFragments` combines with others. */
export type Fragment = Partial<Pick<PlannedSteps, "steps" | "warnings" | "goal" | "objections" | "risk">>;

export function joinFragments(...fragments: readonly Fragment[]): Omit<PlannedSteps, "assumptions"> {
  return {
    steps: fragments.flatMap(({ steps = [] }) => steps),
    warnings: fragments.flatMap(({ warnings = [] }) => warnings),
    goal: fragments.flatMap(({ goal = [] }) => goal),
    objections: fragments.flatMap(({ objections = [] }) => objections),
    ...(fragments.some(({ risk }) => risk === "R3") && { risk: "R3" }),
  };
}

export function buildCall({ site }: Server, ...command: RedisCall["command"]): RedisCall {
  return { kind: "redis", login: loginOf(site), command };
}

export function buildReplicaOfCall(server: Server, { host, port }: Address): RedisCall {
  return buildCall(server, "REPLICAOF", host, String(port));
}

export function getAddress({ site }: Server): Address {
  return parseAddress(site.settings.announced);
}

/**
 * Plans writing a server's role to its configuration file: a replica of `master`, or a master if `master` is null. If
 * that is impossible, the plan explains why and is marked as risking data loss, because the next restart would restore
 * the old role.
 */
export function saveRole(server: Server, master: Address | null, preconditions: readonly Condition[]): Fragment {
  const { member, node } = server;
  const address = master === null ? "" : formatAddress(master);
  const saved = holds.savedMaster({ member, address });
  // A replica whose file names no master got its role at runtime, or from a --replicaof option that overrides any edit.
  const warnings =
    getReplicaState(server) !== null && readSavedMaster(server) === ""
      ? [sentence("redis-replication/warning.start-option", { member })]
      : [];
  if (readSavedMaster(server) === address) return { warnings, goal: [saved] };
  const edit = planRoleEdit(server, master);
  const step = {
    title: describeSave(member, master),
    node,
    deadlineMs: commandMs,
    preconditions,
    undo: { kind: "needless", reason: sentence("redis-replication/no-undo.saved", { member }) },
  } as const;
  if ("kind" in edit)
    return { steps: [{ ...step, effect: edit, changes: true, postconditions: [saved] }], warnings, goal: [saved] };
  // The SSH user cannot read the file, but the running server may be able to write it. The result can be verified only
  // from the server's reply.
  if (canRewriteConfig(server))
    return { steps: [{ ...step, effect: buildCall(server, "CONFIG", "REWRITE"), changes: false, postconditions: [] }] };
  return { warnings: [edit, describeManualSave(member, master)], risk: "R3" };
}

export function canRewriteConfig(server: Server): boolean {
  return server.config !== null && server.config.kind !== "value" && (infoOf(server)?.configFile ?? "") !== "";
}

function describeSave(member: string, master: Address | null): Sentence {
  if (master === null) return sentence("redis-replication/step.saveMaster", { member });
  return master === fenceAddress
    ? sentence("redis-replication/step.saveFence", { member })
    : sentence("redis-replication/step.saveReplica", { member, address: formatAddress(master) });
}

function describeManualSave(member: string, master: Address | null): Sentence {
  return master === null
    ? sentence("redis-replication/warning.remove-replicaof", { member })
    : sentence("redis-replication/warning.add-replicaof", { member, host: master.host, port: String(master.port) });
}

/** Points a server at the master. The goal waits for the link, so that one slow resync does not delay the other servers. */
export function repoint(server: Server, master: Server): Fragment {
  const facts = { member: server.member, master: master.member };
  const step: Step = {
    title: sentence("redis-replication/step.repoint", facts),
    node: server.node,
    effect: buildReplicaOfCall(server, getAddress(master)),
    changes: true,
    deadlineMs: commandMs,
    preconditions: [holds.soleMaster(master.member), holds.noSentinel()],
    postconditions: [holds.follows(facts)],
    undo: { kind: "none", reason: sentence("redis-replication/no-undo.repointed", facts) },
  };
  return { steps: [step], goal: [holds.copies(facts)] };
}

export function repointAndSave(server: Server, master: Server): Fragment {
  const follows = holds.follows({ member: server.member, master: master.member });
  return joinFragments(repoint(server, master), saveRole(server, getAddress(master), [follows]));
}

export function buildPromoteStep(server: Server, preconditions: readonly Condition[]): Step {
  const { member, node } = server;
  return {
    title: sentence("redis-replication/step.promote", { member }),
    node,
    effect: buildCall(server, "REPLICAOF", "NO", "ONE"),
    changes: true,
    deadlineMs: commandMs,
    preconditions: [holds.noMaster(), holds.noSentinel(), ...preconditions],
    postconditions: [holds.soleMaster(member)],
    undo: { kind: "none", reason: sentence("redis-replication/no-undo.promoted", { member }) },
  };
}

/** Returns the reason why `replica` could not replicate from `master`, or null. */
export function checkCanFollow(replica: Server, master: Server): Sentence | null {
  const facts = { member: replica.member, master: master.member, address: master.site.settings.announced };
  const isUnreachable =
    master.announcedPing.kind !== "value" || (isLoopback(getAddress(master).host) && replica.node !== master.node);
  if (isUnreachable) return sentence("redis-replication/master-unreachable", facts);
  // A running link proves that the replica has a password. Masters often have requirepass without masterauth.
  const lacksPassword =
    getReplicaState(replica)?.isLinkUp !== true &&
    hasDirective(master, "client-login") === true &&
    hasDirective(replica, "client-login") === true &&
    hasDirective(replica, "master-login") === false;
  return lacksPassword ? sentence("redis-replication/masterauth-missing", facts) : null;
}

/** With `replica-read-only no`, a demoted or fenced master would go on acknowledging writes. */
export function checkReadOnlyAsReplica({ member, config, isWritableAsReplica }: Server): Sentence | null {
  const saved = config?.kind === "value" ? config.value.directives : new Map<string, string>();
  const isWritable =
    (isWritableAsReplica.kind === "value" && isWritableAsReplica.value) ||
    ["replica-read-only", "slave-read-only"].some((name) => saved.get(name)?.toLowerCase() === "no");
  return isWritable ? sentence("redis-replication/writable-replica", { member }) : null;
}

function hasDirective({ config }: Server, name: string): boolean | null {
  return config?.kind === "value" ? (config.value.directives.get(name) ?? "") !== "" : null;
}

/** Fails if the new master would reject writes because `followerCount` is below `min-replicas-to-write`. */
export function checkEnoughFollowers({ member, replicasNeeded }: Server, followerCount: number): Sentence | null {
  return replicasNeeded?.kind === "value" && replicasNeeded.value > followerCount
    ? sentence("redis-replication/too-few-replicas", { member, needed: replicasNeeded.value, count: followerCount })
    : null;
}

import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import type { Condition, PlannedSteps, Step } from "../../api/recovery";
import { explainUntestedClientAddress } from "./client-address";
import {
  findSoleLeaderForRouting,
  prefixMessageCodeWithEngine,
  type ClientRoutingEngineId,
  type MemberClientRoutingStatus,
} from "./routing";

/**
 * How a recovery changes the leader. `promotion`: Evenkeel promotes a replica. `attested-promotion`: the same, but the
 * old leader's host may be unreachable, so Evenkeel may be unable to verify that the old leader is down. `election`:
 * the cluster software chooses the leader and informs its clients.
 */
export type LeaderChangeMethod = "promotion" | "attested-promotion" | "election";

const commandDeadlineMs = 120_000;

export function addClientRoutingSteps(
  engine: ClientRoutingEngineId,
  members: readonly MemberClientRoutingStatus[],
  change: { readonly kind: LeaderChangeMethod; readonly target: string },
  plan: PlannedSteps,
): PlannedSteps {
  const [first] = plan.steps;
  if (first === undefined) return plan;
  const candidate = change.kind === "election" ? undefined : members.find(({ member }) => member === change.target);
  const commands = candidate === undefined ? null : planCommands(engine, members, candidate, change.kind, first);
  const address = members.find(({ clientAddress }) => clientAddress !== null)?.clientAddress?.text;
  const movesClients = commands !== null && commands.after.length > 0;
  // Block the recovery if Evenkeel cannot currently test the address that applications use to reach the leader. It
  // could not verify afterwards that this address leads to the new leader.
  const unchecked = explainUntestedClientAddress(members);
  const [poweredOff, ...alsoOff] = change.kind === "attested-promotion" ? (listHostsToPowerOff(members) ?? []) : [];
  return {
    ...plan,
    ...(commands !== null &&
      poweredOff !== undefined &&
      poweredOff === plan.attestedNode &&
      alsoOff.length === 0 && { powersOff: poweredOff }),
    steps: [...(commands?.before ?? []), ...plan.steps, ...(commands?.after ?? [])],
    goal: [
      ...plan.goal,
      ...(address === undefined
        ? []
        : [createMessage(prefixMessageCodeWithEngine(engine, "holds.clients-reach-leader"))]),
    ],
    warnings: [
      ...plan.warnings,
      ...(commands?.warnings ?? []),
      ...(movesClients ? [] : warnClientsNotMoved(engine, members, change.kind, address)),
    ],
    ...(unchecked !== null && {
      blockers: [
        ...(plan.blockers ?? []),
        createMessage(prefixMessageCodeWithEngine(engine, "client-address-blocks")),
        unchecked,
      ],
    }),
  };
}

/**
 * Lists the unreachable hosts for which the operator has configured a power-off command (`fenceCommand`). Returns null
 * if no member has such a command.
 */
export function listHostsToPowerOff(members: readonly MemberClientRoutingStatus[]): readonly string[] | null {
  const fenceable = members.filter(({ settings }) => Boolean(settings.fenceCommand));
  return fenceable.length === 0
    ? null
    : [...new Set(fenceable.filter(({ isReachable }) => !isReachable).map(({ node }) => node))];
}

/** Names the programs that route clients, each with its host. */
export function listRouters(members: readonly MemberClientRoutingStatus[]): string {
  const seen = members.flatMap(({ node, routers }) =>
    routers.kind === "value" ? routers.value.map((name) => `${name} (${node})`) : [],
  );
  return [...new Set(seen)].join(", ");
}

function warnClientsNotMoved(
  engine: ClientRoutingEngineId,
  members: readonly MemberClientRoutingStatus[],
  kind: LeaderChangeMethod,
  address: string | undefined,
): readonly Warning[] {
  const routers = listRouters(members);
  const named =
    routers === ""
      ? []
      : [
          createWarning(prefixMessageCodeWithEngine(engine, "warning.routers-seen"), ["clients-refused unchecked"], {
            routers,
          }),
        ];
  if (address !== undefined)
    return [
      createWarning(prefixMessageCodeWithEngine(engine, "warning.address-not-moved"), ["clients-refused unchecked"], {
        address,
      }),
      ...named,
    ];
  return kind === "election"
    ? named
    : [
        createWarning(prefixMessageCodeWithEngine(engine, "warning.clients-not-moved"), ["clients-refused unchecked"]),
        ...named,
      ];
}

interface PromotionCommandSteps {
  readonly before: readonly Step[];
  readonly after: readonly Step[];
  readonly warnings: readonly Warning[];
}

function planCommands(
  engine: ClientRoutingEngineId,
  members: readonly MemberClientRoutingStatus[],
  candidate: MemberClientRoutingStatus,
  kind: LeaderChangeMethod,
  first: Step,
): PromotionCommandSteps {
  const makeStep = (
    title: Message,
    on: MemberClientRoutingStatus,
    script: string | undefined,
    preconditions: readonly Condition[],
  ): readonly Step[] => {
    if (script === undefined || script === "") return [];
    const variables = [
      `EVENKEEL_ROLE=${on === candidate ? "leader" : "replica"}`,
      `EVENKEEL_NEW_LEADER=${candidate.member}`,
      `EVENKEEL_NEW_LEADER_HOST=${candidate.serverHost}`,
    ];
    const step: Step = {
      title,
      node: on.node,
      effect: {
        kind: "run",
        command: { argv: ["env", ...variables, "/bin/sh", "-ec", script], runAs: "root", isUserWritten: true },
      },
      // Evenkeel cannot observe what the operator's command changes, so only its exit code determines success.
      changes: false,
      deadlineMs: commandDeadlineMs,
      preconditions,
      postconditions: [],
      undo: { kind: "needless", reason: createMessage(prefixMessageCodeWithEngine(engine, "promotion-command-stays")) },
    };
    return [step];
  };
  // The operator's promotion commands run on the reachable servers in this order. The new leader (`candidate`) comes
  // last, so that the other hosts release a virtual IP before the new leader takes it.
  const reachable = [...members.filter((one) => one.isReachable && one !== candidate), candidate];
  const unreachable = members.filter(({ isReachable }) => !isReachable);
  const fences = (kind === "attested-promotion" ? unreachable : []).flatMap(({ node, settings, serverHost }) =>
    makeStep(
      createMessage(prefixMessageCodeWithEngine(engine, "step.fence-host"), { node }),
      candidate,
      settings.fenceCommand,
      first.preconditions,
    ).map((step) => ({ ...step, effect: { ...step.effect, powersOff: { node, address: serverHost } } })),
  );
  const before = reachable.flatMap((one) => {
    const title = createMessage(prefixMessageCodeWithEngine(engine, "step.before-promotion"), { node: one.node });
    return makeStep(title, one, one.settings.beforePromotionCommand, first.preconditions);
  });
  const leads = createMessage(prefixMessageCodeWithEngine(engine, "holds.leads-alone"), { member: candidate.member });
  const after = reachable.flatMap((one) => {
    const title = createMessage(prefixMessageCodeWithEngine(engine, "step.after-promotion"), { node: one.node });
    const steps = makeStep(title, one, one.settings.afterPromotionCommand, [leads]);
    // The new leader must not take an address that another host has failed to release.
    const isNeeded =
      one === candidate || members.some((other) => other.node === one.node && mayHoldClientAddress(other));
    return isNeeded ? steps : steps.map((step) => ({ ...step, independentPart: `client routing on ${one.node}` }));
  });
  const skipped = unreachable
    .filter(({ settings }) => Boolean(settings.beforePromotionCommand) || Boolean(settings.afterPromotionCommand))
    .map(({ node }) =>
      createWarning(prefixMessageCodeWithEngine(engine, "warning.commands-skipped"), ["clients-refused unchecked"], {
        node,
      }),
    );
  return { before: [...fences, ...before], after, warnings: skipped };
}

function mayHoldClientAddress({ server, hostAddresses, settings }: MemberClientRoutingStatus): boolean {
  if (server === null || server.isLeader) return true;
  return (
    hostAddresses !== null && (hostAddresses.kind !== "value" || hostAddresses.value.includes(settings.clientHost))
  );
}

/** Returns null if the member is the only leader, or otherwise a message saying that it is not. */
export function checkIsOnlyLeader(
  engine: ClientRoutingEngineId,
  members: readonly MemberClientRoutingStatus[],
  member: string,
): Message | null {
  const own = members.find((one) => one.member === member)?.server?.instanceId;
  const isLeader = own !== undefined && own === findSoleLeaderForRouting(members)?.server?.instanceId;
  return isLeader ? null : createMessage(prefixMessageCodeWithEngine(engine, "does-not-lead-alone"), { member });
}

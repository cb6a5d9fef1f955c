import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { Step } from "../../api/recovery";
import { planMemberFencing } from "../../shared/safety/fencing";
import { listMemberStopStartBlockers, buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { createServiceControlStepCommand } from "../../shared/control/service";
import { parseServiceControl } from "../../shared/control/service-control";
import { isRemovedFromRing } from "../model/downtime";
import { findGossipDataSizeBytes } from "../model/moves";
import {
  findRingMember,
  isServingClients,
  type CassandraSnapshot,
  type CassandraNode,
  type RingMember,
} from "../snapshot";
import { checks, conditions } from "./conditions";
import {
  streamingTimeoutMs,
  getNodeIdentity,
  listUnknownDiskSpaceWarnings,
  listDataLossWarnings,
  listUnknownPlacementBlockers,
} from "./leaving";
import {
  addSeedListRemovalSteps,
  isFreeSpaceKnown,
  buildDataDirectoryBackupSteps,
  getNextBackupSuffix,
  listStorageBlockers,
} from "./storage-steps";
import type { PlanLookup } from "../../api/recovery";
import { listRefillLinkBlockers } from "../../shared/plans/refill-link";
import { findStorageAddress } from "../health/diagnostics/gossip";
import { defineMemberAction } from "../../shared/plans/member-action";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";

/**
 * Replaces a dead node by starting it with empty data directories. It takes over its old tokens and streams its data
 * from the other replicas. The old directories are renamed, not deleted.
 */
export const replaceNode = defineMemberAction<CassandraSnapshot, CassandraNode>({
  action: "cassandra/replace-node",
  baseEffect: "interruption",
  preparesMembers: true,
  // Suggested only by the causes that a replacement cures.
  answers: [],
  verifyWithinMs: 300_000,

  blockers: listUnknownPlacementBlockers,
  listMembers: ({ nodes }) => nodes.filter(({ memberState }) => memberState.kind === "stopped"),
  listMemberBlockers: listBlockers,

  plan: (snapshot, node, _options, lookUp) => {
    const target = node.member;
    const ringMember = findRingMember(snapshot, target);
    if (ringMember === null) return { blockers: [createMessage("cassandra/has-no-tokens", { member: target })] };
    const suffix = getNextBackupSuffix(node);
    const backupSteps = buildDataDirectoryBackupSteps(node, suffix);
    const bytes = findGossipDataSizeBytes(snapshot, ringMember);
    const join = buildReplacementStartStep(ringMember, node);
    return mergePartialRecoveryPlans(stateEffect("known-loss", ...listDataLossWarnings(snapshot, target)), {
      steps: [...planMemberFencing("cassandra", node).steps, ...backupSteps, ...addSeedListRemovalSteps(node, [join])],
      warnings: [
        bytes === null
          ? createWarning("cassandra/warning.copied-back-untold", [], { member: target })
          : createWarning("cassandra/warning.copied-back", [], { member: target, bytes }),
        ...listUnknownDiskSpaceWarnings(isFreeSpaceKnown(node) ? [] : [target]),
        ...(backupSteps.length === 0
          ? []
          : [createWarning("cassandra/warning.kept-aside", [], { member: target, kept: `*${suffix}` })]),
        createWarning("cassandra/warning.repair-after", [], { member: target }),
      ],
      assumptions: buildRolesUnchangedConditions("cassandra", snapshot.nodes),
      goal: [...join.postconditions, conditions.serves(target)],
      blockers: [...listStorageBlockers(node, bytes), ...listStreamBlockers(snapshot, node, lookUp)],
    });
  },
});

/** A firewall that isolates the host shows on the first few nodes as well. */
const maxTestedSources = 3;

function listStreamBlockers(
  { nodes }: CassandraSnapshot,
  node: CassandraNode,
  lookUp?: PlanLookup,
): readonly Message[] {
  if (lookUp === undefined) return [];
  const sources = nodes.filter(isServingClients).slice(0, maxTestedSources);
  return sources.flatMap((source) => {
    const address = findStorageAddress(source, lookUp);
    return address === null ? [] : listRefillLinkBlockers(node, { member: source.member, ...address }, lookUp);
  });
}

function listBlockers(snapshot: CassandraSnapshot, node: CassandraNode): readonly Message[] {
  const { member, memberConfig } = node;
  const ringMember = findRingMember(snapshot, member);
  if (ringMember === null || isRemovedFromRing(snapshot, node))
    return [createMessage("cassandra/has-no-tokens", { member })];
  const control = parseServiceControl(memberConfig.settings.control);
  // Automatic replacement requires a systemd system unit, because the `replace_address_first_boot` option is passed in
  // a drop-in file.
  const isUnit = control?.kind === "systemd" && control.user === undefined;
  const reasons = [
    // Confirm with the other nodes that this node is down, because its address may have moved to another host that is
    // serving.
    checks.isDown(snapshot, getNodeIdentity(ringMember)),
    checks.othersUp(snapshot, { member }),
    checks.copiedElsewhere(snapshot, { member }),
    isUnit ? null : createMessage("cassandra/replace-by-hand", { member, option: buildReplaceOption(node) }),
  ];
  return [...reasons.filter((reason) => reason !== null), ...listMemberStopStartBlockers("cassandra", node)];
}

/**
 * Builds the JVM option for the replacement. Cassandra applies it only if the node has no data, so leaving it in place
 * is harmless.
 */
function buildReplaceOption({ address }: CassandraNode): string {
  return `-Dcassandra.replace_address_first_boot=${address.replace(/:\d+$/, "")}`;
}

/**
 * Shell script that starts the systemd unit with the replace option in JAVA_TOOL_OPTIONS, then waits for the client
 * port, which opens once streaming finishes. It fails if the process exits; the unit's state cannot show this, because
 * a unit that wraps an init script stays `active`. It also fails if systemd restarts the process, because the option
 * applies to the first start only.
 */
const startScript = `unit=$1 drop=/run/systemd/system/$1.d
mkdir -p "$drop" && printf '[Service]\\nEnvironment="JAVA_TOOL_OPTIONS=%s"\\n' "$2" >"$drop/95-evenkeel-replace.conf" || exit 1
systemctl daemon-reload
systemctl start "$unit" && code=0 || code=$?
rm -f "$drop/95-evenkeel-replace.conf"; rmdir "$drop" 2>/dev/null || :
systemctl daemon-reload
[ "$code" = 0 ] || exit "$code"
began=
while :; do
 if now=$(systemctl show -p SubState -p ActiveEnterTimestampMonotonic "$unit"); then
  case $now in *=running*) [ "\${began:=$now}" = "$now" ] || break ;; *) break ;; esac
 fi
 grep -qE ":$3 [0-9A-F]+:0000 0A" /proc/net/tcp /proc/net/tcp6 && exit 0
 sleep 2
done
echo "$unit ended before it had joined; its log says why." >&2; exit 1`;

function buildReplacementStartStep(ringMember: RingMember, node: CassandraNode): Step {
  const { member, memberConfig } = node;
  const control = parseServiceControl(memberConfig.settings.control);
  const unit = control?.kind === "systemd" ? control.unit : "cassandra.service";
  const port = memberConfig.settings.port.toString(16).toUpperCase().padStart(4, "0");
  const options = `${buildReplaceOption(node)} -Dcassandra.auto_bootstrap=true`;
  const { tokens } = ringMember.details;
  const taken = { member, firstToken: tokens[0] ?? "", tokenCount: tokens.length };
  return {
    title: createMessage("cassandra/step.replace", { member }),
    node: node.node,
    effect: {
      ...createServiceControlStepCommand(
        { argv: ["/bin/sh", "-c", startScript, "sh", unit, options, port], runAs: "root" },
        "start",
        control ?? { kind: "systemd", unit },
        memberConfig.settings.account,
      ),
      essence: `systemctl start ${unit} <with ${options}>`,
    },
    starts: member,
    changes: true,
    deadlineMs: streamingTimeoutMs,
    preconditions: [
      conditions.stopped(member),
      conditions.emptied(member),
      conditions.isDown(getNodeIdentity(ringMember)),
      conditions.othersUp(member),
      conditions.copiedElsewhere(member),
    ],
    postconditions: [conditions.tokensTaken(taken)],
    undo: { kind: "none", reason: createMessage("cassandra/no-undo.started", { member }), isReversible: true },
  };
}

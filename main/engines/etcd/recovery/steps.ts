import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import type { Condition, RecoveryStepCommand, RecoveryStepServiceRequest, Step } from "../../api/recovery";
import { createStopStartStepBuilders } from "../../shared/process/member-process";
import { toDecimalMemberId } from "../reading/probes";
import { buildEtcdJsonGatewayRequest, getEtcdLogin } from "../settings";
import type { Command } from "../../../remote/ssh/access";
import type { RespondingMember, EtcdMember } from "../snapshot";
import { conditions } from "./conditions";
import { buildWrongRoleStop } from "../../shared/start/next-start/wrong-role";

const callDeadlineMs = 15_000;
/**
 * The timeout for defragmenting one member. It takes about a second per gigabyte on a fast disk, and a database can
 * reach 8 GB.
 */
const defragmentDeadlineMs = 300_000;

export const etcdStartStopStepBuilders = createStopStartStepBuilders("etcd", conditions);

/** A member that finds no data may bootstrap a cluster of its own, and accept writes there. */
export function buildOtherClusterGuard(target: EtcdMember): NonNullable<Step["wrongRole"]> {
  const { member, memberConfig } = target;
  return {
    when: [conditions.standing({ member, standing: "etcd/role.elsewhere" })],
    stop: buildWrongRoleStop(target, conditions.stopped(member), {
      name: "etcd",
      words: [],
      control: memberConfig.settings.control,
    }),
  };
}

export function buildEtcdMemberRequest(
  { memberConfig }: EtcdMember,
  path: string,
  body: Readonly<Record<string, unknown>> = {},
): RecoveryStepServiceRequest {
  return buildEtcdJsonGatewayRequest(getEtcdLogin(memberConfig), path, body);
}

export function markStepIrreversible(code: MessageCode, member: string): Step["undo"] {
  return { kind: "none", reason: createMessage(code, { member }) };
}

/**
 * Builds the step that transfers leadership between two members. Its rollback is sent to the new leader, because only
 * the leader accepts a transfer request.
 */
export function buildMoveLeaderStep(from: EtcdMember, to: EtcdMember, preconditions: readonly Condition[] = []): Step {
  const transfer = (by: EtcdMember, target: EtcdMember): RecoveryStepCommand =>
    buildEtcdMemberRequest(by, "/v3/maintenance/transfer-leadership", {
      targetID: toDecimalMemberId(target.id ?? "0"),
    });
  return {
    title: createMessage("etcd/step.moveLeader", { from: from.member, to: to.member }),
    node: from.node,
    effect: transfer(from, to),
    promotes: to.member,
    changes: true,
    deadlineMs: callDeadlineMs,
    // The new leader must be in sync and connected to a quorum, or it would lose the election and leave the cluster
    // temporarily without a leader.
    preconditions: [
      conditions.leads(from.member),
      conditions.inSync(to.member),
      conditions.reachesMajority(to.member),
      conditions.soundKeys(to.member),
      ...preconditions,
    ],
    postconditions: [conditions.leads(to.member), conditions.inSync(from.member)],
    undo: {
      kind: "by",
      title: createMessage("etcd/step.moveLeader", { from: to.member, to: from.member }),
      node: to.node,
      effect: transfer(to, from),
      deadlineMs: callDeadlineMs,
      preconditions: [
        conditions.leads(to.member),
        conditions.inSync(from.member),
        conditions.reachesMajority(from.member),
      ],
      postconditions: [conditions.leads(from.member)],
    },
  };
}

/** The only member of a cluster has no majority to keep, and is defragmented in place. */
export function buildDefragmentStep(target: EtcdMember, preconditions: readonly Condition[], isAlone = false): Step {
  const { member, node, room } = target;
  // Make free disk space a precondition only if the free space could be read. If it could not, the plan shows a warning
  // instead.
  const known = room.kind === "value" ? [conditions.roomToDefragment(member)] : [];
  return {
    title: createMessage("etcd/step.defragment", { member }),
    node,
    effect: buildEtcdMemberRequest(target, "/v3/maintenance/defragment"),
    changes: true,
    deadlineMs: defragmentDeadlineMs,
    preconditions: [...(isAlone ? [] : [conditions.majorityWithout(member)]), ...known, ...preconditions],
    postconditions: [conditions.compact(member), conditions.inSync(member)],
    undo: { kind: "needless", reason: createMessage("etcd/no-undo.defragmented", { member }) },
  };
}

export function buildCompactStep(leader: RespondingMember): Step {
  const { revision } = leader.memberState.status;
  return {
    title: createMessage("etcd/step.compact", { revision }),
    node: leader.node,
    effect: buildEtcdMemberRequest(leader, "/v3/kv/compaction", { revision: String(revision), physical: true }),
    changes: true,
    deadlineMs: 60_000,
    preconditions: [conditions.allInSync()],
    postconditions: [conditions.compacted({ revision })],
    undo: { kind: "none", reason: createMessage("etcd/no-undo.compacted", { revision }) },
  };
}

export function buildDisarmAlarmStep(by: EtcdMember, memberIds: readonly string[]): Step {
  const calls = memberIds.map((id) =>
    buildEtcdMemberRequest(by, "/v3/maintenance/alarm", {
      action: "DEACTIVATE",
      memberID: toDecimalMemberId(id),
      alarm: "NOSPACE",
    }),
  );
  const [first, ...rest] = calls;
  return {
    title: createMessage("etcd/step.disarm"),
    node: by.node,
    effect:
      first === undefined
        ? buildEtcdMemberRequest(by, "/v3/maintenance/status")
        : { kind: "calls", calls: [first, ...rest] },
    changes: true,
    deadlineMs: callDeadlineMs,
    preconditions: [conditions.allInSync(), conditions.roomEverywhere()],
    postconditions: [conditions.noAlarm()],
    undo: { kind: "none", reason: createMessage("etcd/no-undo.disarmed"), isReversible: true },
  };
}

/** Starts a unit with variables that apply to this start only. */
export function buildStartWithVariablesCommand(unit: string, variables: readonly string[]): Command {
  const script = `set -e
words=/run/evenkeel-join-$1 drop=/run/systemd/system/$1.d
mkdir -p "$drop"
cat >"$words"
printf '[Service]\\nEnvironmentFile=%s\\n' "$words" >"$drop/95-evenkeel-join.conf"
systemctl daemon-reload
systemctl start "$1" && code=0 || code=$?
rm -f "$drop/95-evenkeel-join.conf" "$words"
rmdir "$drop" 2>/dev/null || :
systemctl daemon-reload
exit "$code"`;
  const stdin = `${variables.join("\n")}\n`;
  return { argv: ["/bin/sh", "-c", script, "sh", unit], stdin, runAs: "root" };
}

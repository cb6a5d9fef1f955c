import { createMessage } from "../../../../../../contract/i18n/message";
import { type PartialRecoveryPlan, stateEffect } from "../../../../api/plan-parts";
import type { HostPrerequisite } from "../../../../api/recovery";
import type { MemberData, StartFacts, StartPeer } from "../../../../api/safety";
import { findContainer } from "../../../../shared/control/container";
import { parseServiceControl } from "../../../../shared/control/service-control";
import { createValidatorCheck } from "../../../../shared/start/next-start/checks";
import { createConfigurationCheck } from "../../../server/reading/configuration";
import { isMemberStateUnknown } from "../../../../shared/process/member-process";
import {
  type PatroniMember,
  type PatroniSnapshot,
  findMember,
  getPostmasterPid,
  listReportedLeaderNames,
} from "../../snapshot";

/**
 * Beside a leader, Patroni clones an empty member and rejects another cluster's data. Without one, an empty member creates a new
 * cluster if the DCS has lost its keys, and a member with data takes the lead unless a better one is running.
 */
export function describeStart(snapshot: PatroniSnapshot, member: string): StartFacts | null {
  const target = findMember(snapshot, member);
  if (target?.memberState.kind !== "stopped" || getPostmasterPid(target) !== null) return null;
  const data = describeData(target);
  const peers = snapshot.members
    .filter((peer) => peer !== target)
    .map((peer) => ({ member: peer.member, state: getPeerState(peer), data: describeData(peer) }));
  const follows =
    listReportedLeaderNames(snapshot).some((name) => name !== null && name !== target.name) ||
    peers.some(({ state }) => state === "leading" || (state === "running" && data.kind !== "empty"));
  return {
    member,
    data,
    peers,
    role: follows ? { kind: "follower", isOverwritten: false } : { kind: "leader" },
    explain: ({ kind, members }) =>
      kind === "would-overwrite"
        ? [createMessage("patroni/start-others-first", { member, members: members.join(", ") })]
        : undefined,
  };
}

function getPeerState({ takesWrites, memberState }: PatroniMember): StartPeer["state"] {
  if (takesWrites === true || memberState.kind === "standby-leader") return "leading";
  if (memberState.kind === "replica") return "running";
  return isMemberStateUnknown(memberState) ? "unknown" : "down";
}

function describeData({ status, dataFiles }: PatroniMember): MemberData {
  if (status.kind === "value" && status.value.systemIdentifier !== null) return { kind: "present" };
  if (dataFiles.kind !== "value") return { kind: "unread", reason: dataFiles.reason };
  if (dataFiles.value.kind !== "present") return dataFiles.value;
  const position = dataFiles.value.timeline === null ? undefined : [dataFiles.value.timeline];
  return { kind: "present", end: position, committed: position };
}

/** A replica that starts before the last leader takes the lead, and that leader is later rewound to it. */
export function assessStartBeforeLeader(
  snapshot: PatroniSnapshot,
  { member, dataFiles }: PatroniMember,
): PartialRecoveryPlan {
  const own = dataFiles.kind === "value" ? dataFiles.value : null;
  if (own?.kind !== "present" || !own.isStandby || describeStart(snapshot, member)?.role.kind !== "leader") return {};
  const leader = snapshot.members.find(
    ({ dataFiles: files }) =>
      files.kind === "value" &&
      files.value.kind === "present" &&
      !files.value.isStandby &&
      files.value.timeline === own.timeline,
  )?.member;
  return leader === undefined
    ? {}
    : stateEffect("possible-loss", createMessage("patroni/warning.leads-first", { member, leader }));
}

/**
 * Loads the configuration with the running process's own Patroni, environment and arguments. `--validate-config` is of no use,
 * because it rejects ports that are in use. Only an error's type and place are printed, since the line may hold a password.
 */
const loadConfigurationProgram = String.raw`import os, sys
def read(name): return open(sys.argv[1] + name).read().split("\0")[:-1]
os.environ.update(pair.split("=", 1) for pair in read("/environ") if "=" in pair)
sys.path[:1] = [path for path in os.environ.get("PYTHONPATH", "").split(":") if path]
from patroni.config import Config
os.chdir(sys.argv[1] + "/cwd")
words = read("/cmdline")
start = next(at for at, word in enumerate(words) if os.path.basename(word) in ("patroni", "patroni.py"))
path = words[start + 1]
try:
    config = Config(path)
    config["scope"], config["restapi"]["listen"], config["postgresql"]["data_dir"]
except Exception as error:
    mark = getattr(error, "problem_mark", None)
    place = "%s:%d" % (mark.name, mark.line + 1) if mark else path
    print("invalid: %s: %s" % (place, repr(error) if isinstance(error, KeyError) else type(error).__name__))`;

const validateScript = String.raw`for p in /proc/$1; do python=$(tr '\0' '\n' <"$p/cmdline" | head -n 1)
 case $(basename "$python") in python*) grep -qa patroni "$p/cmdline" && "$python" -c "$2" "$p" ;; esac
done 2>/dev/null`;

/** Checks the files of a running Patroni and of its server. A stopped member loses nothing by a failed start. */
export function listStartChecks(snapshot: PatroniSnapshot, member: string): readonly HostPrerequisite[] {
  const target = findMember(snapshot, member);
  if (target?.liveness.kind !== "value" || target.liveness.value.kind !== "running") return [];
  const pids = runsInContainer(target) ? "[0-9]*" : String(target.liveness.value.pid);
  const argv = ["/bin/sh", "-c", validateScript, "sh", pids, loadConfigurationProgram] as const;
  return [createValidatorCheck(target, { argv, complaint: /^invalid: (.+)/m }), ...listServerStartChecks(target)];
}

/** The server's program is found through its process, whose ID differs inside a container. */
export function listServerStartChecks(target: PatroniMember): readonly HostPrerequisite[] {
  const pid = getPostmasterPid(target);
  return pid === null || runsInContainer(target)
    ? []
    : [createConfigurationCheck(target, `/proc/${pid}/exe`, target.memberConfig.settings.dataDirectory, "")];
}

function runsInContainer({ memberConfig }: PatroniMember): boolean {
  return findContainer(parseServiceControl(memberConfig.settings.control)) !== null;
}

import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import { uniqueIdPlaceholder, type PlanLookup, type Step } from "../../../api/recovery";
import type { MemberData } from "../../../api/safety";
import type { BootstrapGroup, BootstrapPosition } from "../../../shared/start/cold-start/bootstrap";
import { buildFileStep, buildHaltSteps } from "../../../shared/start/cold-start/steps";
import { parseServiceControl } from "../../../shared/control/service-control";
import { filterFile, hasEntry, listDirectory, locateOnHost, readOnHost } from "../../../shared/start/server-files/read";
import { getMembership } from "../../model/groups";
import { conditions } from "../conditions";
import { buildDataDirectoryCommand, buildProgramCommand } from "../host-files";
import type { MysqlServer } from "../../snapshot";
import { clusterConditions } from "./conditions";
import {
  buildMemberStartStep,
  findOptionFile,
  listBootGuardBlockers,
  listStartBlockers,
  omitBootstrapOptions,
  planJoin,
  transferDeadlineMs,
} from "./join";
import { directoryOwner } from "../../../shared/control/portable-shell";

const noHistory = "00000000-0000-0000-0000-000000000000";

/**
 * With `isForced`, the members have been stopped, and the cluster gets a new history. A lost member that returns could
 * otherwise take an incremental transfer on top of writes that only it has.
 */
export function describeGaleraBootstrap(
  members: readonly MysqlServer[],
  isForced: boolean,
  lookUp: PlanLookup,
): BootstrapGroup<MysqlServer> {
  return {
    members,
    preparation: {
      blockers: members.flatMap((server) => listServingDoubts(server, lookUp)),
      steps: isForced
        ? []
        : members.flatMap((server) => buildHaltSteps("mysql", server, [clusterConditions.noQuorum()])),
    },
    readPosition: (server) => readGaleraPosition(server, lookUp),
    compare: (positions) => positions.map(describeGaleraPosition),
    planFounding: (server, position) => planFounding(server, isForced ? `${noHistory}:-1` : position, lookUp),
    planJoin: (server) => planJoin(server, true, lookUp),
    expectFounded: (member, position) =>
      isForced ? clusterConditions.synced(member) : clusterConditions.syncedUpTo({ member, position }),
  };
}

export function describeGaleraPosition(position: string): MemberData {
  const [clusterId, seqno] = position.split(":");
  return clusterId === noHistory
    ? { kind: "empty" }
    : { kind: "present", clusterId, end: [Number(seqno)], committed: [Number(seqno)] };
}

/** A member that waits for a primary component has not opened its SQL port. Any other unread member may be serving. */
function listServingDoubts(server: MysqlServer, lookUp: PlanLookup): readonly Message[] {
  const { member, liveness, memberState, memberConfig } = server;
  if (memberState.kind === "stopped" || getMembership(server) !== null) return [];
  const doubt = [createMessage("mysql/not-read", { member })];
  if (liveness.kind !== "value" || liveness.value.kind !== "running") return doubt;
  const { port, peerPort } = memberConfig.settings;
  const text = readOnHost(
    server,
    lookUp,
    `cat /proc/${liveness.value.pid}/net/tcp* | awk '$4 == "0A" { print $2 } END { if (!NR) print "closed" }'`,
  );
  if (typeof text !== "string") return doubt;
  return (text.match(/(?<=:)\w{4}$/gm) ?? []).some((digits) =>
    [port, peerPort, 3306].includes(Number.parseInt(digits, 16)),
  )
    ? doubt
    : [];
}

/**
 * Only a clean stop leaves the position in grastate.dat:
 * ```
 * uuid:    5ee99582-bb8d-11e2-b8e3-23de375c1d30
 * seqno:   -1
 * ```
 */
export function readSavedState(
  server: MysqlServer,
  lookUp: PlanLookup,
):
  | Exclude<MemberData, { kind: "present" }>
  | { readonly kind: "saved"; readonly uuid: string; readonly seqno: string } {
  const listing = listDirectory(server, lookUp, locateOnHost(server, server.memberConfig.settings.dataDirectory));
  if (listing.kind === "unread") return listing;
  // An interrupted state transfer leaves a mixture of two members' files.
  if (!hasEntry(listing, /^mysql$/) || hasEntry(listing, /^sst_in_progress$/))
    return listing.unmounted ?? { kind: "empty" };
  const file = filterFile(server, lookUp, `${listing.path}/grastate.dat`, "cat");
  if (file.kind === "unread") return file;
  const [, uuid = noHistory, seqno = "-1"] =
    /^uuid: *([\da-f-]{36})\nseqno: *(-?\d+)$/m.exec(file.kind === "read" ? file.text : "") ?? [];
  return { kind: "saved", uuid, seqno };
}

function readGaleraPosition(server: MysqlServer, lookUp: PlanLookup): BootstrapPosition {
  const saved = readSavedState(server, lookUp);
  if (saved.kind !== "saved") return saved;
  const { uuid, seqno } = saved;
  if (server.memberState.kind === "stopped" && uuid !== noHistory && seqno !== "-1")
    return { kind: "known", text: `${uuid}:${seqno}` };
  return {
    kind: "later",
    steps: [buildRecoverStep(server)],
    parse: (output) => parseRecoveredPosition(output, uuid !== noHistory),
  };
}

/** Parses `WSREP: Recovered position: 5ee99582-bb8d-11e2-b8e3-23de375c1d30:8,0-1-5`. A former member must have a real one. */
export function parseRecoveredPosition(output: string, wasMember: boolean): string | null {
  const [, uuid, seqno] = /Recovered position:? ([\da-f-]{36}):(-?\d+)/.exec(output) ?? [];
  if (uuid === noHistory) return wasMember ? null : `${noHistory}:-1`;
  return uuid === undefined || seqno === "-1" ? null : `${uuid}:${seqno}`;
}

const recoverScript = `server=$(pick "$1" mysqld) && work=$(mktemp -d) || exit; shift; trap 'rm -rf "$work"' EXIT; cd /
"$server" "$@" --wsrep-recover --log-error="$work/recover.err" >"$work/said" 2>&1
grep -ah 'Recovered position' "$work"/* || { tail -qn 15 "$work"/*; exit 1; }`;

function buildRecoverStep({ member, node, memberConfig: { settings } }: MysqlServer): Step {
  const control = parseServiceControl(settings.control);
  const options =
    control?.kind === "plain"
      ? omitBootstrapOptions(control.argv.slice(1))
      : [
          ...(/^[^:]+$/.test(settings.optionFiles) ? [`--defaults-file=${settings.optionFiles}`] : []),
          ...settings.launchOptions.split(" ").filter(Boolean),
        ];
  return {
    title: createMessage("mysql/step.recover-position", { member }),
    node,
    effect: {
      kind: "run",
      essence: `${settings.processName} --datadir=${settings.dataDirectory} --wsrep-recover`,
      command: buildProgramCommand(settings, "stopped", recoverScript, [
        settings.processName,
        ...options,
        `--datadir=${settings.dataDirectory}`,
      ]),
    },
    changes: true,
    deadlineMs: transferDeadlineMs,
    preconditions: [conditions.stopped(member), clusterConditions.noQuorum()],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("mysql/no-undo.recovered") },
  };
}

/**
 * Saves a primary component that has only this member, which Galera restores at the next start and then overwrites.
 * Unlike --wsrep-new-cluster, this works under every service manager and in containers, and leaves no flag behind.
 */
const foundScript = String.raw`set -e; cd "$1"; id=$(echo "$3" | sed -E 's/(.{8})(.{4})(.{4})(.{4})/\1-\2-\3-\4-/')
printf '# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %s\nsafe_to_bootstrap: 0\n' $(echo "$2" | tr : ' ') >grastate.dat
printf 'my_uuid: %s\n#vwbeg\nview_id: 3 %s 1\nbootstrap: 0\nmember: %s 0\n#vwend\n' "$id" "$id" "$id" >gvwstate.dat
[ -O . ] || chown ${directoryOwner} grastate.dat gvwstate.dat; echo "changed $1/gvwstate.dat"`;

function planFounding(server: MysqlServer, position: string, lookUp: PlanLookup): PartialRecoveryPlan {
  const {
    member,
    node,
    memberConfig: { settings },
  } = server;
  const preconditions = [conditions.stopped(member), clusterConditions.noQuorum()];
  const mark = buildFileStep(
    createMessage("mysql/step.mark-founder", { member }),
    node,
    {
      ...buildDataDirectoryCommand(settings, foundScript, position, uniqueIdPlaceholder),
      essence: `<in grastate.dat> ${position}; <in gvwstate.dat> <a view of this member alone>`,
    },
    {
      preconditions,
      rollsBackOnFailure: true,
      undo: {
        kind: "by",
        title: createMessage("mysql/step.withdraw-bootstrap", { member }),
        node,
        effect: {
          kind: "run",
          command: buildDataDirectoryCommand(settings, 'rm -f "$1/gvwstate.dat"'),
          essence: `rm -f ${settings.dataDirectory}/gvwstate.dat`,
        },
        deadlineMs: 30_000,
        preconditions: [],
        postconditions: [],
      },
    },
  );
  const file = findOptionFile(server, String.raw`^[^#]*pc\.recovery\s*=\s*(false|off|no|0)`, lookUp);
  return {
    blockers: [
      ...listStartBlockers(server, lookUp),
      ...(position.endsWith(":-1") ? listBootGuardBlockers(server, lookUp, true) : []),
      ...(file === null ? [] : [createMessage("mysql/component-recovery-off", { member, file })]),
    ],
    steps: [
      { ...mark, effect: { ...mark.effect, usesUniqueId: true } },
      {
        ...buildMemberStartStep(server, preconditions),
        rollsBackOnFailure: true,
        undo: { kind: "needless", reason: createMessage("mysql/no-undo.started", { member }) },
      },
    ],
  };
}

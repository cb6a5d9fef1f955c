import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { Check, EngineDiagnostics, Inquiry } from "../../../api/investigation";
import { createCause, selectSubject } from "../../../shared/investigate/causes";
import { checkExit } from "../../../shared/investigate/check-exit";
import { checkLinks, type Link } from "../../../shared/investigate/check-link";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { checkDirectories } from "../../../shared/investigate/check-paths";
import { listHostPaths } from "../../../shared/investigate/path-state";
import { refineCauses, type Refiner } from "../../../shared/investigate/refine";
import { checkPortConflict } from "../../../shared/network/port-conflict";
import type { PostgresTopology, Upstream } from "../../server/health/diagnostics/server";
import { explainStartRefusal } from "../../server/health/diagnostics/start-refusal";
import { checkUpstreamLink } from "../../server/health/diagnostics/streaming";
import { selectStandbys } from "../../server/health/diagnostics/checks";
import { explainWal, listDataDirectories } from "../../server/health/diagnostics/wal";
import type { PausedStandby } from "../../server/recovery/resume-replay";
import { listExitChecks } from "../../../shared/process/exit-checks";
import { describeTakeoverGroup } from "../recovery/safety/takeover";
import { buildPostgresLogin, type patroniSettings } from "../settings";
import {
  findMember,
  findSoleLeader,
  findStandbyLeader,
  getPostmasterPid,
  listRespondingMembers,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";

const reinitialize = ["patroni/reinitialize"];

export function listPausedStandbys(snapshot: PatroniSnapshot): readonly PausedStandby[] {
  const primaryParameters = findSoleLeader(snapshot)?.parameters ?? null;
  return listRespondingMembers(snapshot)
    .filter(({ memberState }) => memberState.status.isReplayPaused)
    .map(({ member, node, memberConfig, parameters }) => ({
      ...{ member, node, parameters, primaryParameters },
      login: buildPostgresLogin(memberConfig),
    }));
}

/** A member with the tag `replicatefrom` follows that member while it is listed, and otherwise the leader. */
function findUpstream(snapshot: PatroniSnapshot, replica: PatroniMember): Upstream | null {
  const chosen = snapshot.members.find(
    ({ name, listed }) => listed !== null && replica.listed?.tags.includes(`replicatefrom=${name}`) === true,
  );
  const upstream = chosen ?? findSoleLeader(snapshot) ?? findStandbyLeader(snapshot);
  const { host = null, port = null } = upstream?.listed ?? {};
  if (upstream === null || upstream === replica || host === null || port === null) return null;
  return { host, port, member: upstream.member };
}

export const topology: PostgresTopology<PatroniSnapshot> = {
  engine: "patroni",
  findDetails: (snapshot, name) => {
    const member = findMember(snapshot, name);
    if (member === null) return null;
    return {
      login: buildPostgresLogin(member.memberConfig),
      port: member.memberConfig.settings.postgresPort,
      pid: getPostmasterPid(member),
      slots: member.slots,
      upstream: findUpstream(snapshot, member),
    };
  },
  listPaused: listPausedStandbys,
  cures: { missingSlot: [], missingWal: reinitialize, divergence: reinitialize },
  // Patroni gives every member the same limits, so a lower one only awaits a restart.
  raiseLimits: ({ member }) => ({ recoveries: [{ action: "patroni/restart-server", target: member }] }),
};

function listStoreLinks(inquiry: Inquiry<PatroniSnapshot>): readonly Link[] {
  return selectSubject(inquiry).flatMap(({ member }) => {
    const { storeHost: host = "", storePort: port = 0 } =
      findMember(inquiry.snapshot, member)?.memberConfig.settings ?? {};
    return host === "" ? [] : [{ from: member, host, port }];
  });
}

/** Patroni exits over foreign data, so it cannot be asked to reinitialize the member. */
const explainForeignData: Refiner<PatroniSnapshot> = ({ snapshot }, server) => {
  const { member, node } = server;
  const leader = findSoleLeader(snapshot)?.member;
  const [path] = listHostPaths(server, [server.files.directories[0]?.path ?? ""]);
  if (leader === undefined || path === undefined) return Promise.resolve({});
  const commands = [{ node, text: quoteShellArgs(["mv", "-T", path, `${path}.other-cluster`]) }];
  const cause = createCause("patroni/cause.foreign-data", { member, leader, path }, { commands, recoveries: [] });
  return Promise.resolve({ causes: [cause] });
};

const exitCures = {
  "patroni/log.cannot-load": reinitialize,
  "patroni/log.diverged": reinitialize,
  "patroni/log.rewind-failed": reinitialize,
};
const exitRefiners = {
  "patroni/log.bad-configuration": explainStartRefusal<PatroniSnapshot>("patroni"),
  "patroni/log.system-id": explainForeignData,
};
export const checkServerExit = refineCauses(checkExit<PatroniSnapshot>(exitCures), exitRefiners);
export const checkServerPort = checkPortConflict<PatroniSnapshot>("patroni");
/** Patroni cannot reinitialize a member while it does not run itself, so these name no recovery. */
const ownExitChecks = listExitChecks<PatroniSnapshot>("patroni", [refineCauses(checkExit(), exitRefiners)]);

/** Patroni keeps trying to start a server, so the reason is repeated in its current run. */
export const checkStartAttempts: Check<PatroniSnapshot> = (inquiry) =>
  checkLogs<PatroniSnapshot>({
    signs: [
      {
        code: "patroni/cause.diverged",
        pattern:
          /is not a child of this server's history|does not contain minimum recovery point|Failed to rewind from health?y/,
        describe: (_facts, { member }) => ({ recoveries: reinitialize.map((action) => ({ action, target: member })) }),
      },
      {
        code: "patroni/cause.damaged",
        pattern:
          /system ID is invalid|could not locate (?:a valid|required) checkpoint record|incorrect checksum in control file/,
        describe: (_facts, { member }) => ({ recoveries: reinitialize.map((action) => ({ action, target: member })) }),
      },
    ],
    failure: /pg_basebackup: |PANIC: |FATAL: {2}(?:could not|data directory)/,
  })(inquiry);

export const checkCandidates: Check<PatroniSnapshot> = ({ snapshot }) => {
  const reasons = describeTakeoverGroup(snapshot).candidates.flatMap(({ shortfalls }) => shortfalls.slice(0, 1));
  return Promise.resolve({
    causes: reasons.map(({ message }) => ({ message, repair: null, quotes: [], commands: [] })),
  });
};

export const storeChecks = [
  checkLinks(listStoreLinks),
  checkLogs<PatroniSnapshot>({
    signs: [{ code: "patroni/cause.store-full", pattern: /mvcc: database space exceeded/ }],
    failure: /Error communicating with DCS|Failed to get list of machines|Request to server .{1,200} failed/,
  }),
];
export const synchronousChecks = [
  checkUpstreamLink(topology, selectStandbys),
  checkDirectories<PatroniSnapshot>(selectStandbys),
];

export const patroniDiagnostics: EngineDiagnostics<typeof patroniSettings, PatroniSnapshot> = {
  exitChecks: ownExitChecks,
  listFiles: ({ settings: { dataDirectory, configFile } }) => ({
    directories: listDataDirectories("patroni", dataDirectory),
    configuration: [
      configFile,
      ...(dataDirectory === "" ? [] : [`${dataDirectory}/pg_hba.conf`, `${dataDirectory}/postgresql.auto.conf`]),
    ],
  }),
  explainContent: (inquiry, content) => explainWal(topology, inquiry, content),
};

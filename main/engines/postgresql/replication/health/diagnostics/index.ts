import type { Check, EngineDiagnostics } from "../../../../api/investigation";
import { createCause, selectSubject } from "../../../../shared/investigate/causes";
import { checkExit } from "../../../../shared/investigate/check-exit";
import { refineCauses } from "../../../../shared/investigate/refine";
import type { PostgresTopology, Upstream } from "../../../server/health/diagnostics/server";
import { explainStartRefusal } from "../../../server/health/diagnostics/start-refusal";
import { listStreamingChecks } from "../../../server/health/diagnostics/checks";
import { explainWal, listDataDirectories } from "../../../server/health/diagnostics/wal";
import type { PausedStandby } from "../../../server/recovery/resume-replay";
import { listExitChecks, type OutputFile } from "../../../../shared/process/exit-checks";
import { parseConninfo } from "../../reading/conninfo";
import { findServer } from "../../model/server-lookup";
import { buildPostgresLogin, type postgresqlSettings } from "../../settings";
import {
  findSolePrimary,
  findUpstreamServer,
  isReplayPaused,
  listStandbys,
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
} from "../../snapshot";
import { findHostDataDirectory, translateContainerPathToHost } from "../../reading/tools";

type Snapshot = PostgresClusterSnapshot;

const rebuild = "postgresql/rebuild-from-primary";

export function listPausedStandbys(snapshot: Snapshot): readonly PausedStandby[] {
  const primaryParameters = findSolePrimary(snapshot)?.parameters ?? null;
  return listStandbys(snapshot)
    .filter(isReplayPaused)
    .map(({ member, node, memberConfig, parameters }) => ({
      ...{ member, node, parameters, primaryParameters },
      login: buildPostgresLogin(memberConfig),
    }));
}

/** Returns null for a socket directory or a list of hosts, which is no single address to test. */
function findUpstream({ servers }: Snapshot, { memberState }: PostgresServerSnapshot): Upstream | null {
  if (memberState.kind !== "standby") return null;
  const options = parseConninfo(memberState.state.primaryConnection);
  const host = options.get("hostaddr") ?? options.get("host") ?? "";
  if (!/^[\w.:-]+$/.test(host)) return null;
  const member = findUpstreamServer(memberState.state, servers)?.member;
  return { host, port: Number(options.get("port")) || 5432, member };
}

export const topology: PostgresTopology<Snapshot> = {
  engine: "postgresql",
  findDetails: (snapshot, member) => {
    const server = findServer(snapshot, member);
    if (server === null) return null;
    const { memberConfig, liveness, slots } = server;
    return {
      login: buildPostgresLogin(memberConfig),
      port: memberConfig.settings.port,
      pid: liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : null,
      slots,
      upstream: findUpstream(snapshot, server),
    };
  },
  listPaused: listPausedStandbys,
  cures: {
    missingSlot: ["postgresql/create-slot"],
    missingWal: [rebuild],
    divergence: ["postgresql/rewind-to-primary", rebuild],
  },
  raiseLimits: ({ node }, limits) => ({
    recoveries: [],
    commands: limits.map((limit) => ({ node, place: "client" as const, text: `ALTER SYSTEM SET ${limit};` })),
  }),
};

const repoint = "postgresql/point-at-primary";

const checkHasUpstream: Check<Snapshot> = (inquiry) => {
  const causes = selectSubject(inquiry).flatMap(({ member }) => {
    const memberState = findServer(inquiry.snapshot, member)?.memberState;
    const isUnset =
      memberState?.kind === "standby" &&
      memberState.state.versionNumber >= 120_000 &&
      memberState.state.primaryConnection === "";
    return isUnset
      ? [createCause("postgresql/cause.no-upstream", { member }, { recoveries: [{ action: repoint, target: member }] })]
      : [];
  });
  return Promise.resolve({ causes });
};

/** Whatever keeps a standby from a server that is not the primary, following the primary may cure it. */
function offerRepointing(check: Check<Snapshot>): Check<Snapshot> {
  return async (inquiry) => {
    const result = await check(inquiry);
    const target = selectSubject(inquiry)[0]?.member ?? "";
    const upstream = topology.findDetails(inquiry.snapshot, target)?.upstream;
    if (upstream?.member === findSolePrimary(inquiry.snapshot)?.member) return result;
    const causes = (result.causes ?? []).map((cause) => ({
      ...cause,
      ...(cause.recoveries && { recoveries: [{ action: repoint, target }, ...cause.recoveries] }),
    }));
    return { ...result, causes };
  };
}

const checkServerExit = refineCauses(checkExit<Snapshot>({ "postgresql/log.cannot-load": [rebuild] }), {
  "postgresql/log.bad-configuration": explainStartRefusal("postgresql"),
});

/** The logging collector starts after the configuration has been read, so its file lacks the errors of a failed start. */
function findOutputFile(snapshot: Snapshot, member: string): OutputFile | null {
  const memberConfig = findServer(snapshot, member)?.memberConfig;
  if (memberConfig === undefined || memberConfig.settings.logFile === "") return null;
  const path = translateContainerPathToHost(memberConfig, memberConfig.settings.logFile);
  return path === null ? null : { path, logPath: `${findHostDataDirectory(memberConfig)}/current_logfiles` };
}

const exitChecks = listExitChecks("postgresql", [checkServerExit], { findOutputFile });
export const streamingChecks = [checkHasUpstream, ...listStreamingChecks(topology).map(offerRepointing)];

export const postgresqlDiagnostics: EngineDiagnostics<typeof postgresqlSettings, Snapshot> = {
  exitChecks,
  listFiles: ({ settings: { dataDirectory, configFile } }) => ({
    directories: listDataDirectories("postgresql", dataDirectory),
    configuration: [configFile, configFile.replace(/[^/]+$/, "pg_hba.conf"), `${dataDirectory}/postgresql.auto.conf`],
  }),
  explainContent: (inquiry, content) => explainWal(topology, inquiry, content),
};

import type { Cluster } from "../../../contract/model/inventory";
import {
  preflightStatusSchema,
  type Preflight,
  type PreflightCheck,
  type RecoveryActionPreflightResult,
  type PreflightStatus,
} from "../../../contract/model/preflight";
import { redactAll } from "../../../contract/logic/redact";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { createConcurrencyLimiter } from "../../base/limiter";
import type { RecoveryAction } from "../../engines/api/recovery";
import {
  attachSurveyedReadings,
  surveyConnections,
  type ConnectionSurvey,
} from "../../engines/shared/connections/survey";
import { pollClusterMembers, type ClusterPollResults } from "../../fleet/inventory/gather";
import { createProbeRunner, describeProbeError } from "../../remote/probe/run-probes";
import { getCommandRecordDirectory } from "../../remote/ssh/shell/durable-run";
import { RequestError } from "../../base/ipc/request-error";
import type { Services } from "../../services";
import type { ConnectionsAndCredentials } from "../../fleet/credentials/connections";
import { chooseRecoveryDryRunScenarios, type RecoveryDryRunScenario } from "./checks";
import { createPacedReader } from "./paced-reader";
import { withholdVerdictsAfterTimeout } from "./timeouts";
import { explainReadOnly } from "../../../contract/logic/read-only";
import { shareReads, type SharedReads } from "../../remote/ssh/shared-reads";

type PreflightServices = Services & Pick<ConnectionsAndCredentials, "prompts">;

const maxConcurrentPlans = 4;
const maxPlanSlotMs = 10_000;

/**
 * Checks which of a cluster's recoveries would work, by planning each against freshly polled data and against simulated
 * outages. Saves no plan and changes nothing on any host.
 */
export async function runPreflight(
  deps: PreflightServices,
  cluster: Cluster,
  skipsOutages: boolean,
): Promise<Preflight> {
  const scope = skipsOutages ? { skipsOutages, surveyedNodes: new Set<string>() } : {};
  const { preflight } = await dryRunRecoveries(deps, cluster, scope);
  const readOnly = [explainReadOnly(deps.preferences.read(), cluster) ?? []].flat();
  return { ...preflight, problems: [...readOnly, ...preflight.problems] };
}

/** By default, every recovery is tried in every scenario, and the connections of all members are surveyed. */
interface DryRunScope {
  readonly isWanted?: (recovery: Pick<RecoveryAction<unknown>, "action" | "traits" | "automatic">) => boolean;
  readonly surveyedNodes?: ReadonlySet<string>;
  readonly skipsOutages?: boolean;
  /** Given by a check that reads more from the same hosts. */
  readonly reads?: SharedReads;
}

interface DryRuns {
  readonly preflight: Preflight;
  /** What the plans were made from. It includes the readings that only recoveries take. */
  readonly readings: ClusterPollResults<never, never>["members"];
  readonly connections: ConnectionSurvey;
}

/** Like `runPreflight`, for some recoveries and without regard to read-only mode. */
export async function dryRunRecoveries(
  deps: PreflightServices,
  cluster: Cluster,
  scope: DryRunScope,
): Promise<DryRuns> {
  const { clusterId, name } = cluster;
  if (deps.runner.isRecoveryActive(clusterId))
    throw new RequestError("refused", createMessage("discover/preflight.recovering", { name }));
  const releases = cluster.nodes.map(({ node }) => deps.prompts.hold(node));
  try {
    // Log in first, because a login may wait for the operator and that time must not count against the probe timeouts.
    const logins = await Promise.all(cluster.nodes.map(({ node }) => checkLogin(deps, node)));
    const checked = await planRecoveries(deps, cluster, new Map(logins), scope);
    const { recoveries, readings, connections } = checked;
    const problems = [...logins.flatMap(([, problem]) => problem ?? []), ...checked.problems];
    const preflight = redactAll({ clusterId, name, takenAt: deps.clock.nowMs(), problems, recoveries });
    return { preflight, readings, connections };
  } finally {
    for (const release of releases) release();
  }
}

function planRecoveries(
  deps: PreflightServices,
  cluster: Cluster,
  loginProblems: ReadonlyMap<string, Message | null>,
  { isWanted = () => true, surveyedNodes, skipsOutages = false, reads = new Map() }: DryRunScope,
): Promise<Pick<Preflight, "problems" | "recoveries"> & Omit<DryRuns, "preflight">> {
  const limiter = createConcurrencyLimiter(maxConcurrentPlans);
  const surveyed = cluster.members.filter(({ node }) => surveyedNodes?.has(node) ?? true).map(({ member }) => member);
  const plan = async (
    action: string,
    { target, scenario, snapshot }: RecoveryDryRunScenario<unknown>,
  ): Promise<PreflightCheck> => {
    const rehearse = () => deps.runner.rehearse(cluster, action, target, snapshot, reads);
    const result = await limiter.run(rehearse, maxPlanSlotMs);
    if (result.state === "refused") return { target, scenario, blockers: result.objections, warnings: [] };
    const nodes = new Set(result.plan.steps.filter(({ isRemembered }) => isRemembered).map(({ node }) => node));
    const blockers = [...nodes].flatMap((node) => loginProblems.get(node) ?? []);
    return { target, scenario, blockers, warnings: result.plan.warnings };
  };
  return deps.getEngineForCluster(cluster).open(async (engine) => {
    const reader = { access: deps.access, take: createProbeRunner(deps) };
    // Poll twice, because some recovery conditions compare a value with its value in the previous poll.
    const first = await pollClusterMembers(reader, engine, cluster.members, null);
    const { members } = await pollClusterMembers(reader, engine, cluster.members, first, "recovery");
    const snapshot = engine.reading.snapshot(members);
    const { survey, readings } = await surveyConnections(
      engine.recovery.safety,
      snapshot,
      surveyed,
      createPacedReader({ ...deps, access: shareReads(deps.access, reads) }),
    );
    const recoveries = await Promise.all(
      chooseRecoveryDryRunScenarios(
        { ...engine, recovery: { ...engine.recovery, actions: engine.recovery.actions.filter(isWanted) } },
        members,
      ).map(async ({ action, trials, blockers, notes }): Promise<RecoveryActionPreflightResult> => {
        const checks = await Promise.all(
          trials
            .filter(({ scenario }) => scenario === null || !skipsOutages)
            .map((one) => plan(action, { ...one, snapshot: attachSurveyedReadings(one.snapshot, readings) })),
        );
        return { action, status: decideStatus(checks, blockers), checks, reasons: [...blockers, ...notes] };
      }),
    );
    const problems = engine.health.rules
      .filter(({ findsUnmonitored }) => findsUnmonitored)
      .flatMap((rule) => rule.find(snapshot).map(({ facts }): Message => ({ code: rule.code, facts: { ...facts } })));
    const rank = ({ status }: RecoveryActionPreflightResult): number => preflightStatusSchema.options.indexOf(status);
    const results = withholdVerdictsAfterTimeout({ problems, recoveries }, members);
    return {
      // The types of the readings are the engine's, which the caller opens again.
      readings: members as never,
      connections: survey,
      problems: [...results.problems],
      recoveries: results.recoveries.toSorted((one, other) => rank(one) - rank(other)),
    };
  });
}

function decideStatus(checks: readonly PreflightCheck[], blockers: readonly Message[]): PreflightStatus {
  const workingCount = checks.filter((check) => check.blockers.length === 0).length;
  if (checks.length + blockers.length === 0) return "not-checked";
  if (workingCount === 0) return "blocked";
  return workingCount === checks.length && blockers.length === 0 ? "would-work" : "partly";
}

/**
 * Checks that the SSH login to a host works and can write to the directory where recovery commands are recorded. If the
 * directory does not exist, its nearest existing parent is tested, so nothing is created.
 */
async function checkLogin(deps: PreflightServices, node: string): Promise<readonly [string, Message | null]> {
  try {
    const access = deps.access.node(node);
    deps.access.retryNow([node]);
    await access.ready();
    const state = access.state();
    const script = `d=${getCommandRecordDirectory(state.state === "ready" && state.isRoot)}; p=$d
while [ -n "$p" ] && [ ! -e "$p" ]; do case $p in */*) p=\${p%/*};; *) p=;; esac; done
[ -d "\${p:-/}" ] && [ -w "\${p:-/}" ] || echo "$d"`;
    const directory = (await access.read(script, { deadlineMs: 10_000, maxBytes: 8_192 })).stdout.trim();
    return [node, directory === "" ? null : createMessage("discover/preflight.state-unwritable", { node, directory })];
  } catch (error) {
    return [node, describeProbeError(error, node)];
  }
}

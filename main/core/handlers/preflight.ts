import type { Cluster } from "../../../contract/model/inventory";
import {
  preflightStatusSchema,
  type Preflight,
  type PreflightCheck,
  type PreflightRecovery,
  type PreflightStatus,
} from "../../../contract/model/preflight";
import { redactAll } from "../../../contract/logic/redact";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { createLine } from "../../line";
import { gather } from "../../monitor/gather";
import { createTakeReadings, reasonOf } from "../../probe/run-probes";
import { baseOf } from "../../ssh/shell/durable-run";
import { RequestError } from "../ipc/dispatch";
import type { HandlerParts } from "./handler-parts";
import { chooseTrials, type Trial } from "./preflight-checks";

const plansAtOnce = 4;
const planHoldMs = 10_000;

/** Plans every recovery of a cluster, on fresh readings and on simulated outages. Saves no plan and changes nothing on any host. */
export async function runPreflight(parts: HandlerParts, cluster: Cluster): Promise<Preflight> {
  const { clusterId, name } = cluster;
  if (parts.runner.isUnderWay(clusterId))
    throw new RequestError("refused", sentence("discover/preflight.recovering", { name }));
  const releases = cluster.nodes.map(({ node }) => parts.questions.hold(node));
  try {
    // Log in first, because a login may wait for the operator and that time must not count against the probe timeouts.
    const logins = await Promise.all(cluster.nodes.map(({ node }) => checkLogin(parts, node)));
    const checked = await planRecoveries(parts, cluster, new Map(logins));
    const problems = [
      ...(parts.preferences.read().readOnly ? [sentence("recovery/read-only")] : []),
      ...logins.flatMap(([, problem]) => problem ?? []),
      ...checked.problems,
    ];
    return redactAll({ clusterId, name, takenAt: parts.clock.nowMs(), problems, recoveries: checked.recoveries });
  } finally {
    for (const release of releases) release();
  }
}

function planRecoveries(
  parts: HandlerParts,
  cluster: Cluster,
  loginProblems: ReadonlyMap<string, Sentence | null>,
): Promise<Pick<Preflight, "problems" | "recoveries">> {
  const inTurn = createLine(plansAtOnce, planHoldMs);
  const plan = async (action: string, { target, scenario, snapshot }: Trial<unknown>): Promise<PreflightCheck> => {
    const answer = await inTurn(() => parts.runner.rehearse(cluster, action, target, snapshot));
    if (answer.state === "refused") return { target, scenario, blockers: answer.objections, warnings: [] };
    const nodes = new Set(answer.plan.steps.filter(({ isRemembered }) => isRemembered).map(({ node }) => node));
    const blockers = [...nodes].flatMap((node) => loginProblems.get(node) ?? []);
    return { target, scenario, blockers, warnings: answer.plan.warnings };
  };
  return parts.engineOf(cluster).open(async (engine) => {
    const reader = { access: parts.access, take: createTakeReadings(parts) };
    // Poll twice, because some conditions compare a reading with the previous one.
    const first = await gather(reader, engine, cluster.members, null);
    const { members } = await gather(reader, engine, cluster.members, first, "recovery");
    const recoveries = await Promise.all(
      chooseTrials(engine, members).map(async ({ action, trials, blockers, notes }): Promise<PreflightRecovery> => {
        const checks = await Promise.all(trials.map((trial) => plan(action, trial)));
        return { action, status: decideStatus(checks, blockers), checks, reasons: [...blockers, ...notes] };
      }),
    );
    const snapshot = engine.snapshot(members);
    const problems = engine.health
      .filter(({ findsUnmonitored }) => findsUnmonitored)
      .flatMap((rule) => rule.find(snapshot).map(({ facts }): Sentence => ({ code: rule.code, facts: { ...facts } })));
    const rank = ({ status }: PreflightRecovery): number => preflightStatusSchema.options.indexOf(status);
    return { problems, recoveries: recoveries.sort((one, other) => rank(one) - rank(other)) };
  });
}

function decideStatus(checks: readonly PreflightCheck[], blockers: readonly Sentence[]): PreflightStatus {
  const workingCount = checks.filter((check) => check.blockers.length === 0).length;
  if (checks.length + blockers.length === 0) return "not-checked";
  if (workingCount === 0) return "blocked";
  return workingCount === checks.length && blockers.length === 0 ? "would-work" : "partly";
}

/**
 * Checks that the login works and can write to the directory where a recovery records its commands. Only the nearest
 * existing parent directory is tested, so that the check creates nothing.
 */
async function checkLogin(parts: HandlerParts, node: string): Promise<readonly [string, Sentence | null]> {
  try {
    const access = parts.access.node(node);
    parts.access.retryNow([node]);
    await access.ready();
    const state = access.state();
    const script = `d=${baseOf(state.state === "ready" && state.isRoot)}; p=$d
while [ -n "$p" ] && [ ! -e "$p" ]; do case $p in */*) p=\${p%/*};; *) p=;; esac; done
[ -d "\${p:-/}" ] && [ -w "\${p:-/}" ] || echo "$d"`;
    const directory = (await access.read(script, { deadlineMs: 10_000, maxBytes: 8_192 })).stdout.trim();
    return [node, directory === "" ? null : sentence("discover/preflight.state-unwritable", { node, directory })];
  } catch (error) {
    return [node, reasonOf(error, node)];
  }
}

import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { parseServiceControl } from "../../../../main/engines/shared/control/service-control";
import { listAvailableTargets, summarizeFindings, type LabConsole } from "../../../../tools/lab/console";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { driveRecoveries } from "../../flink/recovery-console";
import { flinkSiteRecipe, installTarball, tarball } from "../../installations/flink-site";
import { openSite } from "../../installations/site";

const skipReason = checkLabRequirements(flinkSiteRecipe);

/** Waits until the findings are exactly these. */
function waitForFindings(app: LabConsole, ...expected: readonly string[]): Promise<Assessment> {
  return app.until((now) => summarizeFindings(now).join() === expected.join(), 120_000);
}

async function expectFilledViews(app: LabConsole, job: string, memberCount: number): Promise<void> {
  const findRows = ({ consistency }: Assessment) =>
    consistency.tables.flatMap(({ rows }) => rows.filter(({ subject }) => subject === job));
  // Flink collects metrics only after they were first requested.
  const now = await app.until(
    (one) =>
      one.balances.length === 2 &&
      one.balances.every(({ shares }) => shares.every(({ amount }) => amount.state === "known")) &&
      findRows(one).every(({ cells }) => cells.every(({ state }) => state !== "missing")),
  );
  expect(now.members.map(({ role }) => role.state)).toEqual(Array(memberCount).fill("known"));
  expect(findRows(now)).toHaveLength(2);
  expect(now.consistency.witnesses.map(({ verdict }) => verdict)).toEqual(["holds"]);
  expect(listAvailableTargets(now, "flink/take-savepoint")).toEqual([job]);
}

async function expectLogsOfEveryMember(app: LabConsole): Promise<void> {
  const { clusterId, members } = await app.read();
  const { lines } = await app.ask("logs:read", { clusterId, mostLines: 2_000 });
  expect(new Set(lines.map(({ member }) => member))).toEqual(new Set(members.map(({ member }) => member)));
}

function listMembers(app: LabConsole, kind: string) {
  const members = app.cluster().members.filter(({ settings }) => settings.kind === kind);
  return members.map((one) => ({ ...one, control: parseServiceControl(String(one.settings.control)) }));
}

describe.skipIf(skipReason !== null)("Flink installations", { timeout: 600_000 }, () => {
  it("a tarball of 1.14 that was started by hand, without high availability, through its own account", async () => {
    const site = await openSite(flinkSiteRecipe);
    const [first, second] = site.hosts;
    const flink = await installTarball(site);
    const app = site.openConsole({ account: tarball.account });
    const { recover, keepState } = driveRecoveries(() => ({ app, flink }));
    await app.findAndKeep(first.name, "flink");
    const [jobManager] = listMembers(app, "jobmanager");
    const taskManagers = listMembers(app, "taskmanager");
    expect(jobManager).toMatchObject({ node: first.name, settings: { port: 18_581, home: tarball.home } });
    expect(taskManagers.map(({ node }) => node)).toEqual([second.name, second.name]);
    await waitForFindings(app, "watch flink/NoHighAvailability");
    await expectFilledViews(app, "billing", 3);
    await expectLogsOfEveryMember(app);

    // taskmanager.sh would stop the TaskManager that was started last.
    const listProcesses = async () => (await site.run(second, "pgrep java")).trim().split("\n");
    const [older, newer] = await listProcesses();
    await recover("restart-daemon", taskManagers[0].member);
    expect(await listProcesses()).toEqual([newer, expect.not.stringMatching(`^${older}$`)]);

    // Before Flink 1.15, a savepoint request has no trigger ID.
    await keepState(() => recover("restart-job", "billing", { jar: tarball.jar, arguments: "--name billing" }));
  });
});

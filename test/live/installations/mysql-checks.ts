// Checks that the scenarios of MySQL's installations share.
import { expect } from "vitest";
import { summarizeFindings, summarizeRun, type LabConsole } from "../../../tools/lab/console";
import type { Site, SiteHost } from "./site";

/** These sites keep the servers' defaults, so advice at the level `watch` is expected. */
export function waitForProblems(app: LabConsole, ...expected: readonly string[]) {
  return app.until((seen) => {
    const problems = summarizeFindings(seen).filter((line) => !line.startsWith("watch "));
    return problems.join() === expected.join();
  });
}

const waitForFinding = (app: LabConsole, finding: string) =>
  app.until((seen) => summarizeFindings(seen).includes(finding));
export const waitForNoPrimary = (app: LabConsole) => waitForFinding(app, "critical mysql/NoPrimary");

/** Adds the cluster from one host, and expects three healthy servers with data for every view. */
export async function addCluster(site: Site, app: LabConsole, host: SiteHost): Promise<string> {
  const { clusterId } = await app.findAndKeep(host.name, "mysql");
  const nodes = app.cluster().members.map(({ node }) => node);
  expect(nodes.toSorted()).toEqual(site.hosts.map(({ name }) => name));
  await waitForProblems(app);
  // Rates need a second poll.
  const seen = await app.until(({ balances }) =>
    balances.every(({ shares }) => shares.every(({ amount }) => amount.state === "known")),
  );
  const roles = seen.members.map(({ member, role }) => `${member} ${role.state === "known" ? role.value : "unknown"}`);
  expect(roles.toSorted()).toEqual(["a1 mysql/role.primary", "a2 mysql/role.replica", "a3 mysql/role.replica"]);
  expect(seen.balances).not.toEqual([]);
  expect(seen.consistency.witnesses.map(({ verdict }) => verdict)).toContain("holds");
  expect(seen.consistency.witnesses.filter(({ verdict }) => verdict === "broken")).toEqual([]);
  expect(seen.ifGone).toHaveLength(3);
  const { lines } = await app.ask("logs:read", { clusterId, mostLines: 2_000 });
  expect(new Set(lines.map(({ member }) => member)).size).toBe(3);
  return clusterId;
}

export async function recover(app: LabConsole, action: string, host: SiteHost): Promise<void> {
  expect(summarizeRun(await app.recover(`mysql/${action}`, host.name))).toBe("done");
}

import { describe, expect, it } from "vitest";
import { inspectProcesses, listProcesses, parseProcesses } from "../../../../main/fleet/discover/processes";
import { parseServiceControl, serializeServiceControl } from "../../../../main/engines/shared/control/service-control";
import "../../../../tools/setup/all-engines";

/** Redis 7.0.15 under supervisor 4.2.5 on Debian 12. Redis has overwritten its environment with its process title. */
const underSupervisor = (supervised: string): string => `process 214 190 redis-server
keeper supervisord
supervised ${supervised}
account redis
program /usr/bin/redis-check-rdb
cgroup 0::/system.slice/supervisor.service
arg /usr/bin/redis-server 0.0.0.0:6379 [cluster]
`;

it("supervisor's own systemd unit is never used to control one of its programs", () => {
  const controls = ["redis", "shop:redis", ""].map((name) => {
    const [process] = parseProcesses(underSupervisor(name));
    return process && parseServiceControl(serializeServiceControl(process.service));
  });
  expect(controls).toEqual([
    { kind: "supervisor", program: "redis" },
    { kind: "supervisor", program: "shop:redis" },
    null,
  ]);
});

it.each([
  ["timed-out", "deadline"],
  ["lost", "link-lost"],
])("reports a process listing that ended as %s, instead of the processes before that point", async (kind, error) => {
  const access = { node: "t2", run: () => Promise.resolve({ stdout: underSupervisor("redis"), ending: { kind } }) };
  await expect(listProcesses(access, ["redis-server"])).rejects.toMatchObject({ kind: error, node: "t2" });
});

it.each([
  ["Darwin", "control/not-linux"],
  ["Linux", "control/proc-not-mounted"],
])("a host that runs %s without /proc is not blamed on hidepid", async (system, code) => {
  const run = () => Promise.resolve({ stdout: `system ${system}\n`, ending: { kind: "exited", code: 0 } });
  expect(await inspectProcesses({ node: "t2", run }, ["etcd"])).toEqual({
    processes: [],
    problems: [{ code, facts: { node: "t2", system } }],
  });
});

describe("a server whose systemd unit is still starting", () => {
  const cgroup = "/system.slice/db.service";
  const listRows = (rows: string[]) =>
    ["20 1 postgres", ...rows].map((row) => `row\t${row.replace(/ (\d+) /, `\t$1\t-\t${cgroup}\t`)}\n`).join("");
  const server = `process 20 1 postgres\naccount postgres\ncwd /srv\ncgroup 0::${cgroup}\narg /usr/bin/postgres\n`;
  const helpers = ["18 1 pg_ctlcluster", "21 18 psql"];

  it.each([
    ["is controlled by the unit while the start command runs", 18, helpers, helpers, "systemd"],
    ["is controlled by the unit if the start command ends during discovery", 0, helpers, [], "systemd"],
    ["is not, if another program stays in the unit", 18, [...helpers, "30 1 nginx"], ["30 1 nginx"], "plain"],
    ["is not, if the command started a second server", 18, [...helpers, "30 18 postgres"], ["30 1 postgres"], "plain"],
  ])("%s", async (_, controlPid, first, later, kind) => {
    const listings = [listRows(first) + server, listRows(later)];
    const run = ({ argv }) => {
      const shown = argv.includes("ControlPID") ? `MainPID=0\nControlPID=${controlPid}\n` : "MainPID=0\n";
      const stdout = argv[0] === "systemctl" ? shown : listings.shift();
      return Promise.resolve({ stdout, stderr: "", ending: { kind: "exited", code: 0 } });
    };
    expect(
      await listProcesses({ node: "p1", run, ready: () => Promise.resolve(), state: () => ({ state: "ready" }) }, [
        "postgres",
      ]),
    ).toMatchObject([{ service: { kind } }]);
  });
});

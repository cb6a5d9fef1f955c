import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { redisTlsLogin } from "../../tools/lab/clusters/redis-tls";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { openLabConsole, summarizeFindings, type LabConsole } from "../../tools/lab/console";

const why = checkLabRequirements();

const sets = [
  { recipe: "redis-tls", hosts: ["c1", "c2", "c3"], members: ["c1", "c2", "c3"], services: ["Redis"] },
  // A sentinel has its own certificate and password, independent of the data server on the same host.
  {
    recipe: "sentinel-tls",
    hosts: ["u1", "u1", "u2", "u2", "u3", "u3"],
    members: ["u1", "u1:6379", "u2", "u2:6379", "u3", "u3:6379"],
    services: ["Redis", "Redis Sentinel"],
  },
];

describe.skipIf(why !== null).each(sets)(`$recipe on the lab, with TLS only ${why ?? ""}`, (set) => {
  let lab: Lab;
  let console: LabConsole;

  beforeAll(async () => {
    lab = await startLab(set.recipe);
    console = openLabConsole(lab.sshConfigPath, redisTlsLogin.password);
  });
  afterAll(async () => {
    await console.close();
    await lab.stop();
  });

  const find = (user: string) =>
    console.ask("discovery:start", {
      discoveryId: user,
      login: { host: set.hosts[0] ?? "" },
      service: { user, certFile: "", keyFile: "" },
    });

  it("discovers and reads the whole cluster from one host with its ACL user and a single password prompt", async () => {
    const found = await find(redisTlsLogin.user);
    expect(found.problems).toEqual([]);
    // Each server's certificate is reported the first time it is seen.
    expect(found.notes.map(({ code }) => code)).toEqual(set.hosts.map(() => "discover/certificate"));
    const [cluster] = found.clusters;
    if (cluster === undefined) throw new Error("no cluster was found");
    expect(cluster.members.map(({ member, settings }) => [member, settings.tls]).sort()).toEqual(
      set.members.map((member) => [member, true]),
    );
    await console.keep(cluster, "secured");
    const seen = await console.until((now) => now.members.every(({ role }) => role.state === "known"));
    expect(summarizeFindings(seen).filter((code) => /NotRead|Unread|Refus/.test(code))).toEqual([]);
    const asked = console.asked.flatMap((one) => (one.kind === "engine-password" ? [one.engine] : []));
    expect([console.asked.length, asked.sort()]).toEqual([set.services.length, set.services]);
  });

  it("reports what is missing if discovery uses the wrong user", async () => {
    const found = await find("");
    expect(found.clusters).toEqual([]);
    expect([...new Set(found.problems.map(({ code }) => code))]).toEqual(["discover/password-rejected"]);
  });
});

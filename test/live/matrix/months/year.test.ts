// Four clusters go through a year's changes under one `watch`. The operator runs only the commands that `status` names.
// After each change a server crashes, and the suggested action must recover it.
import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { createInstallation } from "../../../../tools/lab/installation";
import { checkLabRequirements, startLab } from "../../../../tools/lab/start-lab";
import { startReceiver } from "../../../unit/reporting/alerts/receiver";
import { clusters, passwords } from "./year-clusters";

const patient = { timeout: 300_000, interval: 8_000 };
const recipes = clusters.map(({ recipe }) => recipe);
const whyNot = checkLabRequirements(...recipes);
const passwordByCluster = new Map(clusters.map(({ name }) => [name, passwords.first]));
let lab;
let evenkeel;

const ask = async (...words) => JSON.parse(await evenkeel.run(...words, "--json"));

function writePasswordFile() {
  const lines = [...passwordByCluster].map(([name, password]) => `${name}:*:*:${password}\n`);
  writeFileSync(process.env.EVENKEEL_PASSWORD_FILE, lines.join(""), { mode: 0o600 });
}

/** Returns the first group of the pattern, once `status` prints it. */
function waitForAdvice({ name }, pattern) {
  return vi.waitFor(async () => {
    const status = await evenkeel.run("status", name);
    expect(status, status).toMatch(pattern);
    return pattern.exec(status)[1];
  }, patient);
}

async function followAdvice(cluster, pattern) {
  await runAdvice(await waitForAdvice(cluster, pattern));
}

async function runAdvice(command) {
  console.log(`$ evenkeel ${command}\n${await evenkeel.run(...command.split(" "))}`);
}

function waitUntilHealthy({ name, hosts }, settings = {}, memberCount = 3) {
  return vi.waitFor(async () => {
    const [{ findings }] = (await ask("status", name)).clusters;
    // A server that was still starting when its host was read is not followed without the operator's word.
    const contradiction = findings.find(({ code }) => code === "discover/SettingsContradicted");
    if (contradiction) await runAdvice(/evenkeel (discover \w+)/.exec(contradiction.remedy)[1]);
    expect(findings.filter(({ level }) => level !== "watch").map(({ text }) => text)).toEqual([]);
    const saved = (await ask("settings", name)).settings;
    expect([...new Set(saved.map(({ member }) => member))]).toEqual(hosts.slice(0, memberCount));
    const second = saved.filter(({ member }) => member === hosts[1]).map((one) => [one.name, one.value]);
    expect(Object.fromEntries(second)).toMatchObject(settings);
  }, patient);
}

async function recoverCrash(cluster, host) {
  await lab.faults.kill(host, cluster.unit);
  const words = (await waitForAdvice(cluster, new RegExp(`evenkeel (recover \\S+ \\S+ ${host})`))).split(" ");
  // The plan can change while the other servers notice the crash.
  const run = await vi.waitFor(async () => {
    const { plan, blockers } = await ask(...words, "--dry-run");
    expect(plan?.fingerprint, JSON.stringify(blockers)).toBeDefined();
    const result = await ask(...words, "--fingerprint", plan.fingerprint, "--confirm", plan.confirmation ?? "yes");
    expect(result.run?.state ?? "refused", JSON.stringify({ ...result, plan: null })).not.toBe("refused");
    return result.run;
  }, patient);
  expect(run.state, JSON.stringify(run.verdict)).toBe("done");
  expect(await lab.run(host, `systemctl is-active ${cluster.unit}`)).toBe("active\n");
  await evenkeel.run("runs", "acknowledge", run.runId);
}

const changes = {
  upgrade: async (cluster) => waitUntilHealthy(cluster, await cluster.upgrade(lab)),
  "rotated password": async (cluster) => {
    const printedLength = evenkeel.readOutput().length;
    await cluster.rotatePassword(lab);
    const rejection = new RegExp(`on (${cluster.hosts.join("|")}) rejected the password`);
    await vi.waitFor(() => expect(evenkeel.readOutput().slice(printedLength)).toMatch(rejection), patient);
    passwordByCluster.set(cluster.name, passwords.second);
    writePasswordFile();
    await waitUntilHealthy(cluster);
  },
  "new member": async (cluster) => {
    await cluster.join(lab);
    await followAdvice(cluster, /evenkeel (discover \S+)$/m);
    await waitUntilHealthy(cluster, {}, 4);
  },
  "retired member": async (cluster) => {
    await cluster.retire(lab);
    await lab.faults.switchOff(cluster.hosts[3]);
    await followAdvice(cluster, /evenkeel (discover \S+ --remove \S+)/);
    await waitUntilHealthy(cluster);
  },
  "moved directory": async (cluster) => waitUntilHealthy(cluster, await cluster.moveDirectory(lab)),
  "new port": async (cluster) => waitUntilHealthy(cluster, await cluster.changePort(lab)),
};

async function runYear(cluster) {
  const { name, hosts, user, entered } = cluster;
  await cluster.prepare?.(lab);
  console.log(await evenkeel.run("add", hosts[0], "--name", name, ...(user ? ["--service-user", user] : [])));
  if (entered) await evenkeel.run("settings", name, ...entered);
  await waitUntilHealthy(cluster);
  for (const [title, change] of Object.entries(changes)) {
    console.log(`${new Date().toISOString()} ${name}: ${title}`);
    await change(cluster);
    const isJoined = title === "new member";
    await recoverCrash(cluster, hosts[isJoined ? 3 : 1]);
    await waitUntilHealthy(cluster, {}, isJoined ? 4 : 3);
  }
}

describe.skipIf(whyNot !== null)(`a year of changes ${whyNot ?? ""}`, () => {
  beforeAll(async () => {
    lab = await startLab(recipes);
    evenkeel = createInstallation(lab.sshConfigPath);
    vi.stubEnv("EVENKEEL_PASSWORD_FILE", `${evenkeel.directory}/passwords`);
    writePasswordFile();
  }, 600_000);

  afterAll(async () => {
    await evenkeel?.close();
    await lab?.stop();
  });

  it("recovers a crash after each change", { timeout: 1_800_000 }, async () => {
    const receiver = await startReceiver();
    writeFileSync(`${evenkeel.directory}/url`, receiver.url);
    await evenkeel.run("alerts", "add", "ops", "webhook", "--url", `file:${evenkeel.directory}/url`);
    await evenkeel.startWatch();
    // One cluster's failure does not end the year of the others.
    const years = await Promise.allSettled(clusters.map(runYear));
    const alerts = receiver.requests.flatMap(({ json }) => json.events).filter(({ type }) => type === "firing");
    console.log(
      evenkeel.readOutput(),
      ...alerts.map((one) => `\n${one.cluster} ${one.level}: ${one.title} ${one.remedy}`),
    );
    expect(years.filter(({ status }) => status === "rejected")).toEqual([]);
  });
});

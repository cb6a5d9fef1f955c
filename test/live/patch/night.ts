// A lab with writing clients, `watch` and an alert channel, whose hosts come back when they reboot.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { expect, onTestFinished, vi } from "vitest";
import { startClient } from "../../../tools/drill/referee/client";
import { refereeTargets } from "../../../tools/drill/referee/targets";
import { findInitProcess } from "../../../tools/lab/hosts/host";
import { createInstallation } from "../../../tools/lab/installation";
import { startLab } from "../../../tools/lab/start-lab";
import { startReceiver } from "../../unit/reporting/alerts/receiver";

export const patient = { timeout: 300_000, interval: 2_000 };
export const sharedHosts = ["p1", "p2", "p3"];
export const sharedTargets = [
  refereeTargets.postgresql,
  { ...refereeTargets["redis-sentinel"], hosts: sharedHosts, prepare: async () => {} },
];

/** A lab host powers off when it reboots. Those in the returned set stay off. */
export function keepPowered(lab) {
  const keptOff = new Set();
  const ending = new AbortController();
  const powering = (async () => {
    for (; !ending.signal.aborted; await pause(2_000))
      for (const host of lab.hosts)
        if (!keptOff.has(host.name) && findInitProcess(lab.record, host) === null) await lab.faults.switchOn(host.name);
  })();
  onTestFinished(() => {
    ending.abort();
    return powering;
  }, 120_000);
  return keptOff;
}

/** The result is printed before the preflight check, which takes longer than a patch and is not needed. */
async function addClusters(evenkeel, host) {
  const [program, ...words] = evenkeel.buildCommand("add", host, "--json");
  const child = spawn(program, words);
  await once(child.stdout, "data");
  child.kill();
}

export async function openNight(recipes, targets, prepare = async (_lab) => {}) {
  const lab = await startLab(recipes);
  const evenkeel = createInstallation(lab.sshConfigPath);
  onTestFinished(async () => {
    console.log(evenkeel.readOutput());
    await evenkeel.close();
    await lab.stop();
  }, 120_000);
  const run = async (...words) => {
    const result = await evenkeel.runWithExitCode(...words);
    console.log(`$ evenkeel ${words.join(" ")} [${result.code}]\n${result.text}`);
    return result;
  };
  const ask = async (...words) => JSON.parse(await evenkeel.run(...words, "--json"));
  await prepare(lab);
  for (const target of targets) await target.prepare(lab);
  for (const host of lab.hosts.filter(({ name }) => name.endsWith("1"))) await addClusters(evenkeel, host.name);
  const { clusters } = await ask("list");
  const nameOf = (engine) => clusters.find((one) => one.engine === engine).name;
  const receiver = await startReceiver();
  writeFileSync(`${evenkeel.directory}/url`, receiver.url);
  await evenkeel.run("alerts", "add", "ops", "webhook", "--url", `file:${evenkeel.directory}/url`);
  const clients = targets.map((target) => ({ ...startClient(lab, target), target, name: nameOf(target.engine) }));
  onTestFinished(() => Promise.all(clients.map((one) => one.stop())), 120_000);
  const waitUntilHealthy = () =>
    vi.waitFor(
      async () => {
        const findings = (await ask("status")).clusters.flatMap((one) => one.findings);
        const faults = findings.filter(({ level }) => level !== "watch");
        expect(faults.map(({ text }) => text)).toEqual([]);
      },
      { ...patient, interval: 8_000 },
    );
  await waitUntilHealthy();
  await evenkeel.startWatch();
  return {
    lab,
    evenkeel,
    clients,
    run,
    ask,
    nameOf,
    waitUntilHealthy,
    keptOff: keepPowered(lab),
    onAll: (script) => Promise.all(lab.hosts.map(async ({ name }) => (await lab.run(name, script)).trim())),
    listEvents: (type) =>
      receiver.requests
        .flatMap(({ json }) => json.events)
        .filter((one) => one.type === type)
        .map(({ level, title }) => `${level} ${title}`),
    expectNoWriteLost: async () => {
      for (const client of clients) {
        const host = await client.waitForWrite();
        expect(host, client.name).not.toBeNull();
        expect((await client.countMissingRows(host)).min, client.name).toBe(0);
        console.log(`${client.name}: all ${client.listWrites().length} acknowledged writes are kept`);
      }
    },
  };
}

/** Lists the times in which a client wanted to write and got no acknowledgement, longest first. */
function listPauses({ target, listWrites }) {
  const times = listWrites().map(({ acknowledgedAt }) => performance.timeOrigin + acknowledgedAt);
  return times
    .slice(1)
    .map((endAt, at) => ({ endAt, lengthMs: Math.round(endAt - times[at] - (target.writeIntervalMs ?? 200)) }))
    .sort((one, other) => other.lengthMs - one.lengthMs);
}

/** Each reported interruption must match the client's longest pause at that time, and no other pause may be long. */
export function expectRefereeToAgree({ clients }, { interruptions, approvedAt }) {
  const format = ({ endAt, lengthMs }) => `${lengthMs} ms until ${new Date(endAt).toISOString().slice(11, 19)}`;
  for (const client of clients) {
    const { name, target } = client;
    const slackMs = 3_000 + 2 * (target.writeIntervalMs ?? 200);
    let pauses = listPauses(client).filter(({ endAt }) => endAt > approvedAt);
    const own = interruptions.filter((one) => one.name === name);
    for (const [index, { at, length }] of own.entries()) {
      const untilMs = Math.min(at + (length.durationMs ?? 0) + 60_000, own[index + 1]?.at ?? Infinity);
      const seen = pauses.find(({ endAt }) => endAt > at && endAt < untilMs);
      pauses = pauses.filter((one) => one !== seen);
      console.log(
        `${name}: reported ${length.isBelowResolution ? "under " : ""}${length.durationMs} ms, seen ${format(seen)}`,
      );
      const excessMs = seen.lengthMs - length.durationMs;
      expect.soft(length.isBelowResolution ? excessMs : Math.abs(excessMs), name).toBeLessThan(slackMs);
    }
    console.log(`${name}: the longest other pauses were ${pauses.slice(0, 5).map(format).join(", ")}`);
    expect.soft(pauses[0].lengthMs, name).toBeLessThan(slackMs);
  }
}

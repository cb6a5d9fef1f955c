// A month of routine work and faults under one `watch`, judged by what its default channel gets.
import { writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { expect, onTestFailed, onTestFinished } from "vitest";
import { readUntil } from "../../../tools/drill/reader";
import { startClient } from "../../../tools/drill/referee/client";
import { getRefereeTarget } from "../../../tools/drill/referee/targets";
import { createInstallation } from "../../../tools/lab/installation";
import { startLab } from "../../../tools/lab/start-lab";
import { startReceiver } from "../../unit/reporting/alerts/receiver";
import { chores } from "./chores";
import { days } from "./days";

const patient = { timeout: 300_000, interval: 1_000 };
/** An alert waits six seconds for others that could share its message. */
const deliveryMs = 8_000;
/** Each test file has a network namespace of its own. */
const metricsPort = "9464";

export async function expectQuietMonth(recipes) {
  const lab = await startLab(recipes);
  const evenkeel = createInstallation(lab.sshConfigPath);
  const receiver = await startReceiver();
  onTestFailed(() => console.log(evenkeel.readOutput()));
  onTestFinished(async () => {
    await evenkeel.close();
    await lab.stop();
  });
  writeFileSync(`${evenkeel.directory}/url`, receiver.url);
  await evenkeel.run("alerts", "add", "ops", "webhook", "--url", `file:${evenkeel.directory}/url`);
  await evenkeel.startWatch("--metrics-listen", metricsPort);
  // One cluster's failure does not end the month of the others.
  const months = await Promise.allSettled(recipes.map((recipe) => runDays({ lab, evenkeel, receiver, recipe })));
  expect(months.filter(({ status }) => status === "rejected")).toEqual([]);
}

async function runDays({ lab, evenkeel, receiver, recipe }) {
  const target = getRefereeTarget(recipe);
  await target.prepare(lab);
  const client = startClient(lab, { writeIntervalMs: 500, ...target });
  onTestFinished(() => client.stop());
  await addClusters(evenkeel, target, recipe);
  const listEvents = () => receiver.requests.flatMap(({ json }) => json.events).filter((one) => one.cluster === recipe);
  const site = { lab, evenkeel, recipe, target, client, chores: chores[recipe], ...createOperator(evenkeel, recipe) };
  await settle(site);

  for (const day of days) {
    const earlierCount = listEvents().length;
    const listToday = (...types) =>
      listEvents()
        .slice(earlierCount)
        .filter(({ type }) => types.includes(type));
    const leader = await readUntil(() => client.findLeader(), Boolean, patient.timeout);
    await day.run({
      ...site,
      leader,
      replica: target.hosts.find((host) => host !== leader),
      settle: () => settle(site),
      waitForAlert: () => expect.poll(() => listToday("firing"), patient).not.toEqual([]),
    });
    await settle(site);
    await pause(deliveryMs);
    const fired = listToday("firing");
    console.log(
      [`${recipe}: ${day.name}`, ...fired.map(({ level, title, remedy }) => `  ${level}: ${title} ${remedy}`)].join(
        "\n",
      ),
    );
    expect
      .soft(
        fired.map(({ level }) => level),
        `${recipe}: ${day.name}`,
      )
      .toEqual(day.sends);
    await expect
      .poll(() => listToday("resolved", "withdrawn").length, patient)
      .toBeGreaterThanOrEqual(day.sends.length);
  }
  console.log(await evenkeel.run("incidents", recipe));
}

/** Names the cluster after its recipe. HDFS comes with a ZooKeeper ensemble, which is a cluster of its own. */
async function addClusters(evenkeel, { hosts, engine }, recipe) {
  const { clusters } = JSON.parse(await evenkeel.run("add", hosts[0], "--name", hosts[0], "--json"));
  await evenkeel.run("rename", clusters.find((one) => one.engine === engine).name, recipe);
}

/** Waits until the client finds every server working, and a poll after that finds nothing to alert about. */
async function settle({ recipe, client, target }) {
  await expect.poll(() => client.listWorkingParts(), patient).toHaveLength(target.partCount);
  const workingAtSeconds = Date.now() / 1000;
  const listSamples = async (name) => {
    const text = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
    return text.split("\n").filter((line) => line.startsWith(`evenkeel_${name}{cluster="${recipe}"`));
  };
  const readPollSeconds = async () => Number((await listSamples("last_poll_timestamp_seconds"))[0]?.split(" ").at(-1));
  const listProblems = async () => (await listSamples("findings")).filter((line) => !line.includes('level="watch"'));
  await expect.poll(readPollSeconds, patient).toBeGreaterThan(workingAtSeconds);
  await expect.poll(listProblems, patient).toEqual([]);
}

function createOperator(evenkeel, recipe) {
  const ask = async (...words) => JSON.parse(await evenkeel.run(...words, "--json"));
  return {
    findTarget: async (wanted, host) => {
      const { actions } = await ask("actions", recipe);
      return actions.find(({ action, target }) => action === wanted && target.includes(host)).target;
    },
    approve: async (...words) => {
      const planned = await ask(...words, "--dry-run");
      expect(planned.outcome, JSON.stringify(planned)).toBe("planned");
      const result = await ask(...words, "--fingerprint", planned.plan.fingerprint);
      expect(result.outcome, JSON.stringify([result.blockers, result.error, result.run?.verdict])).toBe("done");
      await evenkeel.run("runs", "acknowledge", result.run.runId);
    },
  };
}

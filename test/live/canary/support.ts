// Opens a lab with `watch`, a webhook and an installed canary, as an administrator would.
import { writeFileSync } from "node:fs";
import { expect, onTestFinished } from "vitest";
import { createInstallation } from "../../../tools/lab/installation";
import { startLab } from "../../../tools/lab/start-lab";
import { startReceiver } from "../../unit/reporting/alerts/receiver";

/** Most attempts start the command line, which takes about a second of CPU time. */
export const patient = { timeout: 90_000, interval: 3_000 };

/** The cluster is named `c`. `prepare` runs before Evenkeel first sees it. */
export async function openCanaryLab(recipe, firstHost, { prepare } = {}) {
  const lab = await startLab(recipe);
  const evenkeel = createInstallation(lab.sshConfigPath);
  const receiver = await startReceiver();
  onTestFinished(async () => {
    await evenkeel.close();
    await lab.stop();
  });
  await prepare?.(lab);
  writeFileSync(`${evenkeel.directory}/url`, receiver.url);
  await evenkeel.run("alerts", "add", "ops", "webhook", "--url", `file:${evenkeel.directory}/url`);
  await evenkeel.run("add", firstHost, "--name", "c");

  const readJson = async (...words) => JSON.parse(await evenkeel.run(...words, "--json"));
  /** Runs a recovery by the fingerprint of its plan, acknowledges it, and returns its JSON result. */
  async function approve(...words) {
    const planned = await readJson(...words, "--dry-run");
    if (planned.outcome !== "planned") return planned;
    const { fingerprint, confirmation } = planned.plan;
    const result = await readJson(
      ...words,
      "--fingerprint",
      fingerprint,
      ...(confirmation ? ["--confirm", confirmation] : []),
    );
    if (result.run) await evenkeel.run("runs", "acknowledge", result.run.runId);
    return result;
  }
  const readStatus = async () => (await readJson("status", "c")).clusters[0];
  /** What the canary of `watch` has last found. */
  const readCanary = async () => (await readStatus()).clientCheck?.canary;
  const expectWriting = () => expect.poll(readCanary, patient).toMatchObject({ state: "writing" });

  return {
    lab,
    evenkeel,
    readJson,
    approve,
    readStatus,
    readCanary,
    expectWriting,
    listFired: () => receiver.requests.flatMap(({ json }) => json.events).filter(({ type }) => type === "firing"),
    installAndWatch: async () => {
      expect(await approve("clients", "install-canary", "c")).toMatchObject({ outcome: "done" });
      await evenkeel.startWatch();
      await expectWriting();
    },
    expectRemoval: async () => {
      expect(await approve("clients", "remove-canary", "c")).toMatchObject({ outcome: "done" });
      await expect.poll(readCanary, patient).toBeNull();
    },
  };
}

// Every command is a fresh process, which has never seen the replication work.
import { expect, onTestFinished } from "vitest";
import { splitShellWords } from "../../contract/logic/shell-words";
import { startLab, type Lab } from "../../tools/lab/start-lab";
import { openCli, runPlanWithCli, type Cli } from "./installations/built-cli";

export const patiently = { timeout: 180_000, interval: 3_000 };
export const slow = { timeout: 540_000 };

export async function addCluster(recipe: string, prepare?: (lab: Lab) => Promise<unknown>) {
  const lab = await startLab(recipe);
  onTestFinished(() => lab.stop());
  await prepare?.(lab);
  const cli = openCli(lab.sshConfigPath);
  await cli("add", lab.hosts[0].name, "--name", "my orders");
  const { clusters } = JSON.parse(await cli("status", "my orders", "--json"));
  const leader = clusters[0].members.find(({ role }) => /^(leader|master|primary|active)$/.test(role)).node;
  return { lab, cli, leader };
}

/** Waits until `status` prints a recovery's command after `lead`, and returns the command's arguments. */
export async function waitForCommand(cli: Cli, lead: RegExp): Promise<readonly string[]> {
  const pattern = new RegExp(`${lead.source}[^]*?evenkeel (recover .*)`);
  let output = "";
  await expect.poll(async () => (output = await cli("status", "my orders")), patiently).toMatch(pattern);
  return splitShellWords(pattern.exec(output)[1], false);
}

export async function failOverAsPrinted(recipe: string, failover: string, prepare?: (lab: Lab) => Promise<unknown>) {
  const { lab, cli, leader } = await addCluster(recipe, prepare);
  await lab.faults.switchOff(leader);
  expect(await cli("status", "my orders")).toMatch(
    // HDFS confirms the outage itself once its DataNodes have missed enough heartbeats.
    new RegExp(`\\[critical\\] (${leader} is probably down\\..*cannot connect to it either|.*${leader}:namenode)`),
  );
  const command = await waitForCommand(cli, /\[critical\]/);
  expect(command.slice(0, 3)).toEqual(["recover", "my orders", failover]);
  await runPlanWithCli(cli, ...command);
  return { cli, leader };
}

import { clusterRecipes } from "./clusters/recipes";
import { clientHostName } from "./faults/network-faults";
import { faultCommands } from "./faults/fault-commands";
import { stopLab } from "./hosts/lab-supervisor";
import { removeDeadLabs, listRunningLabs, checkoutDirectory, type LabRecord } from "./hosts/labs";
import { openLab, startLab, type Lab } from "./start-lab";

const commands: readonly (readonly [string, string])[] = [
  [
    "up CLUSTER...",
    `start clusters and wait until they are healthy: ${clusterRecipes.map((one) => one.name).join(", ")}`,
  ],
  ["status", "list the running labs with their hosts and addresses"],
  ["run HOST COMMAND", "run a command as root on a host, even if SSH to the host is broken"],
  ["down", "stop the labs that `up` started and remove the files of dead labs"],
  ...faultCommands.map((verb) => [`${verb.name} ${verb.takes}`, verb.does] as const),
];
const usage = commands.map(([args, does]) => `npm run lab ${args.padEnd(36)}${does}`).join("\n");

async function main([verb, ...args]: readonly string[]): Promise<void> {
  if (verb === "up" && args.length > 0) return startClusters(args);
  if (verb === "status") return printStatus();
  if (verb === "down") return stopLabs();
  if (verb === "run" && args.length > 1) return runCommand(args[0] ?? "", args.slice(1).join(" "));
  const fault = faultCommands.find((one) => one.name === verb);
  if (fault !== undefined && args.length >= fault.takes.split(" ").filter((word) => /^[A-Z]/.test(word)).length)
    return fault.act(findLabWithHosts(args[0]?.split(",") ?? []).faults, args);
  console.error(usage);
  process.exitCode = 2;
}

async function startClusters(clusters: readonly string[]): Promise<void> {
  const lab = await startLab(clusters, { stays: true, say: (line) => console.log(line) });
  console.log(`Hosts: ${lab.hosts.map((host) => host.name).join(" ")}`);
  console.log(`ssh -F ${lab.sshConfigPath} ${lab.hosts[0]?.name ?? ""}`);
  console.log("`npm start` offers these hosts. `npm run lab down` stops them.");
}

function printStatus(): void {
  const labs = listRunningLabs();
  if (labs.length === 0) console.log("No lab is running.");
  for (const lab of labs) {
    console.log(
      `${lab.clusters.join(" ")}  ${lab.network}.0/24  ${lab.stays ? "" : "(held by the process that started it)  "}ssh -F ${lab.directory}/ssh_config`,
    );
    for (const host of lab.hosts) console.log(`  ${host.name.padEnd(4)} ${host.address}  ${host.cluster}`);
  }
}

async function stopLabs(): Promise<void> {
  const labs = listManualLabs();
  if (labs.length === 0) console.log("No lab started by `up` is running.");
  for (const lab of labs) {
    await stopLab(lab);
    console.log(`${lab.clusters.join(" ")} is down.`);
  }
  removeDeadLabs();
}

async function runCommand(host: string, command: string): Promise<void> {
  const ended = await findLabWithHosts([host]).attempt(host, command);
  process.stdout.write(ended.stdout);
  process.stderr.write(ended.stderr);
  process.exitCode = ended.code;
}

/** Returns the running lab that contains these hosts, or the first running lab if no host is named. */
function findLabWithHosts(hosts: readonly string[]): Lab {
  const named = hosts.filter((host) => host !== clientHostName);
  const [lab] = listManualLabs().filter((one) => named.every((name) => one.hosts.some((host) => host.name === name)));
  if (lab === undefined)
    throw new Error(`no lab that runs has ${named.join(" and ") || "any host"}; see \`npm run lab status\``);
  return openLab(lab);
}

/**
 * Lists the labs started with `npm run lab up` from this checkout. Labs that belong to running tests or other checkouts
 * are excluded.
 */
function listManualLabs(): readonly LabRecord[] {
  return listRunningLabs().filter((lab) => lab.stays && lab.checkout === checkoutDirectory);
}

main(process.argv.slice(2)).catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
});

// Starts an embedded cluster and prints what Evenkeel sees of it. A program of its own, so that another account can run it.
import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import { knownPrograms } from "../../../tools/setup/all-engines";
import { buildListProcessesScript, parseProcessListing } from "../../../main/fleet/discover/processes-listing";
import { bindArguments } from "../../../main/remote/ssh/script";
import { shellLauncherCommand } from "../../../main/remote/ssh/shell/launch";
import { startEmbeddedCluster, type SshServerKind } from "../../../tools/lab/embedded/embedded-cluster";
import { openTestCore } from "../core/open-core";

const lab = await startEmbeddedCluster({ sshServers: process.argv[2] as SshServerKind });
const core = openTestCore(lab.sshConfigPath);
try {
  const { members } = await core.add("keel-2", "postgresql", "demo");
  const ssh = spawn("ssh", ["-F", lab.sshConfigPath, "keel-1", shellLauncherCommand]);
  ssh.stdin.end(`${bindArguments(buildListProcessesScript(knownPrograms), ["postgres"])}\n`);
  const { processes, table } = parseProcessListing(await text(ssh.stdout));
  console.log(
    JSON.stringify({
      seclusion: lab.seclusion,
      members: members.map(({ member, node }) => `${member} on ${node}`),
      programs: [...new Set(table.map(({ name }) => name))],
      cgroups: processes.flatMap(({ cgroups }) => cgroups),
    }),
  );
} finally {
  await core.close();
  await lab.stop();
}

import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { quoteShellArgs } from "../../../main/remote/ssh/quote";
import { refereeTargets } from "../../../tools/drill/referee/targets";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { checkProgramInstalled } from "../../../tools/setup/skipped-tests";
import { openNight } from "./night";

const whyNot = checkLabRequirements("postgresql") ?? checkProgramInstalled("ansible-playbook");
const isActive = "systemctl is-active postgresql@15-main || :";

/** Runs the manual's playbook as it stands. */
async function runPlaybook({ lab, evenkeel }, hosts) {
  const { directory } = evenkeel;
  // The lab has no logind, which the real `shutdown` needs.
  for (const host of hosts)
    await lab.run(host, "cd /sbin; rm shutdown; printf '#!/bin/sh\\nreboot\\n' >shutdown; chmod +x shutdown");
  writeFileSync(`${directory}/patch.yml`, /```yaml\n([^]*?)```/.exec(readFileSync("docs/maintenance.md", "utf8"))[1]);
  writeFileSync(`${directory}/hosts.ini`, `[databases]\n${hosts.join("\n")}\n`);
  writeFileSync(`${directory}/evenkeel`, `#!/bin/sh\nexec ${quoteShellArgs(evenkeel.buildCommand())} "$@"\n`, {
    mode: 0o755,
  });
  const env = {
    ...process.env,
    PATH: `${directory}:${process.env.PATH}`,
    LC_ALL: "C.UTF-8",
    ANSIBLE_SSH_ARGS: `-F ${lab.sshConfigPath}`,
  };
  const script = "ansible-playbook -i hosts.ini patch.yml </dev/null >log 2>&1; cat log";
  const { stdout } = await promisify(execFile)("sh", ["-c", script], { cwd: directory, env });
  console.log(stdout);
  return stdout;
}

it.skipIf(whyNot !== null)(
  "hosts are taken out and returned, again and by Ansible",
  { timeout: 1_200_000 },
  async () => {
    const night = await openNight(["postgresql"], [refereeTargets.postgresql]);
    const { lab, run, onAll, clients } = night;
    const exitCodeOf = async (...words) => (await run("patch", ...words)).code;

    expect([await exitCodeOf("take-out", "p3", "--yes"), await exitCodeOf("take-out", "p3", "--yes")]).toEqual([0, 0]);
    expect(await exitCodeOf("take-out", "p2", "--yes")).toBe(1);
    expect(await onAll(isActive)).toEqual(["active", "active", "inactive"]);
    expect([await exitCodeOf("return", "p3"), await exitCodeOf("return", "p3")]).toEqual([0, 0]);

    const boot = await lab.run("p1", "cat /proc/sys/kernel/random/boot_id");
    expect((await runPlaybook(night, ["p1", "p2"])).match(/ok=4 .*unreachable=0 +failed=0/g)).toHaveLength(2);
    expect(await lab.run("p1", "cat /proc/sys/kernel/random/boot_id")).not.toBe(boot);
    expect([await onAll(isActive), await clients[0].findLeader()]).toEqual([["active", "active", "active"], "p1"]);
    await night.expectNoWriteLost();
    expect(night.listEvents("firing")).toEqual([]);
  },
);

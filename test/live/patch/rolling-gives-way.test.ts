import { expect, it, onTestFinished, vi } from "vitest";
import { drillTargets } from "../../../tools/drill/targets";
import { createInstallation } from "../../../tools/lab/installation";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";
import { openNight, patient } from "./night";

const unit = "postgresql@15-main";
const command = "touch /root/begun; until test -e /root/go; do sleep 1; done; touch /root/ended";

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "without watch, a rolling restart with a command is a patch, and gives way to a failover from another terminal",
  { timeout: 400_000 },
  async () => {
    const lab = await startLab(["postgresql"]);
    const evenkeel = createInstallation(lab.sshConfigPath);
    onTestFinished(async () => {
      await evenkeel.close();
      await lab.stop();
    }, 120_000);
    const run = async (...words) => {
      const result = await evenkeel.runWithExitCode(...words);
      console.log(`$ evenkeel ${words.join(" ")} [${result.code}]\n${result.text}`);
      return result;
    };
    const ask = async (...words) => JSON.parse((await evenkeel.runWithExitCode(...words, "--json")).text);
    await drillTargets.postgresql.prepare(lab);
    await evenkeel.run("add", "p1", "--name", "c");

    const rolling = run("recover", "c", "rolling-restart", "--command", command, "--yes");
    const findBusyHost = async () => {
      for (const host of ["p2", "p3"]) if ((await lab.attempt(host, "test -e /root/begun")).code === 0) return host;
      throw new Error("The command has not begun.");
    };
    const busy = await vi.waitFor(findBusyHost, patient);
    const successor = busy === "p2" ? "p3" : "p2";
    await lab.faults.kill("p1", unit);

    const { plan } = await ask("failover", "c", successor, "--dry-run");
    const failover = await run("failover", "c", successor, "--fingerprint", plan.fingerprint);
    expect(failover.code).toBe(0);
    expect((await ask("runs")).operations).toMatchObject([{ kind: "patch" }]);

    await lab.run(busy, "touch /root/go");
    expect((await rolling).code).not.toBe(0);
    await lab.run(busy, `test -e /root/ended && systemctl is-active ${unit}`);
    expect((await lab.attempt(successor, "test -e /root/begun")).code).toBe(1);
  },
);

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "a rolling restart is paused, continued and reported by the ID of its operation",
  { timeout: 400_000 },
  async () => {
    const { lab, run, ask } = await openNight(["postgresql"], []);
    const [{ name }] = (await ask("list")).clusters;
    // The first server's start waits for the test.
    const dropIn = `/run/systemd/system/${unit}.service.d`;
    await lab.run(
      "p2",
      `mkdir -p ${dropIn}; echo '[Service]\nExecStartPre=/bin/sh -c "${command}"' >${dropIn}/wait.conf; systemctl daemon-reload`,
    );
    const rolling = run("recover", name, "rolling-restart", "--yes");
    await vi.waitFor(() => lab.run("p2", "test -e /root/begun"), patient);
    const [{ operationId }] = (await ask("runs")).operations;
    const id = operationId.slice(0, 8);
    expect((await run("runs")).text).toContain(`evenkeel runs stop ${id}`);
    expect((await run("runs", "stop", id)).code).toBe(0);
    for (const host of lab.hosts) await lab.run(host.name, "touch /root/go");
    expect((await rolling).code).toBe(2);
    expect((await run("runs", "show", id)).text).toContain(`evenkeel runs continue ${id}`);

    expect((await run("runs", "continue", id, "--yes")).code).toBe(0);
    expect(await ask("runs", "show", id)).toMatchObject({
      operation: { state: "done", owes: [] },
      runs: ["stopped", "done"].map((state) => ({ state, operationId })),
    });
    expect((await ask("runs")).operations).toEqual([]);
  },
);

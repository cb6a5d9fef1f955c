import { expect, it, onTestFinished, vi } from "vitest";
import { drillTargets } from "../../../tools/drill/targets";
import { createInstallation } from "../../../tools/lab/installation";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";
import { openNight, patient } from "./night";

const unit = "postgresql@15-main";
const command = "touch /root/begun; until test -e /root/go; do sleep 1; done; touch /root/ended";

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "without watch, a rolling restart gives way to a failover from another terminal",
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
    expect(failover).toEqual({ code: 0, text: expect.stringContaining(`its command on ${busy}`) });
    expect(await rolling).toEqual({ code: 3, text: expect.stringContaining("left to finish") });
    expect((await ask("runs")).operations).toMatchObject([{ kind: "rolling-restart", owes: [{}] }]);
    await run("status", "c");

    const { actions } = await ask("actions", "c");
    const { name } = actions.find(({ target, isAvailable }) => target === busy && isAvailable);
    expect(await run("recover", "c", name, busy, "--yes")).toMatchObject({ code: 1 });
    await lab.run(busy, "touch /root/go");
    await vi.waitFor(() => lab.run(busy, "test -e /root/ended"), patient);
    expect(await run("recover", "c", name, busy, "--yes")).toMatchObject({ code: 0 });
  },
);

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "a rolling restart is paused, continued and reported by the ID of its operation",
  { timeout: 400_000 },
  async () => {
    const { lab, run, ask } = await openNight(["postgresql"], []);
    const [{ name }] = (await ask("list")).clusters;
    const rolling = run("recover", name, "rolling-restart", "--command", command, "--yes");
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

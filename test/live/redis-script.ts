import { expect } from "vitest";
import { listAvailableTargets, summarizeRun, type LabConsole } from "../../tools/lab/console";
import type { Lab } from "../../tools/lab/start-lab";

/** Blocks a host's server with a script that never ends, and expects `stop-script` to free it. */
export async function expectScriptStopped(lab: Lab, console: LabConsole, host: string): Promise<void> {
  const action = `${console.cluster().engine}/stop-script`;
  await lab.run(
    host,
    "redis-cli config set busy-reply-threshold 100; systemd-run -qG redis-cli eval 'while true do end' 0",
  );
  const blocked = await console.until((now) => listAvailableTargets(now, action).length > 0);
  expect(summarizeRun(await console.recover(action, listAvailableTargets(blocked, action)[0]))).toBe("done");
  expect(await lab.run(host, "redis-cli config set busy-reply-threshold 5000")).toBe("OK\n");
}

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Message } from "../../../../contract/i18n/message";
import { type AlertChannel, alertChannelDefaults } from "../../../../contract/model/alerts";
import { resolveSecrets } from "../../../reporting/alerts/secrets";
import { postJson } from "../../../reporting/alerts/services/http";
import { arePollsFinishing } from "../../../../contract/logic/level";
import { describeAttachError } from "../../attach/server-session";
import { type CommandContext, failCommand } from "../context";

const urlIntervalMs = 60_000;

/** Tells systemd's watchdog and a dead man's switch that polls are finishing. Returns a function that stops doing so. */
export async function startHeartbeats(context: CommandContext, source: string | undefined): Promise<() => void> {
  const { core, deps, translate } = context;
  const timers: NodeJS.Timeout[] = [];

  function repeat(intervalMs: number, send: () => Promise<Message | null>): void {
    let lastProblem = "";
    const beat = async (): Promise<void> => {
      const fleet = await core.handle("fleet:read", undefined);
      if (!fleet.ok || !arePollsFinishing(fleet.value, Date.now())) return;
      const problem = await send().catch(describeAttachError);
      const text = problem === null ? "" : translate(problem);
      if (text !== "" && text !== lastProblem) deps.err(`[heartbeat] ${text}`);
      lastProblem = text;
    };
    void beat();
    timers.push(setInterval(() => void beat(), intervalMs).unref());
  }

  if (source !== undefined) {
    const channel: AlertChannel = { ...alertChannelDefaults, name: "heartbeat", kind: "webhook", url: source };
    const resolved = await resolveSecrets(channel, {
      environment: process.env,
      readStored: () => Promise.resolve(null),
    });
    if ("problem" in resolved) return failCommand(context, resolved.problem);
    repeat(urlIntervalMs, async () => {
      const delivery = await postJson({ url: resolved.secrets.url, proxy: "", body: "{}" });
      return delivery.outcome === "delivered" ? null : delivery.reason;
    });
  }
  const watchdogMs = Number(process.env.WATCHDOG_USEC) / 1_000;
  // Node cannot write to a datagram socket of the file system.
  if (watchdogMs > 0)
    repeat(watchdogMs / 10, () => promisify(execFile)("systemd-notify", ["WATCHDOG=1"]).then(() => null));
  return () => timers.forEach(clearInterval);
}

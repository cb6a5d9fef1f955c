import { openLabConsole, runAllCleanups, type LabConsole } from "../lab/console";
import type { Lab } from "../lab/start-lab";
import type { Configuration, DrillTarget } from "./drill-target";
import { describeWrites, formatTime, readEvenkeelState } from "./evidence";
import { password } from "./targets";
import { withTimeout } from "./timeout";
import { startWriter, type Writer } from "./writer";

/** What a round opens here is closed after it, and is asked for evidence first if the round did not pass. */
export interface Stage {
  readonly lab: Lab;
  /** Adds a line to the round's log. */
  note(line: string): void;
  /** Opens an Evenkeel that watches. Without `savedIn` it is a new installation. */
  openConsole(savedIn?: string): LabConsole;
  startWriter(target: DrillTarget, configuration?: Configuration): Writer;
  addEvidence(name: string, collect: () => unknown): void;
  defer(cleanUp: () => Promise<unknown>): void;
}

const evidenceTimeoutMs = 30_000;

export function createStage(lab: Lab) {
  const log: string[] = [];
  const cleanups: (() => Promise<unknown>)[] = [];
  const collectors = new Map<string, () => unknown>();

  const stage: Stage = {
    lab,
    note: (line) => void log.push(`${formatTime(performance.now())} ${line}`),
    addEvidence: (name, collect) => void collectors.set(name, collect),
    defer: (cleanUp) => void cleanups.push(cleanUp),
    openConsole: (savedIn) => {
      const evenkeel = openLabConsole(lab.sshConfigPath, password, true, savedIn);
      let closing: Promise<void> | undefined;
      const close = (): Promise<void> => (closing ??= evenkeel.close());
      stage.addEvidence("evenkeel", () => (closing === undefined ? readEvenkeelState(evenkeel) : "stopped"));
      stage.defer(close);
      return { ...evenkeel, close };
    },
    startWriter: (target, configuration) => {
      const writer = startWriter(lab, target, configuration);
      stage.addEvidence("writes", () => describeWrites(writer.writes));
      stage.defer(() => writer.stop());
      return writer;
    },
  };

  /** A part that cannot be read is replaced by its error. */
  async function collectEvidence(): Promise<Readonly<Record<string, unknown>>> {
    const evidence: Record<string, unknown> = {};
    for (const [name, collect] of collectors)
      evidence[name] = await withTimeout(Promise.resolve().then(collect), evidenceTimeoutMs).catch(String);
    return evidence;
  }

  return { stage, log, collectEvidence, close: () => runAllCleanups(cleanups) };
}

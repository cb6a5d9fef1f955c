import type { LabFaults } from "../start-lab";

/** A subcommand of `npm run lab` that injects or removes a fault. */
export interface FaultCommand {
  readonly name: string;
  /** The argument names in capitals. Arguments in brackets are optional. */
  readonly takes: string;
  readonly does: string;
  act(faults: LabFaults, args: readonly string[]): Promise<void> | void;
}

/** Parses a comma-separated host list such as `r1,r2`. The name "desktop" stands for the client machine. */
const parseHostList = (args: string | undefined): readonly string[] => (args ?? "").split(",");

function parseNumber(what: string, argument: string | undefined): number {
  const value = Number(argument);
  if (argument === undefined || !Number.isFinite(value))
    throw new Error(`${what} must be a number, not ${argument ?? "nothing"}`);
  return value;
}

const defineCommand = (name: string, takes: string, does: string, act: FaultCommand["act"]): FaultCommand => ({
  name,
  takes,
  does,
  act,
});

export const faultCommands: readonly FaultCommand[] = [
  defineCommand("kill", "HOST SERVICE", "kill it and keep it dead", (faults, [host = "", service = ""]) =>
    faults.kill(host, service),
  ),
  defineCommand("crash", "HOST SERVICE", "kill it; its unit may start it again", (faults, [host = "", service = ""]) =>
    faults.kill(host, service, { restarts: true }),
  ),
  defineCommand("revive", "HOST SERVICE", "mend kill", (faults, [host = "", service = ""]) =>
    faults.revive(host, service),
  ),
  defineCommand("hang", "HOST SERVICE", "stop it in its tracks (SIGSTOP)", (faults, [host = "", service = ""]) =>
    faults.hang(host, service),
  ),
  defineCommand("resume", "HOST SERVICE", "mend hang", (faults, [host = "", service = ""]) =>
    faults.resume(host, service),
  ),
  defineCommand(
    "oom",
    "HOST SERVICE",
    "use up the memory until the kernel kills it",
    (faults, [host = "", service = ""]) => faults.exhaustMemory(host, service),
  ),
  defineCommand("freeze", "HOST", "stop every process of the host", (faults, [host = ""]) => faults.freeze(host)),
  defineCommand("thaw", "HOST", "mend freeze", (faults, [host = ""]) => faults.thaw(host)),
  defineCommand("off", "HOST", "cut its power", (faults, [host = ""]) => faults.switchOff(host)),
  defineCommand("on", "HOST", "boot it again", (faults, [host = ""]) => faults.switchOn(host)),
  defineCommand("stop-sshd", "HOST", "end sshd and its sessions", (faults, [host = ""]) => faults.stopSshd(host)),
  defineCommand("start-sshd", "HOST", "mend stop-sshd", (faults, [host = ""]) => faults.startSshd(host)),
  defineCommand(
    "partition",
    "HOST,... HOST,...",
    "silence between two groups; `desktop` is where SSH comes from",
    (faults, args) => faults.partition(parseHostList(args[0]), parseHostList(args[1])),
  ),
  defineCommand(
    "partition-one-way",
    "HOST,... HOST,...",
    "silence from the first group to the second",
    (faults, args) => faults.partitionOneWay(parseHostList(args[0]), parseHostList(args[1])),
  ),
  defineCommand("heal", "", "end all partitions", (faults) => faults.healPartitions()),
  defineCommand(
    "cut-port",
    "HOST PORT",
    "silence from that port of every host to this one; 0 mends",
    (faults, [host = "", port]) =>
      port === "0" ? faults.healPorts(host) : faults.cutPort(host, parseNumber("PORT", port)),
  ),
  defineCommand("lose", "HOST PERCENT", "lose packets to and from it; 0 mends", (faults, [host = "", percent]) =>
    percent === "0" ? faults.loseNoPackets(host) : faults.losePackets(host, parseNumber("PERCENT", percent)),
  ),
  defineCommand(
    "delay",
    "HOST MS [JITTER-MS]",
    "hold packets back, each way; 0 mends",
    (faults, [host = "", delay, jitter = "0"]) =>
      delay === "0"
        ? faults.delayNoPackets(host)
        : faults.delayPackets(host, parseNumber("MS", delay), parseNumber("JITTER-MS", jitter)),
  ),
  defineCommand("rate", "HOST KBIT", "let no more through a second; 0 mends", (faults, [host = "", kilobits]) =>
    kilobits === "0" ? faults.limitNoRate(host) : faults.limitRate(host, parseNumber("KBIT", kilobits)),
  ),
  defineCommand("slow", "HOST PERCENT", "give it that much of a processor; 0 mends", (faults, [host = "", percent]) =>
    percent === "0" ? faults.fullCpu(host) : faults.slowCpu(host, parseNumber("PERCENT", percent)),
  ),
  defineCommand("fill-disk", "HOST [DIRECTORY]", "fill its data disk", (faults, [host = "", disk]) =>
    faults.fillDisk(host, disk),
  ),
  defineCommand("free-disk", "HOST [DIRECTORY]", "mend fill-disk", (faults, [host = "", disk]) =>
    faults.freeDisk(host, disk),
  ),
  defineCommand(
    "skew",
    "HOST SECONDS",
    "let `date` be ahead, or behind with a minus; 0 mends",
    (faults, [host = "", seconds]) =>
      seconds === "0" ? faults.restoreClock(host) : faults.skewClock(host, parseNumber("SECONDS", seconds)),
  ),
  defineCommand(
    "garble",
    "HOST PROGRAM",
    "put bytes that are no text before its output",
    (faults, [host = "", program = ""]) => faults.garble(host, program),
  ),
  defineCommand("ungarble", "HOST PROGRAM", "mend garble", (faults, [host = "", program = ""]) =>
    faults.ungarble(host, program),
  ),
  defineCommand("greet", "HOST", "let login shells print a greeting", (faults, [host = ""]) =>
    faults.greetLogins(host),
  ),
  defineCommand("greet-nobody", "HOST", "mend greet", (faults, [host = ""]) => faults.greetNobody(host)),
];

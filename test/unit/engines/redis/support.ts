// Changes to recorded Redis responses that several tests share.
import { sharedDirectory } from "../../../../main/engines/shared/control/shared-directory";
import { engines } from "../../../../tools/setup/all-engines";

export const openEngine = (id: string) => engines.find((one) => one.id === id).open((engine) => engine);
export const findRecovery = (action: string) =>
  openEngine(action.split("/")[0]).recovery.actions.find((one) => one.action === action);

/** Replaces text in the responses whose `MEMBER PROBE` matches. */
export const replaceIn = (where: RegExp, from: RegExp | string, to: string) => (raw, probe, member) =>
  where.test(`${member} ${probe}`) ? raw.replace(from, to) : raw;

export const combine =
  (...changes) =>
  (raw, probe, member) =>
    changes.reduce((text, change) => change(text, probe, member), raw);

/** Some cases were recorded on empty servers. */
export const addKeys = replaceIn(/ info$/, /# Keyspace\\r\\n(?!db)/, "$&db0:keys=9,expires=0,avg_ttl=0\\r\\n");

export const setMinReplicas = (value: number) => (members) =>
  members.map((one) => ({ ...one, readings: { ...one.readings, replicasNeeded: { ...one.readings.info, value } } }));

/** Turns a stopped member into one whose process has been suspended for two polls. */
export const hang = (member: string) => (members) =>
  members.map((one) => {
    if (one.memberConfig.member !== member) return one;
    const { liveness, activity } = one.readings;
    const readAt = (takenAt: number) => ({
      liveness: {
        ...liveness,
        value: { kind: "running", pid: 77, isStopped: true, ageMs: null },
        evidence: { ...liveness.evidence, takenAt },
      },
      activity: {
        kind: "value",
        value: { pid: 77, ranMicroseconds: 1, clientCount: 1 },
        evidence: { ...activity.evidence, takenAt },
      },
    });
    const { takenAt } = liveness.evidence;
    return {
      ...one,
      readings: { ...one.readings, ...readAt(takenAt + 10_000) },
      previous: { ...(one.previous ?? one.readings), ...readAt(takenAt) },
    };
  });

/** Answers a plan's reads with these lines of the configuration scan, for a unit with these start options. */
export const answerLookups =
  (lines: readonly string[], options = "") =>
  (_node, { ask, parse, condense }) => {
    if (ask.kind !== "run") return null;
    if (ask.command.argv.includes(sharedDirectory))
      return { kind: "value", value: parse("size 4\nplace 1000 /var/lib/redis") };
    const text =
      ask.command.argv[0] === "systemctl"
        ? `/usr/bin/redis-server /etc/redis/redis.conf${options}`
        : [...lines, ask.command.argv.at(-1), "end"].join("\n");
    return { kind: "value", value: parse(condense?.(text) ?? text) };
  };

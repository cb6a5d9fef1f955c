import { parseArgs } from "node:util";
import { defaultAutoRecoveryDelaySeconds } from "../../contract/model/automatic";
import type { DrillKind } from "./kind";
import { automaticChoices, kindFlags, requireChoice, type RoundOptions } from "./options";

const commonFlags = {
  rounds: { type: "string" },
  minutes: { type: "string" },
  seed: { type: "string" },
  results: { type: "string" },
  summary: { type: "boolean" },
} as const;

export interface DrillCommand {
  readonly kind: string;
  readonly clusters: readonly string[];
  readonly firstSeed: number;
  /** For each cluster. */
  readonly roundCount: number;
  /** No round starts after this time. */
  readonly minutes: number;
  readonly resultsPath: string;
  readonly onlySummarizes: boolean;
  readonly options: RoundOptions;
}

type Values = ReturnType<typeof parseWords>["values"];

function parseWords(args: readonly string[]) {
  return parseArgs({ args, allowPositionals: true, options: { ...commonFlags, ...kindFlags } });
}

/** Throws an error that lists the valid choices, so that no lab starts for a mistyped command. */
export function parseDrillCommand(args: readonly string[], kinds: Readonly<Record<string, DrillKind>>): DrillCommand {
  const { values, positionals } = parseWords(args);
  const [name, ...clusters] = positionals;
  const kind = requireChoice("kind of drill", name, Object.keys(kinds));
  const { flags, clusters: known, describeRound } = kinds[kind];
  const foreign = Object.keys(values).find((flag) => flag in kindFlags && !flags.some((one) => one === flag));
  if (foreign !== undefined) throw new Error(`The drill "${kind}" does not take --${foreign}.`);
  if (clusters.length === 0 && values.summary !== true) throw new Error(`Name one or more of: ${known.join(", ")}.`);
  if (new Set(clusters).size < clusters.length) throw new Error("Name each cluster once.");
  const firstSeed = readNumber(values, "seed", 1);
  const options = readRoundOptions(values);
  for (const cluster of clusters) describeRound(requireChoice("cluster", cluster, known), firstSeed, options);
  return {
    kind,
    clusters,
    firstSeed,
    roundCount: readNumber(values, "rounds", values.minutes === undefined ? 10 : Infinity),
    minutes: readNumber(values, "minutes", Infinity),
    resultsPath: values.results ?? "artifacts/drill/rounds.jsonl",
    onlySummarizes: values.summary === true,
    options,
  };
}

function readRoundOptions(values: Values): RoundOptions {
  return {
    faults: values.fault ?? [],
    automatic: requireChoice("value of --automatic", values.automatic ?? "no-start", automaticChoices),
    noticeSeconds: readNumber(values, "notice", defaultAutoRecoveryDelaySeconds),
    lastsMs: readNumber(values, "lasts", 50) * 1000,
    hasFencing: values.fencing === true,
    hasCanary: values.canary === true,
    wantsStartCheck: values["no-start-check"] !== true,
    onlyFailsOver: values.failovers === true,
    event: values.event ?? null,
    weaknesses: values.weakness ?? [],
  };
}

function readNumber(
  values: Values,
  flag: "rounds" | "minutes" | "seed" | "notice" | "lasts",
  ifAbsent: number,
): number {
  const text = values[flag];
  if (text === undefined) return ifAbsent;
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${flag} takes a positive whole number, not "${text}".`);
  return Number(text);
}

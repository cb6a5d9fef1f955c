// The Capacity Scheduler has no validator for a file. These are the common mistakes that it rejects.
import { equalsIgnoreCase, splitCommaList, type HadoopConfiguration } from "../../../shared/hadoop/configuration";
import { isIntegerOrVariable } from "../../../shared/hadoop/start-files/faults";
import { createMistake, type Mistake } from "./mistakes";

export interface ConfiguredQueue {
  /** Such as `root.default`. */
  readonly path: string;
  readonly children: readonly ConfiguredQueue[];
  readonly read: (property: string) => string | null;
}

export type QueueSettings = Pick<HadoopConfiguration, "setting" | "names">;

export const queuePrefix = "yarn.scheduler.capacity.";

export function readQueueTree(setting: HadoopConfiguration["setting"], path = "root"): ConfiguredQueue {
  const read = (property: string): string | null => setting(`${queuePrefix}${path}.${property}`);
  const children = splitCommaList(read("queues") ?? "").map((name) => readQueueTree(setting, `${path}.${name}`));
  return { path, read, children };
}

export function listQueues(queue: ConfiguredQueue): readonly ConfiguredQueue[] {
  return [queue, ...queue.children.flatMap(listQueues)];
}

export function createsChildQueues({ read }: ConfiguredQueue): boolean {
  return ["auto-create-child-queue.enabled", "auto-queue-creation-v2.enabled", "reservable"].some((flag) =>
    equalsIgnoreCase(read(flag), "true"),
  );
}

/** Parses a number as Java does. Returns NaN for any other text. */
export function parseJavaFloat(text: string): number {
  return /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?[fd]?$/i.test(text) ? Number.parseFloat(text) : Number.NaN;
}

const isFloat = (text: string): boolean => !Number.isNaN(parseJavaFloat(text));
const isPercentage = (text: string): boolean => parseJavaFloat(text) >= 0 && parseJavaFloat(text) <= 100;
const isWeight = (text: string): boolean => text.endsWith("w") && isFloat(text.slice(0, -1));
const isCapacity = (text: string): boolean => isPercentage(text) || isWeight(text) || /^\[.*\]$/.test(text);

type ValueChecks = Readonly<Record<string, (text: string) => boolean>>;
const queueChecks: ValueChecks = {
  capacity: isCapacity,
  "maximum-capacity": (text) => isCapacity(text) || isFloat(text),
  state: (text) => /^(?:running|stopped)$/i.test(text),
};
const leafChecks: ValueChecks = {
  ...queueChecks,
  "ordering-policy": (text) => /^(?:fifo|fair)|\./.test(text),
  "maximum-allocation-mb": isIntegerOrVariable,
  "user-limit-factor": isFloat,
  "minimum-user-limit-percent": isFloat,
  "maximum-am-resource-percent": isFloat,
  "maximum-applications": isIntegerOrVariable,
};

/** The scheduler allows 0.05 percentage points, and adds the capacities with single precision. */
const sumTolerancePercent = 0.051;

export function listCapacityMistakes({ setting, names }: QueueSettings, isHadoop2: boolean): readonly Mistake[] {
  const root = readQueueTree(setting);
  const queues = listQueues(root);
  if (queues.some(({ path }) => path.includes("${"))) return [];
  if (root.children.length === 0 && !createsChildQueues(root))
    return [createMistake("yarn/file.setting-missing", { setting: `${queuePrefix}root.queues` })];
  const listRejected = (prefix: string, checks: ValueChecks): readonly Mistake[] =>
    Object.entries(checks).flatMap(([property, isValid]) => {
      const value = setting(`${prefix}${property}`);
      return value === null || value.includes("${") || isValid(value)
        ? []
        : [createMistake("yarn/file.value-rejected", { setting: `${prefix}${property}`, value })];
    });
  const labels = new Set(
    names.flatMap((name) => /\.accessible-node-labels\.([\w-]+)\.capacity$/.exec(name)?.[1] ?? []),
  );
  const needsSums = !equalsIgnoreCase(setting(`${queuePrefix}legacy-queue-mode.enabled`), "false");
  return [
    ...listRejected(queuePrefix, {
      "maximum-am-resource-percent": isFloat,
      "maximum-applications": isIntegerOrVariable,
    }),
    ...queues
      .slice(1)
      .flatMap(({ path, children }) =>
        listRejected(`${queuePrefix}${path}.`, children.length === 0 ? leafChecks : queueChecks),
      ),
    ...(needsSums
      ? queues.flatMap((queue) => ["", ...labels].flatMap((label) => checkCapacitySum(queue, label) ?? []))
      : []),
    ...queues.flatMap((parent) => parent.children.flatMap((queue) => listConflicts(setting, parent, queue, isHadoop2))),
    ...listMappingMistakes(setting, queues),
  ];
}

/** Returns a mistake if both settings are numbers and the first is larger. */
export function checkLimitOrder(setting: QueueSettings["setting"], minimum: string, maximum: string): Mistake | null {
  const [low, high] = [parseJavaFloat(setting(minimum) ?? ""), parseJavaFloat(setting(maximum) ?? "")];
  return high >= 0 && low > high ? createMistake("yarn/queues.limits", { minimum, maximum }) : null;
}

function listConflicts(
  setting: QueueSettings["setting"],
  parent: ConfiguredQueue,
  { path, read }: ConfiguredQueue,
  isHadoop2: boolean,
): readonly Mistake[] {
  const prefix = `${queuePrefix}${path}.`;
  const runsInStopped = equalsIgnoreCase(parent.read("state"), "stopped") && equalsIgnoreCase(read("state"), "running");
  return [
    ...["mb", "vcores"].map((unit) =>
      checkLimitOrder(setting, `${prefix}maximum-allocation-${unit}`, `yarn.scheduler.maximum-allocation-${unit}`),
    ),
    // Hadoop 2 compares shares of the whole cluster, which only the top level states directly.
    isHadoop2 && parent.path === "root"
      ? checkLimitOrder(setting, `${prefix}capacity`, `${prefix}maximum-capacity`)
      : null,
    !isHadoop2 && runsInStopped
      ? createMistake("yarn/file.value-rejected", { setting: `${prefix}state`, value: "RUNNING" })
      : null,
  ].filter((one) => one !== null);
}

/** `label` is a node label, or empty for the nodes without one. */
function checkCapacitySum({ path, children, read }: ConfiguredQueue, label: string): Mistake | null {
  const property = label === "" ? "capacity" : `accessible-node-labels.${label}.capacity`;
  if (label !== "" && read(property) === null) return null;
  const capacities = children.map((child) => child.read(property) ?? "0");
  if (capacities.some(isWeight) && capacities.some((text) => parseJavaFloat(text) > 0))
    return createMistake("yarn/queues.mixed", { queue: path });
  if (children.length === 0 || !capacities.every(isPercentage)) return null;
  const sum = capacities.reduce((total, text) => total + parseJavaFloat(text), 0);
  const hasShare =
    path === "root" ? !isWeight(read("capacity") ?? "") : parseJavaFloat(read("capacity") ?? "0") > sumTolerancePercent;
  const mayBeZero = label !== "" || !hasShare || equalsIgnoreCase(read("allow-zero-capacity-sum"), "true");
  if (Math.abs(sum - 100) <= sumTolerancePercent || (mayBeZero && sum <= sumTolerancePercent)) return null;
  return createMistake("yarn/queues.sum", {
    queue: label === "" ? path : `${path} (${label})`,
    sum: Number(sum.toFixed(2)),
  });
}

/** Checks mappings such as `u:alice:reports,g:etl:root.batch.night`. */
function listMappingMistakes(
  setting: HadoopConfiguration["setting"],
  queues: readonly ConfiguredQueue[],
): readonly Mistake[] {
  if (equalsIgnoreCase(setting(`${queuePrefix}mapping-rule-format`), "json")) return [];
  const name = `${queuePrefix}queue-mappings`;
  const mappings = splitCommaList(setting(name) ?? "").flatMap((line) => line.split(/\s*\n\s*/));
  const value = mappings.find((mapping) => !/^[ug]\s*:[^:]+:[^:]+$|\$\{/.test(mapping));
  if (value !== undefined) return [createMistake("yarn/file.value-rejected", { setting: name, value })];
  if (queues.some(createsChildQueues)) return [];
  const leaves = queues.filter(({ children }) => children.length === 0);
  return mappings
    .flatMap((mapping) => /^[ug]:[^:]+:([\w.-]+)$/.exec(mapping)?.[1] ?? [])
    .filter((queue) => !leaves.some(({ path }) => `.${path}`.endsWith(`.${queue}`)))
    .map((queue) => createMistake("yarn/queues.mapping", { queue }));
}

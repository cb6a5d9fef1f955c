import { parseXml, type XmlElement } from "../../../shared/hadoop/configuration";
import { parseJavaFloat } from "./capacity-queues";
import { createMistake, type Mistake } from "./mistakes";

const isQueue = ({ tag }: XmlElement): boolean => tag === "queue" || tag === "pool";

/** Maps a name such as `root.etl.weight` to its value, and a queue's own path to `queue`. */
export function readAllocations(text: string): ReadonlyMap<string, string> {
  const listEntries = (element: XmlElement, parent: string): readonly (readonly [string, string])[] => {
    if (!isQueue(element)) return [[parent === "" ? element.tag : `${parent}.${element.tag}`, element.text.trim()]];
    const name = element.attributes["name"]?.trim() ?? "";
    const path = parent === "" && name.toLowerCase() === "root" ? "root" : `${parent || "root"}.${name}`;
    return [[path, "queue"], ...element.children.flatMap((child) => listEntries(child, path))];
  };
  return new Map(findRoot(text)?.children.flatMap((element) => listEntries(element, "")));
}

function findRoot(text: string): XmlElement | undefined {
  return parseXml(text, [])[0]?.children.find(({ tag }) => !tag.startsWith("?"));
}

const valueChecks: readonly (readonly [RegExp, (text: string) => boolean])[] = [
  [/\.(?:weight|maxAMShare)$|^queueMaxAMShareDefault$/, (text) => !Number.isNaN(parseJavaFloat(text))],
  [
    /\.(?:maxRunningApps|(?:min|fair)SharePreemptionTimeout)$|^(?:queue|user)MaxAppsDefault$/,
    (text) => /^[+-]?\d+$/.test(text),
  ],
  [/\.m(?:in|ax)Resources$/, (text) => /[%=]/.test(text) || (/\d\.?\s*mb/i.test(text) && /\d\.?\s*vcores/i.test(text))],
  [/\.schedulingPolicy$|^defaultQueueSchedulingPolicy$/, (text) => /^(?:fair|drf|fifo)$|\./i.test(text)],
];

/** Lists mistakes that the Fair Scheduler rejects in a well-formed file. */
export function listAllocationMistakes(text: string): readonly Mistake[] {
  const root = findRoot(text);
  if (root === undefined) return [];
  if (root.tag !== "allocations") return [createMistake("yarn/file.setting-missing", { setting: "<allocations>" })];
  const listNames = ({ children }: XmlElement): readonly string[] =>
    children.filter(isQueue).flatMap((queue) => [queue.attributes["name"]?.trim() ?? "", ...listNames(queue)]);
  const top = root.children.filter(isQueue);
  const isRootBesideOthers =
    top.length > 1 && top.some(({ attributes }) => attributes["name"]?.toLowerCase() === "root");
  return [
    ...(isRootBesideOthers ? [createMistake("yarn/queues.beside-root")] : []),
    ...listNames(root)
      .filter((name) => name === "" || name.includes("."))
      .map((value) => createMistake("yarn/file.value-rejected", { setting: "<queue name>", value })),
    ...[...readAllocations(text)]
      .filter(
        ([name, value]) =>
          value !== "queue" && valueChecks.some(([pattern, isValid]) => pattern.test(name) && !isValid(value)),
      )
      .map(([setting, value]) => createMistake("yarn/file.value-rejected", { setting, value })),
  ];
}

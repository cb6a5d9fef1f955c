// Makes a message readable without its parameters, as a manual page would: "SERVER is DURATION behind SOURCE."
import { placeholderPattern } from "../../../../contract/i18n/format-message";

const namesByFormat: Readonly<Record<string, string | undefined>> = {
  bytes: "SIZE",
  bytesPerSecond: "SIZE/s",
  count: "N",
  duration: "DURATION",
  instant: "TIME",
  percent: "N%",
  perSecond: "N/s",
  ratio: "N%",
  unit: "VALUE",
};

/** Any other parameter is named as a reader would name its value. */
const namesByParam: ReadonlyMap<string, string> = new Map([
  ...pair("SERVER", "member by who leading than masterNode odd"),
  ...pair("SERVERS", "members gone down others serving writing named lost spare stillSayOk"),
  ...pair("HOST", "node"),
  ...pair("HOSTS", "nodes testers"),
  ...pair("LEADER", "currentLeader"),
  ...pair(
    "N",
    "count needs seconds voters percent total parallelism waiting has fileCount openFiles maxFiles of copies",
  ),
  ...pair("N", "kept behind unapplied changes failed pending skew written handlers synced usedCores cores line length"),
  ...pair("ID", "clusterId hostId gid stored served own"),
  ...pair("CODE", "dismissalCode"),
  ...pair("METRIC", "figure claim"),
  ...pair("PATH", "mountedOn"),
  ...pair("CLIENT", "culprit whose"),
  ...pair("NAME", "saved configured unknown told current root"),
  ...pair("VALUE", "wanted from to says"),
  // These quote a server or another message.
  ...pair(
    "…",
    "reason compared also extent likelyCause advice why settle known ending place first second said affected",
  ),
  ...pair(
    "…",
    "summary detail expiry events applier since back standing next outcome problem fault mend what last repair",
  ),
  ...pair("…", "heard sender shortfall repairBy over delay use effect raise grant ended act running busiest missing"),
]);

function pair(name: string, params: string): readonly (readonly [string, string])[] {
  return params.split(" ").map((param) => [param, name]);
}

/**
 * Returns one text, or one for each case if the whole template is a choice. The list is empty if the template only quotes
 * other messages.
 */
export function describeTemplate(template: string): readonly string[] {
  const [first] = template.matchAll(placeholderPattern);
  const choice = first?.[0] === template ? first[2] : undefined;
  const texts = choice?.startsWith("select")
    ? listBranches(choice)
    : [template.replace(placeholderPattern, describeSlot)];
  return texts
    .map((text) =>
      text
        .replaceAll(/…\.|…(?: ?…)+/g, "…")
        .replace(/([.。]) ?…$/, "$1")
        .trim(),
    )
    .filter((text) => /\p{L}/u.test(text));
}

function describeSlot(_slot: string, param: string, choice: string | undefined, format: string | undefined): string {
  if (choice?.startsWith("plural")) return (/other\s*\{([^{}]*)\}/.exec(choice)?.[1] ?? "#").replaceAll("#", "N");
  if (choice !== undefined) return describeAlternatives(listBranches(choice));
  return namesByFormat[format ?? ""] ?? namesByParam.get(param) ?? param.replaceAll(/[A-Z]/g, "_$&").toUpperCase();
}

/** `select, single {the SecondaryNameNode} other {the standby}`. ICU doubles an apostrophe. */
function listBranches(choice: string): readonly string[] {
  return [...new Set([...choice.matchAll(/\{([^{}]*)\}/g)].map(([, text = ""]) => text.replaceAll("''", "'")))];
}

function describeAlternatives(branches: readonly string[]): string {
  const texts = branches.filter((text) => text.trim() !== "");
  const before = texts.some((text) => text.startsWith(" ")) ? " " : "";
  const after = texts.some((text) => text.endsWith(" ")) ? " " : "";
  return `${before}[${texts.map((text) => text.trim()).join(" | ")}]${after}`;
}

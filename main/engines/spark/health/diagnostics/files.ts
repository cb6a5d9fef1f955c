import type { Cause } from "../../../../../contract/model/diagnosis";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { Inquiry, MeasuredContent, ServerDirectory, ServerFiles } from "../../../api/investigation";
import { splitCommaList } from "../../../shared/hadoop/configuration";
import { listLogDirectory } from "../../../shared/hadoop/investigations";
import { createCause } from "../../../shared/investigate/causes";
import { isPlainId } from "../../../shared/investigate/check-job-log";
import { toLocalDirectory } from "../../reading/configuration";
import type { SparkMemberConfig } from "../../settings";
import type { SparkSnapshot } from "../../snapshot";

/** An application that started this shortly before the poll may be missing from it. */
const listingMarginMs = 2 * 60_000;

/** Returns null unless the active master has listed what runs. */
function listRunningIds({ workers, applications }: SparkSnapshot): readonly string[] | null {
  const ids = applications.map(({ id }) => id);
  return workers !== null && ids.every(isPlainId) ? ids : null;
}

function describeWorkDirectory(path: string, snapshot: SparkSnapshot): ServerDirectory {
  const running = listRunningIds(snapshot);
  if (running === null) return { path, content: "spark/content.applications" };
  const entries = [
    { pattern: new RegExp(`^(?<name>${running.join("|")})$`), content: "spark/content.running" },
    { pattern: /^(?:app|driver)-\d+-\d+$/, content: "spark/content.finished" },
  ] as const;
  return { path, content: "spark/content.other", entries };
}

export function listSparkFiles({ settings }: SparkMemberConfig, snapshot: SparkSnapshot): ServerFiles {
  const [work, ...local] = splitCommaList(settings.workDirectories);
  const events = settings.kind === "history" ? toLocalDirectory(settings.eventLogDirectory) : null;
  const entries = [{ pattern: /^(?:spark|blockmgr)-[\da-f-]{36}$/, content: "spark/content.shuffle" }] as const;
  return {
    directories: [
      ...(work === undefined ? [] : [describeWorkDirectory(work, snapshot)]),
      ...local.map((path) => ({ path, content: "spark/content.other", entries }) as const),
      ...(events === null ? [] : [{ path: events, content: "spark/content.events" } as const]),
      ...listLogDirectory(settings),
    ],
    configuration: [
      settings.configFile,
      settings.configurationDirectory && `${settings.configurationDirectory}/spark-env.sh`,
    ],
  };
}

/** Adds the command that deletes the directories of finished applications, and of none that starts later. */
export function explainSparkContent(
  { snapshot, nowMs }: Inquiry<SparkSnapshot>,
  { server: { member, node }, content, path, bytes }: MeasuredContent,
): Promise<Cause | null> {
  const running = listRunningIds(snapshot);
  if (content !== "spark/content.finished" || running === null) return Promise.resolve(null);
  const listed = [
    "find",
    path,
    "-mindepth",
    "1",
    "-maxdepth",
    "1",
    "(",
    "-name",
    "app-*",
    "-o",
    "-name",
    "driver-*",
    ")",
  ];
  const ended = running.flatMap((id) => ["!", "-name", id]);
  // The age is computed when the command runs, which may be long after this poll.
  const old = `-mmin +$((($(date +%s) - ${Math.floor((nowMs - listingMarginMs) / 1_000)}) / 60))`;
  const text = `${quoteShellArgs([...listed, ...ended])} ${old} -exec rm -r {} +`;
  return Promise.resolve(createCause("spark/cause.finished", { member, path, bytes }, { commands: [{ node, text }] }));
}

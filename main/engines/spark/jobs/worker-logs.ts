// Reads the output of drivers and executors through the web servers of their workers.
import type { AskHost } from "../../api/jobs";
import { logTailBytes, readText } from "../../shared/job-runs/web-server";
import type { ListedApplication } from "../reading/daemons";
import { buildWebLogin } from "../settings";
import type { SparkMember, SparkSnapshot } from "../snapshot";

/** A master removes an application after ten failed executors, which fail alike. */
const triedExecutorIds = [0, 1, 2];
const maxTriedWorkerCount = 10;

/** The master does not link a driver to its application. The driver logs the ID, at the level INFO. */
export async function readApplicationId(
  ask: AskHost,
  snapshot: SparkSnapshot,
  driver: ListedApplication,
): Promise<string | null> {
  const start = await readDriverOutput(ask, snapshot, driver, "logType=stderr&offset=0");
  return /Connected to Spark cluster with app ID (app-[\d-]+)/.exec(start ?? "")?.[1] ?? null;
}

export async function* readDriverLogs(
  ask: AskHost,
  snapshot: SparkSnapshot,
  driver: ListedApplication,
): AsyncIterable<string> {
  const log = await readDriverOutput(ask, snapshot, driver, "logType=stderr");
  if (log !== null) yield log;
}

/** The master no longer says where the executors of an ended application ran. */
export async function* readExecutorLogs(ask: AskHost, { daemons }: SparkSnapshot, id: string): AsyncIterable<string> {
  const workers = daemons.filter(({ kind, answer }) => kind === "worker" && answer.kind === "value");
  for (const worker of workers.slice(0, maxTriedWorkerCount))
    for (const executorId of triedExecutorIds) {
      const log = await readOutput(
        ask,
        worker,
        `appId=${encodeURIComponent(id)}&executorId=${executorId}&logType=stderr`,
      );
      if (log !== null) yield log;
    }
}

function readDriverOutput(
  ask: AskHost,
  { workers }: SparkSnapshot,
  { id, workerId }: ListedApplication,
  query: string,
): Promise<string | null> {
  // A restarted worker has a new ID, which differs in its time and its port, and the same work directory.
  const worker =
    workers?.find((one) => one.id === workerId) ?? workers?.find(({ host }) => workerId?.includes(`-${host}-`));
  if (worker?.daemon?.answer.kind !== "value") return Promise.resolve(null);
  return readOutput(ask, worker.daemon, `driverId=${encodeURIComponent(id)}&${query}`);
}

/** The first line gives the range of bytes. It is `0-0 of 0` for a file that does not exist. */
function readOutput(ask: AskHost, { node, memberConfig }: SparkMember, query: string): Promise<string | null> {
  const server = { node, login: buildWebLogin(memberConfig) };
  return readText(ask, server, `/log/?${query}&byteLength=${logTailBytes}`, ({ status, body }) =>
    status === 200 && /^==== Bytes \d+-[1-9]/.test(body) ? body.slice(body.indexOf("\n") + 1) : null,
  );
}

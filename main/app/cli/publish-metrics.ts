// Publishes Prometheus metrics for `evenkeel watch`, through an HTTP endpoint or a file for node_exporter's textfile
// collector.
import { once } from "node:events";
import { rename, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { resolve } from "node:path";
import type { RequestOutput, RequestName, RequestInput } from "../../../contract/ipc/channels";
import { createMessage } from "../../../contract/i18n/message";
import { describeOwnFault } from "../../../contract/logic/own-faults";
import { formatPrometheusMetrics } from "../../reporting/alerts/prometheus";
import { failCommand, rejectInvalidValue, type CommandContext } from "./context";
import type { ParsedCliOptions } from "./definition";
import { retryWhileInUse } from "../../base/files/file-in-use";

const writeIntervalMs = 15_000;

/**
 * Starts the metrics endpoint and the file writer, as selected by the options, and returns a function that stops them.
 * Fails the command if either cannot start.
 */
export async function publishMetrics(context: CommandContext, options: ParsedCliOptions): Promise<() => void> {
  const { "metrics-listen": address = process.env.EVENKEEL_METRICS_LISTEN || undefined, "metrics-file": path } =
    options;
  const stopServing = address === undefined ? null : await serveMetrics(context, address);
  try {
    const stopWriting = path === undefined ? null : await writeMetrics(context, resolve(path));
    return () => {
      stopServing?.();
      stopWriting?.();
    };
  } catch (error) {
    stopServing?.();
    throw error;
  }
}

async function collectMetrics({ core, translate }: CommandContext): Promise<string> {
  const request = async <N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>> => {
    const reply = await core.handle(name, argument);
    if (!reply.ok) throw new Error(translate(reply.sentence));
    return reply.value;
  };
  const { clusters } = await request("status:read", { polls: "never" });
  const ownFaults = (await request("damage:read", undefined)).map(describeOwnFault);
  return formatPrometheusMetrics(clusters, await request("alerts:list", undefined), Date.now(), ownFaults);
}

function describeError(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

async function serveMetrics(context: CommandContext, address: string): Promise<() => void> {
  const [, bracketed, plain, port] = /^(?:(?:\[([^\]]+)\]|([^:]+)):)?(\d{1,5})$/.exec(address) ?? [];
  if (!(Number(port) >= 1 && Number(port) <= 65_535))
    rejectInvalidValue("--metrics-listen", address, "cli/expected.listen");
  const server = createServer((request, response) => {
    const reply = (status: number, text: string): void =>
      void response.writeHead(status, { "content-type": "text/plain; version=0.0.4; charset=utf-8" }).end(text);
    if (request.url?.split("?")[0] !== "/metrics") return reply(404, "The metrics are at /metrics.\n");
    collectMetrics(context).then(
      (text) => reply(200, text),
      (error: unknown) => reply(500, `${describeError(error)}\n`),
    );
  });
  await once(server.listen(Number(port), bracketed ?? plain ?? "127.0.0.1"), "listening").catch((error: unknown) =>
    failCommand(context, createMessage("cli/metrics-not-served", { address, problem: describeError(error) })),
  );
  return () => {
    server.close();
    server.closeAllConnections();
  };
}

async function writeMetrics(context: CommandContext, path: string): Promise<() => void> {
  if (!path.endsWith(".prom")) rejectInvalidValue("--metrics-file", path, "cli/expected.prom-file");
  const describe = (error: unknown): ReturnType<typeof createMessage> =>
    createMessage("cli/metrics-not-written", { path, problem: describeError(error) });
  // Write to a temporary file and rename it, so that the collector never reads a partial file. The file keeps the
  // default permissions because the collector runs as another user.
  const write = async (): Promise<void> => {
    await writeFile(`${path}.new`, await collectMetrics(context));
    await retryWhileInUse(() => rename(`${path}.new`, path));
  };
  await write().catch((error: unknown) => failCommand(context, describe(error)));
  const report = (error: unknown): void => context.deps.err(context.translate(describe(error)));
  const timer = setInterval(() => void write().catch(report), writeIntervalMs);
  return () => clearInterval(timer);
}

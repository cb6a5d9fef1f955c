// Reads the end of a container's logs from its NodeManager, or from the log server once they have been aggregated.
import type { AskHost } from "../../api/jobs";
import { locateServer, logTailBytes, readText, type WebServer } from "../job-runs/web-server";

export interface Container {
  readonly nodeManager: WebServer;
  readonly id: string;
  readonly user: string;
}

const entities: Readonly<Record<string, string>> = { lt: "<", gt: ">", quot: '"', amp: "&", apos: "'", "#39": "'" };

export async function* readContainerLogs(
  ask: AskHost,
  container: Container,
  files: readonly string[],
): AsyncIterable<string> {
  for (const file of files) {
    const path = `/ws/v1/node/containerlogs/${container.id}/${file}?size=-${logTailBytes}`;
    const local = await readText(ask, container.nodeManager, path, ({ status, body }) =>
      status === 200 ? body : null,
    );
    const log = local ?? (await readAggregatedLog(ask, container, file));
    if (log !== null) yield log;
  }
}

/** The NodeManager's page for logs that it no longer has names their page on `yarn.log.server.url`. */
async function readAggregatedLog(
  ask: AskHost,
  { nodeManager, id, user }: Container,
  file: string,
): Promise<string | null> {
  const path = `/node/containerlogs/${id}/${encodeURIComponent(user)}`;
  const url = await readText(ask, nodeManager, path, ({ body }) => parseLogServerUrl(body, id));
  const logServer = url === null ? null : locateServer(nodeManager, url);
  return logServer && readText(ask, logServer, `/${file}?start=-${logTailBytes}`, ({ body }) => parseLogPage(body));
}

export function parseLogServerUrl(page: string, containerId: string): string | null {
  const urls = page.match(/https?:\/\/[^\s"'<>]+/g) ?? [];
  return urls.find((url) => url.includes(`/${containerId}/${containerId}/`)) ?? null;
}

export function parseLogPage(page: string): string | null {
  const [start, end] = [page.indexOf("<pre>"), page.lastIndexOf("</pre>")];
  if (start < 0 || end < start) return null;
  return page.slice(start + "<pre>".length, end).replaceAll(/&(#?\w+);/g, (all, name: string) => entities[name] ?? all);
}

import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { readFile } from "node:fs/promises";
import { extname, join, resolve } from "node:path";
import react from "@vitejs/plugin-react";
import { build } from "vite";
import { requests, type RequestName } from "../../contract/ipc/channels";
import { answers, type Wish } from "./recorded-core";
import { allClusterIds } from "./recorded-fleet";

const output = resolve("out/gallery");
const types: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".css": "text/css",
  ".woff2": "font/woff2",
};

/**
 * Builds the UI with its fake IPC bridge and serves it on loopback. If `isFollowed` is set, the UI is rebuilt whenever
 * the source changes.
 */
export async function serveGallery(
  isFollowed: boolean,
): Promise<{ readonly address: string; readonly close: () => void }> {
  let builds = 0;
  await build({
    configFile: false,
    logLevel: "warn",
    root: resolve("tools/gallery"),
    plugins: [react(), { name: "count-builds", writeBundle: () => void (builds += 1) }],
    build: {
      target: "chrome130",
      outDir: output,
      emptyOutDir: true,
      minify: false,
      watch: isFollowed ? {} : null,
      rolldownOptions: { input: [resolve("tools/gallery/index.html"), resolve("tools/gallery/frame.html")] },
    },
  });
  const server = createServer((asked, response) => {
    const path = new URL(asked.url ?? "/", "http://localhost").pathname;
    if (path === "/builds") response.end(String(builds));
    else if (path.startsWith("/recorded/")) answerRecorded(path.slice("/recorded/".length), asked, response);
    else void answerFile(path === "/" ? "/index.html" : path, response);
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  const { port } = server.address() as AddressInfo;
  return { address: `http://127.0.0.1:${port}/`, close: () => server.close() };
}

async function answerFile(path: string, response: ServerResponse): Promise<void> {
  try {
    const bytes = await readFile(join(output, path));
    response.setHeader("content-type", types[extname(path)] ?? "application/octet-stream");
    response.end(bytes);
  } catch {
    // The file does not exist, as with the favicon that browsers request.
    response.statusCode = 404;
    response.end();
  }
}

/** Handles `POST /recorded/<request>`. The body holds the request's argument and the gallery options. */
function answerRecorded(name: string, asked: IncomingMessage, response: ServerResponse): void {
  const parts: Buffer[] = [];
  asked.on("data", (part: Buffer) => parts.push(part));
  asked.on("end", () => {
    const { taken, wish } = JSON.parse(Buffer.concat(parts).toString() || "{}") as { taken?: unknown; wish: Wish };
    void replyTo(decodeURIComponent(name), taken, wish).then((reply) =>
      // Replace the temporary directories of the recorded test servers with a realistic path.
      response.end(JSON.stringify(reply).replaceAll(/\/tmp\/keel-\w+/g, "/var/lib/postgresql")),
    );
  });
}

async function replyTo(name: string, taken: unknown, wish: Wish): Promise<unknown> {
  if (name === "cases") return allClusterIds();
  const answer = answers[name as RequestName] as ((argument: unknown, wished: Wish) => unknown) | undefined;
  if (answer === undefined)
    return { ok: false, kind: "unavailable", sentence: { code: `The gallery has no answer to ${name}.`, facts: {} } };
  const argument = requests[name as RequestName].takes.parse(taken);
  return { ok: true, value: await answer(argument, wish) };
}

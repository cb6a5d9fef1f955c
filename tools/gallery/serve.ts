import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, resolve } from "node:path";
import react from "@vitejs/plugin-react";
import { build, type Plugin } from "vite";
import { ipcRequests, type RequestName } from "../../contract/ipc/channels";
import { shareHosts, type GalleryOptions } from "./options";
import { recordedHandlers } from "./recorded-core";
import { listRecordedClusterIds, replaceTemporaryPaths } from "./recorded-fleet";

const contentTypes: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".css": "text/css",
  ".woff2": "font/woff2",
};

/**
 * Builds the UI with its fake IPC bridge and serves it on loopback. If `watchSource` is set, the UI is rebuilt whenever
 * the source changes.
 */
export async function serveGallery(
  watchSource: boolean,
): Promise<{ readonly address: string; readonly close: () => void }> {
  let builds = 0;
  // The files stay in memory, because galleries that run side by side would empty a shared directory under each other.
  const files = new Map<string, string | Uint8Array>();
  const keepFiles: Plugin = {
    name: "keep-files",
    generateBundle: {
      order: "post",
      handler: (_options, bundle) => {
        for (const file of Object.values(bundle))
          files.set(`/${file.fileName}`, file.type === "chunk" ? file.code : file.source);
        builds += 1;
      },
    },
  };
  await build({
    configFile: false,
    logLevel: "warn",
    root: resolve("tools/gallery"),
    plugins: [react(), keepFiles],
    build: {
      target: "chrome130",
      write: false,
      minify: false,
      watch: watchSource ? { skipWrite: true } : null,
      rolldownOptions: { input: [resolve("tools/gallery/index.html"), resolve("tools/gallery/frame.html")] },
    },
  });
  const server = createServer((httpRequest, response) => {
    const path = new URL(httpRequest.url ?? "/", "http://localhost").pathname;
    if (path === "/builds") response.end(String(builds));
    else if (path === "/favicon.ico") response.end();
    else if (path.startsWith("/recorded/"))
      serveRecordedRequest(path.slice("/recorded/".length), httpRequest, response);
    else serveFile(files, path === "/" ? "/index.html" : path, response);
  });
  // Assessing a case can block for longer than the default, and the server would then reset a connection in use.
  server.keepAliveTimeout = 0;
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  const { port } = server.address() as AddressInfo;
  return { address: `http://127.0.0.1:${port}/`, close: () => server.close() };
}

function serveFile(files: ReadonlyMap<string, string | Uint8Array>, path: string, response: ServerResponse): void {
  if (files.has(path)) response.setHeader("content-type", contentTypes[extname(path)] ?? "application/octet-stream");
  else response.statusCode = 404;
  response.end(files.get(path));
}

/** Handles `POST /recorded/<request>`. The body holds the request's argument and the gallery options. */
function serveRecordedRequest(name: string, httpRequest: IncomingMessage, response: ServerResponse): void {
  const chunks: Buffer[] = [];
  httpRequest.on("data", (chunk: Buffer) => chunks.push(chunk));
  httpRequest.on("end", () => {
    const { taken, galleryOptions } = JSON.parse(Buffer.concat(chunks).toString() || "{}") as {
      taken?: unknown;
      galleryOptions: GalleryOptions;
    };
    void buildReply(decodeURIComponent(name), taken, galleryOptions)
      .catch((error: unknown) => {
        console.error(error);
        return buildRefusal(`The gallery's handler for ${name} failed: ${String(error)}`);
      })
      .then((reply) => {
        const json = replaceTemporaryPaths(JSON.stringify(reply));
        response.end(name === "cases" ? json : shareHosts(json, galleryOptions));
      });
  });
}

function buildRefusal(text: string): unknown {
  return { ok: false, kind: "unavailable", sentence: { code: text, facts: {} } };
}

async function buildReply(name: string, taken: unknown, galleryOptions: GalleryOptions): Promise<unknown> {
  if (name === "cases") return listRecordedClusterIds();
  const answer = recordedHandlers[name as RequestName] as
    | ((argument: unknown, wished: GalleryOptions) => unknown)
    | undefined;
  if (answer === undefined) return buildRefusal(`The gallery has no handler for ${name}.`);
  const argument = ipcRequests[name as RequestName].takes.parse(taken);
  return { ok: true, value: await answer(argument, galleryOptions) };
}

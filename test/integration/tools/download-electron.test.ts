import { execFile } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, it, onTestFinished } from "vitest";

/** Runs Node in a copy of the setup scripts in which Electron is not downloaded yet, against a local mirror. */
async function runWithMirror(respond: RequestListener, args: string[], variables: Record<string, string> = {}) {
  const cwd = mkdtempSync(join(tmpdir(), "evenkeel-download-"));
  const mirror = createServer(respond).listen(0, "127.0.0.1");
  onTestFinished(() => {
    mirror.close();
    rmSync(cwd, { recursive: true });
  });
  await once(mirror, "listening");
  for (const path of ["tools/setup", "node_modules/electron/package.json", "node_modules/electron/checksums.json"])
    cpSync(path, join(cwd, path), { recursive: true });
  mkdirSync(join(cwd, "node_modules/@electron"));
  symlinkSync(resolve("node_modules/@electron/get"), join(cwd, "node_modules/@electron/get"));
  const env = {
    ELECTRON_MIRROR: `http://127.0.0.1:${(mirror.address() as AddressInfo).port}/`,
    electron_config_cache: join(cwd, "cache"),
    ...variables,
  };
  return new Promise((done) =>
    execFile(process.execPath, args, { cwd, env }, (error, _stdout, stderr) => done({ code: error?.code, stderr })),
  );
}

it.each(["start", "dev"])("%s does not take the substitute unasked when the download is refused", async (script) => {
  expect(await runWithMirror((_, response) => response.writeHead(403).end(), [`tools/setup/${script}.mjs`])).toEqual({
    code: 1,
    stderr: expect.stringMatching(/could not be downloaded: .*403[^]*npm start -- --substitute-electron\n$/),
  });
});

it("shows progress, and does not replace a download that breaks off with the substitute", async () => {
  const breakOff: RequestListener = (_, response) =>
    response.writeHead(200, { "content-length": 100e6 }).write(Buffer.alloc(30e6), () => response.destroy());
  const script = 'import("./tools/setup/electron-runtime.mjs").then((runtime) => runtime.electronProgram())';
  expect(await runWithMirror(breakOff, ["--eval", script])).toEqual({
    code: 1,
    stderr: expect.stringMatching(/: 5 of 100 MB\n[^]*could not be downloaded[^]*Run the command again/),
  });
});

it.each(["HTTP_PROXY", "npm_config_proxy"])("downloads through the proxy in %s", async (variable) => {
  const tunnels: unknown[] = [];
  const proxy = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void proxy.close());
  proxy.on("connect", (request, socket) => {
    tunnels.push(request.url);
    socket.end("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
  });
  await once(proxy, "listening");
  const variables = { [variable]: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  const ending = await runWithMirror(
    (_, response) => response.writeHead(403).end(),
    ["tools/setup/start.mjs"],
    variables,
  );
  expect(tunnels).toEqual([expect.stringMatching(/^127\.0\.0\.1:\d+$/)]);
  expect(ending).toEqual({ code: 1, stderr: expect.stringMatching(/could not be downloaded: .*407.*\n.*HTTPS_PROXY/) });
});

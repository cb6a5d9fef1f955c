import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { getMessageTemplate } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import { getErrorText } from "../../../main/remote/ssh/ssh-error";
import { openMuxProxy } from "../../../main/remote/ssh/system/system-ssh-channel";
import {
  muxHelloMessageType,
  buildMuxPacket,
  muxProxyReplyType,
  muxTerminateRequestType,
  muxProtocolVersion,
} from "../../../main/remote/ssh/system/system-ssh-wire";

/** A fake control socket sends responses that a real ssh never would. */
describe("a control socket that violates the protocol", () => {
  let directory: string;
  let server: Server;
  beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), "evenkeel-mux-"))));
  afterEach(() => {
    server.close();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Replies to each packet with the next of these responses, and returns the reported error. */
  async function getProtocolError(...answers: readonly Buffer[]): Promise<string> {
    const left = [...answers];
    const path = join(directory, "c");
    server = createServer((socket) => socket.on("data", () => socket.write(left.shift() ?? Buffer.alloc(0))));
    await new Promise<void>((resolve) => server.listen(path, resolve));
    return new Promise((resolve) => {
      openMuxProxy(connect(path), resolve).catch((error: unknown) => resolve(getErrorText(error)));
    });
  }

  it.each([
    ["ssh/system-ssh.not-its-protocol", [Buffer.from("SSH-2.0-OpenSSH_9.2\r\n")]],
    [
      "ssh/system-ssh.no-proxy",
      [buildMuxPacket(muxHelloMessageType, muxProtocolVersion), buildMuxPacket(muxTerminateRequestType, 1)],
    ],
    [
      "ssh/system-ssh.not-its-protocol",
      [
        buildMuxPacket(muxHelloMessageType, muxProtocolVersion),
        Buffer.concat([buildMuxPacket(muxProxyReplyType, 1), Buffer.alloc(4, 0xff)]),
      ],
    ],
  ])("is reported with a code that is translated in both languages: %s", async (code, answers) => {
    expect(await getProtocolError(...answers)).toBe(code);
    for (const language of ["en", "zh-CN"] as const)
      expect(getMessageTemplate(catalogues[language], code)).toBeDefined();
  });
});

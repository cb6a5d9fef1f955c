import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import type { PromptResponse } from "../../../../contract/model/inventory";
import type { Command, CommandOutput, HostSshClient } from "../../../../main/remote/ssh/access";
import { getErrorKind, type TestConnection, type Transport, type TransportFixture } from "../transport-fixture";

/** A behaviour that both transports must share. The result of `run` must equal `expected` for each transport. */
export interface ConformanceCase {
  readonly title: string;
  readonly run: (world: TransportFixture, transport: Transport, shared: TestConnection) => Promise<unknown>;
  readonly expected: unknown;
}

export const limits = { deadlineMs: 10_000, maxBytes: 100_000 };
export const accept: PromptResponse = { kind: "accept" };
export const exited = (code: number): unknown => ({ kind: "exited", code });

export function sh(script: string): Command {
  return { argv: ["sh", "-c", script] };
}

export function summarizeOutput({ stdout, stderr, ending, droppedBytes }: CommandOutput): unknown {
  return droppedBytes === 0 ? [stdout, stderr, ending] : [stdout.length, stderr.length, ending, droppedBytes];
}

/** Connects, and returns the outcome and the prompts that were shown. */
export async function tryLogin({ node, asked }: TestConnection): Promise<unknown> {
  return [await getErrorKind(node.ready()), asked.map(({ kind }) => kind)];
}

export function readKeyLine(path: string): string {
  return readFileSync(`${path}.pub`, "utf8").split(" ").slice(0, 2).join(" ");
}

export function writeKnownHosts(
  world: TransportFixture,
  ...lines: readonly string[]
): { readonly path: string; readonly setting: string } {
  const path = join(world.scratch(), "known_hosts");
  writeFileSync(path, lines.map((line) => `${line}\n`).join(""));
  return { path, setting: `UserKnownHostsFile ${path}` };
}

export function getPresentedKey(world: TransportFixture): string {
  return world.servers.plain.hostKeys[0] ?? "";
}

export function getKnownHostsName(world: TransportFixture): string {
  return `[127.0.0.1]:${world.servers.plain.port}`;
}

export async function readToEnd(stream: Duplex): Promise<Buffer> {
  const pieces: Buffer[] = [];
  stream.on("data", (piece: Buffer) => pieces.push(piece));
  await new Promise<void>((resolve, reject) => stream.once("end", resolve).once("error", reject));
  return Buffer.concat(pieces);
}

export async function isEchoed(
  node: HostSshClient,
  target: Parameters<HostSshClient["dial"]>[0],
  bytes: Buffer,
): Promise<boolean> {
  const stream = await node.dial(target, limits);
  const back = readToEnd(stream);
  stream.end(bytes);
  return (await back).equals(bytes);
}

import { once } from "node:events";
import { connect } from "node:net";
import { hostname } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { type Build, checkBuild } from "../../base/ipc/build";
import {
  type ControlClient,
  createControlClient,
  isJournalInUse,
  readControlInfo,
} from "../../base/ipc/control-client";
import type { CliCommandUsingBackend, ParsedCliOptions } from "./definition";
import type { ClusterSummary } from "../../../contract/model/assessment";

/**
 * How many times to try connecting to a running Evenkeel process. Retries are needed because that process locks the
 * journal shortly before its socket is ready.
 */
const connectAttempts = 20;
const connectPauseMs = 150;
const responseTimeoutMs = 15_000;

/** Returns a connection to the Evenkeel that holds the journal, the side to upgrade if it is another build, or null. */
export async function connectToRunningCore(directory: string): Promise<ControlClient | Message | null> {
  const holder = await connectToJournalHolder(directory);
  if (holder === null) return null;
  const mismatch = checkBuild(hostname(), holder.build);
  if (mismatch !== null) await holder.close();
  return mismatch ?? holder;
}

/**
 * Connects to the running Evenkeel process (the app or `evenkeel watch`) that holds the journal lock. Returns null if
 * no process holds the lock or the holder has no local socket, for example because it runs on another machine.
 */
export async function connectToJournalHolder(
  directory: string,
): Promise<(ControlClient & { readonly build: Build }) | null> {
  for (let attempt = 0; attempt < connectAttempts && isJournalInUse(directory); attempt += 1) {
    try {
      const control = readControlInfo(directory);
      if (control === null) return null;
      const socket = connect(control.address);
      await once(socket, "connect");
      const core = createControlClient(socket, control.token, createMessage("cli/connection-lost"));
      // Close the socket if the other process does not answer a test request in time. Connecting is not proof that the
      // process works, because the kernel also accepts connections for a frozen process.
      const timeout = setTimeout(() => socket.destroy(), responseTimeoutMs);
      const { ok } = await core.handle("preferences:read", undefined);
      clearTimeout(timeout);
      if (ok) return { ...core, build: control.build };
      await core.close();
      return null;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code !== "ENOENT" && code !== "ECONNREFUSED") throw error;
    }
    await pause(connectPauseMs);
  }
  return null;
}

/** Returns the server that a command is for, or an empty string. */
export function findServerOption(
  { access }: Pick<CliCommandUsingBackend, "access">,
  { server, data }: ParsedCliOptions,
): string {
  return server ?? (access === "watch" || data !== undefined ? "" : (process.env.EVENKEEL_SERVER ?? ""));
}

/** Beyond this, logging in to every host again costs more than a second opinion is worth. */
const maxClustersToRetry = 10;

/** Returns true if a command should read these clusters itself. It may have a password or an agent that the running Evenkeel lacks. */
export function mayReachMore(clusters: readonly ClusterSummary[], isUnread = isUnknownWithoutDelay): boolean {
  return clusters.length === 0 || (clusters.some(isUnread) && clusters.length <= maxClustersToRetry);
}

export function isUnknownWithoutDelay({ level, pollDelayMs }: ClusterSummary): boolean {
  return level === "unknown" && pollDelayMs === undefined;
}

import { createHash, randomUUID, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir, userInfo } from "node:os";
import { join, resolve } from "node:path";
import { currentFormatVersion } from "../../base/files/format-version";
import { identifyOwnProgram, isProgramReplaced } from "../../base/files/program-file";
import { currentBuild } from "../../base/ipc/build";
import { writeWithReserve } from "../../base/files/reserve";
import { writeFileAtomically } from "../../base/store/write-file";
import { type SessionDeps, createSessionServer } from "./sessions";
import { attachSocketName, identifyAccount, redeemTicket, ticketDirectoryName } from "./tickets";
import { controlSocketInfoFile } from "../../base/ipc/control-protocol";
import type { CoreDeps } from "../../base/ipc/port";

/**
 * The maximum length of a Unix socket path. The OS limit is 104 bytes on macOS and 108 on Linux, and libuv may silently
 * truncate a longer path.
 */
const maxSocketPathBytes = 100;

export interface ControlServerDeps extends SessionDeps, Pick<CoreDeps, "isService" | "attachDirectory"> {}

const maxTeamConnections = 200;

export interface ControlServer {
  /** Resolves when the runs that a one-shot command has started for other commands have ended. */
  readonly finishGuestRuns: () => Promise<void>;
  readonly close: () => Promise<void>;
}

/**
 * Serves the account's own commands and windows and, with an attach directory, the team's. Only the holder of the journal
 * lock may call this.
 */
export function startControlServer(deps: ControlServerDeps): ControlServer {
  const { directory, attachDirectory, isWatching, isService, failed } = deps;
  const token = randomUUID();
  const program = identifyOwnProgram();
  const sessions = createSessionServer({ ...deps, isReplaced: () => isService === true && isProgramReplaced(program) });
  const owner = Promise.resolve({ person: userInfo().username, role: "admin" } as const);
  const server = createServer((socket) =>
    sessions.accept(socket, (given) =>
      timingSafeEqual(computeSha256(given), computeSha256(token)) ? () => owner : null,
    ),
  ).unref();
  const teamServer = createServer().unref();
  const created: string[] = [];

  function chooseAddress(): string {
    if (process.platform === "win32") return `\\\\.\\pipe\\evenkeel-${randomUUID()}`;
    const path = resolve(directory, "control.sock");
    if (Buffer.byteLength(path) <= maxSocketPathBytes) {
      // Remove any stale socket left by a process that was killed.
      rmSync(path, { force: true });
      return path;
    }
    const scratch = mkdtempSync(join(tmpdir(), "evenkeel-control-"));
    created.push(scratch);
    return join(scratch, "control.sock");
  }

  async function listen(): Promise<void> {
    const address = chooseAddress();
    await once(server.listen(address), "listening");
    server.on("error", failed);
    if (process.platform !== "win32") chmodSync(address, 0o600);
    const path = join(directory, controlSocketInfoFile);
    const info = JSON.stringify({
      format: currentFormatVersion,
      address,
      token,
      isWatching,
      isService,
      build: currentBuild,
      program,
    });
    // Without this file, no command could start a recovery through this process.
    writeWithReserve(directory, info.length, () => writeFileAtomically(path, info));
    created.push(path);
  }

  async function listenForTeam(place: string): Promise<void> {
    const [address, tickets] = [join(place, attachSocketName), join(place, ticketDirectoryName)];
    mkdirSync(tickets, { recursive: true });
    chmodSync(tickets, 0o1733);
    rmSync(address, { force: true });
    teamServer.maxConnections = maxTeamConnections;
    teamServer.on("connection", (socket) =>
      sessions.accept(socket, (secret) => {
        const uid = redeemTicket(place, secret);
        return uid === null ? null : () => identifyAccount(uid);
      }),
    );
    await once(teamServer.listen(address), "listening");
    teamServer.on("error", failed);
    chmodSync(address, 0o666);
  }

  const listening = Promise.all([
    listen().catch(failed),
    attachDirectory && listenForTeam(attachDirectory).catch(failed),
  ]);
  return {
    finishGuestRuns: sessions.finishGuestRuns,
    close: async () => {
      await listening;
      server.close();
      teamServer.close();
      sessions.close();
      for (const path of created) rmSync(path, { recursive: true, force: true });
    },
  };
}

function computeSha256(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}

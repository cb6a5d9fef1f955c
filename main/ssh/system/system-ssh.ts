import { existsSync, writeFileSync } from "node:fs";
import { lstat, mkdir, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { connect as connectSocket } from "node:net";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { setTimeout as pause } from "node:timers/promises";
import type { Login } from "../../../contract/model/inventory";
import type { DialTarget } from "../access";
import { visible } from "../../../contract/logic/visible";
import { wordsOf } from "../built-in/built-in-channels";
import { launcher } from "../shell/launch";
import { createPausableTimeout, type PausableTimeout } from "../built-in/pausable-timeout";
import type { ResolvedLogin } from "../config/resolved-login";
import { problemOf, SshError } from "../ssh-error";
import { placeAskpass, type Askpass } from "./system-ssh-askpass";
import { ChannelRefused, openProxy, type ProxiedChannels } from "./system-ssh-channel";
import { configText, loginWords, masterWords, strictness } from "./system-ssh-config";
import { errorOf, hopsLoggedIn } from "./system-ssh-error";
import { createExchange, type Exchange, type SystemSshAsks } from "./system-ssh-exchange";
import { askSsh, startGuard, startSsh, type Guard } from "./system-ssh-process";
import { muxHello, muxPacket, muxTerminate, muxVersion } from "./system-ssh-wire";
import { channelOpenMs, createLoss, loseWhenUnwanted, whileLinked } from "../transport";
import type { Connection, Facts, Loss, ShellChannel } from "../transport";
import { TunnelSocket } from "../built-in/tunnel";

export interface SystemSshParts {
  /** The SSH config files to read, with the user's before the system's. */
  readonly configFiles: readonly string[];
  /**
   * The parent of the private working directory. Its path must be short, because Unix socket paths have a length limit.
   */
  readonly runtimeDirectory: string;
  readonly environment: NodeJS.ProcessEnv;
  readonly platform: NodeJS.Platform;
}

/** Connects through the system's OpenSSH client, for features that ssh2 does not support. */
export interface SystemSsh {
  /**
   * Opens a connection, or throws SshError. `why` describes the reason that the system client is needed, for the error
   * message if it is unavailable.
   */
  connect(login: Login, resolved: ResolvedLogin, parts: SystemSshAsks, why: Facts): Promise<Connection>;
  /** Returns the reason that the system ssh client cannot be used, or null if it can. */
  unusable(): Promise<Facts | null>;
  /**
   * Resolves when all ssh processes and their files have been removed. All connections must already have been
   * cancelled.
   */
  close(): Promise<void>;
}

const lookEveryMs = 25;
/** The time allowed for each hop to authenticate, in addition to the connect timeout. */
const loginMs = 15_000;
const configMs = 10_000;
const lastWordsMs = 500;
const directoryPrefix = "evenkeel-ssh-";
/** OpenSSH 8.5 is the first version in which server prompts can be distinguished from the client's own. */
const oldestVersion = [8, 5] as const;

/**
 * The directory for the connections' files, and the watchdog that kills their processes if the core process is killed.
 */
interface Ground {
  readonly directory: string;
  readonly guard: Guard;
}

export function createSystemSsh(parts: SystemSshParts): SystemSsh {
  let ground: Promise<Ground | Facts> | null = null;
  let lastConnection = 0;
  const living = new Set<Promise<void>>();

  /** Returns the runtime, preparing it on first use. A failure is not cached, because ssh may be installed later. */
  async function standing(): Promise<Ground | Facts> {
    ground ??= prepare(parts);
    const found = await ground;
    if (!isGround(found)) ground = null;
    return found;
  }

  return {
    unusable: async () => {
      const found = await standing();
      return isGround(found) ? null : found;
    },
    connect: async (login, resolved, asks, why) => {
      const found = await standing();
      if (!isGround(found)) throw new SshError("system-ssh-unavailable", resolved.host, { ...why, ...found });
      lastConnection += 1;
      const directory = join(found.directory, String(lastConnection));
      await mkdir(directory, { mode: 0o700 });
      try {
        return await openMaster(directory, login, resolved, parts, asks, (gone) => {
          living.add(gone);
          void gone.finally(() => living.delete(gone));
        });
      } catch (error) {
        // If the master was started, the directory is removed when it exits. Otherwise remove it here.
        if (!existsSync(pidPathIn(directory))) await rm(directory, { recursive: true, force: true });
        throw error;
      }
    },
    close: async () => {
      const last = await ground;
      ground = null;
      await Promise.all(living);
      if (last === null || !isGround(last)) return;
      await last.guard.release();
    },
  };
}

function isGround(found: Ground | Facts): found is Ground {
  return "guard" in found;
}

/**
 * Checks the ssh client and creates the working directory, or returns the reason that ssh cannot be used. Also cleans
 * up after a crashed core process.
 */
async function prepare(parts: SystemSshParts): Promise<Ground | Facts> {
  if (parts.platform === "win32") return { problem: "ssh/system-ssh.windows" };
  const asked = await askSsh(["-V"], parts.environment, configMs);
  if (asked === null) return { problem: "ssh/system-ssh.silent" };
  const said = visible(asked.stderr.trim());
  if (asked.code === null) return { problem: said.includes("ENOENT") ? "ssh/system-ssh.missing" : said };
  const [, major = "0", minor = "0"] = /^OpenSSH_(\d+)\.(\d+)/.exec(said) ?? [];
  const version = [Number(major), Number(minor)] as const;
  if (version[0] < oldestVersion[0] || (version[0] === oldestVersion[0] && version[1] < oldestVersion[1]))
    return { problem: "ssh/system-ssh.old", oldest: oldestVersion.join("."), version: said };
  try {
    await sweep(parts.runtimeDirectory);
    const directory = await mkdtemp(join(parts.runtimeDirectory, `${directoryPrefix}${process.pid}-`));
    return { directory, guard: await startGuard(directory) };
  } catch (error) {
    return { problem: (error as Error).message };
  }
}

/**
 * Cleans up after a core process that died together with its watchdog. Its ssh masters are terminated through their
 * control sockets, and their files are removed.
 */
async function sweep(runtimeDirectory: string): Promise<void> {
  for (const name of await readdir(runtimeDirectory)) {
    const owner = new RegExp(`^${directoryPrefix}(\\d+)-`).exec(name)?.[1];
    if (owner === undefined || isAlive(Number(owner))) continue;
    const directory = join(runtimeDirectory, name);
    // The temporary directory may be shared with other users, so skip symlinks and anything that the current user does
    // not own.
    const found = await lstat(directory).catch(() => null);
    if (found === null || !found.isDirectory() || found.uid !== process.getuid?.()) continue;
    for (const connection of await readdir(directory)) await terminate(controlPathIn(join(directory, connection)));
    await rm(directory, { recursive: true, force: true });
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists and belongs to another user, as does its directory.
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}

function terminate(controlPath: string): Promise<void> {
  return new Promise((resolve) => {
    const socket = connectSocket(controlPath);
    socket.once("connect", () =>
      socket.end(Buffer.concat([muxPacket(muxHello, muxVersion), muxPacket(muxTerminate, 1)])),
    );
    socket.resume();
    socket.once("error", () => resolve());
    socket.once("close", () => resolve());
  });
}

/** Returns the path of the PID file from which the watchdog reads the process group to kill. */
function pidPathIn(directory: string): string {
  return join(directory, "pid");
}

function controlPathIn(directory: string): string {
  return join(directory, "c");
}

async function openMaster(
  directory: string,
  login: Login,
  resolved: ResolvedLogin,
  parts: SystemSshParts,
  asks: SystemSshAsks,
  live: (gone: Promise<void>) => void,
): Promise<Connection> {
  const configPath = join(directory, "config");
  await writeFile(configPath, configText(login.host, resolved.jumps, parts.configFiles), { mode: 0o600 });
  const words = loginWords(login);
  const asked = await askSsh(["-F", configPath, "-G", ...words], parts.environment, configMs);
  if (asked === null) throw new SshError("deadline", resolved.host, { deadlineMs: configMs });
  if (asked.code !== 0) throw errorOf(asked.stderr, resolved);

  const askpass = await placeAskpass(directory);
  const controlPath = controlPathIn(directory);
  const settings = { configPath, controlPath, strictHostKeyChecking: strictness(asked.stdout) };
  const master = startSsh([...masterWords({ ...settings, connectTimeoutMs: resolved.connectTimeoutMs }), ...words], {
    ...parts.environment,
    ...askpass.environment,
  });
  if (master.pid !== null) writeFileSync(pidPathIn(directory), `${master.pid}\n`);
  // A failure to remove the directory is ignored, because its parent is removed later.
  live(master.ended.then(() => rm(directory, { recursive: true, force: true, maxRetries: 3 })).catch(() => undefined));
  const loss = createLoss();
  const exchange = createExchange(resolved, asks, master);
  void master.ended.then(() => loss.lose(exchange.explain(errorOf(master.stderr(), resolved))));
  loss.listen(() => master.end());
  loseWhenUnwanted(loss, resolved.host, asks.unwanted);
  try {
    await untilLoggedIn({ controlPath, askpass, exchange, loss, resolved, said: master.stderr });
    await exchange.keep();
    return connectionOf(await proxyOf(controlPath, loss, resolved), resolved, loss);
  } catch (error) {
    exchange.close();
    loss.lose(
      error instanceof SshError ? error : new SshError("link-lost", resolved.host, { problem: problemOf(error) }),
    );
    throw error;
  }
}

/**
 * Waits for the control socket, which appears when the login succeeds. Until then, ssh's prompts are forwarded to the
 * user.
 */
async function untilLoggedIn(parts: {
  readonly controlPath: string;
  readonly askpass: Askpass;
  readonly exchange: Exchange;
  readonly loss: Loss;
  readonly resolved: ResolvedLogin;
  readonly said: () => string;
}): Promise<void> {
  const { resolved, exchange } = parts;
  const wait = { isOver: false };
  await new Promise<void>((resolve, reject) => {
    const begin = (): PausableTimeout =>
      createPausableTimeout(resolved.connectTimeoutMs + loginMs, () =>
        reject(new SshError("silent", resolved.host, { stage: "ssh/stage.login" })),
      );
    let timeout = begin();
    let hopsThrough = 0;
    const look = async (): Promise<void> => {
      while (!wait.isOver && !existsSync(parts.controlPath)) {
        const through = hopsLoggedIn(parts.said());
        if (through > hopsThrough) {
          hopsThrough = through;
          timeout.stop();
          timeout = begin();
        }
        for (const question of await parts.askpass.look()) {
          timeout.pause();
          await exchange.put(question).finally(() => timeout.resume());
        }
        await pause(lookEveryMs);
      }
    };
    const stopListening = parts.loss.listen(reject);
    look()
      .then(resolve, reject)
      .finally(() => {
        timeout.stop();
        stopListening();
      });
  }).finally(() => (wait.isOver = true));
}

async function proxyOf(controlPath: string, loss: Loss, resolved: ResolvedLogin): Promise<ProxiedChannels> {
  const socket = connectSocket(controlPath);
  return openProxy(socket, (problem) => {
    // Wait briefly, because an exiting master prints a more specific reason just after its socket closes.
    setTimeout(() => loss.lose(new SshError("link-lost", resolved.host, { problem })), lastWordsMs);
  });
}

function connectionOf(channels: ProxiedChannels, login: ResolvedLogin, loss: Loss): Connection {
  const node = login.host;
  loss.listen(() => channels.abandon());
  const silent = { ms: channelOpenMs, error: () => new SshError("silent", node, { stage: "ssh/stage.channel" }) };
  return {
    login,
    openShell: () =>
      whileLinked<ShellChannel>(
        loss.listen,
        silent,
        (late) => late.close(),
        (resolve, reject) =>
          void channels.session(launcher).then(resolve, (error: unknown) => {
            // Any other error means that the connection was lost, which the loss listener reports.
            if (error instanceof ChannelRefused)
              reject(new SshError("channel-refused", node, { problem: error.message }));
          }),
      ),
    dial: (target, deadlineMs) =>
      whileLinked<Duplex>(
        loss.listen,
        { ms: deadlineMs, error: () => new SshError("deadline", node, { deadlineMs }) },
        (late) => void late.destroy(),
        (resolve, reject) =>
          void dialled(channels, target).then(
            (channel) => {
              const socket: TunnelSocket = new TunnelSocket(channel, () => stopListening());
              const stopListening = loss.listen((lost) => socket.lose(lost));
              resolve(socket);
            },
            (error: unknown) => {
              if (error instanceof ChannelRefused)
                reject(new SshError("dial-refused", node, { target: wordsOf(target), problem: error.message }));
            },
          ),
      ),
    // The certificate expiry is unknown, because only ssh knows which key was used.
    certifiedUntil: null,
    onLost: loss.listen,
    close: () => loss.lose(new SshError("closed", node)),
  };
}

function dialled(channels: ProxiedChannels, target: DialTarget): Promise<ShellChannel> {
  return target.kind === "tcp" ? channels.tcp(target.host, target.port) : channels.unixSocket(target.path);
}

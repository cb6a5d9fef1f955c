import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { createMessage } from "../../../contract/i18n/message";
import { type Login, loginSchema } from "../../../contract/model/inventory";
import { serverAddressPattern } from "../../../contract/model/ssh/server";
import type { SshConnectionPool } from "../../remote/ssh/access";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { SshError } from "../../remote/ssh/ssh-error";
import { findDataDirectory } from "../../base/store/data-directory";
import { readControlInfo } from "../../base/ipc/control-client";
import { controlSocketInfoFile, controlSocketInfoSchema, parseJson } from "../../base/ipc/control-protocol";
import { RequestError } from "../../base/ipc/request-error";
import { attachSocketName, defaultAttachDirectory, getTicketPath } from "./tickets";

export interface ServerAddress {
  /** The name to show. */
  readonly server: string;
  /** Null for a `watch` on this machine. */
  readonly login: Login | null;
  /** Its attach directory or its data directory, if neither is the default. */
  readonly directory: string | undefined;
}

export interface ServerStream {
  readonly stream: Duplex;
  readonly token: string;
}

const limits = { deadlineMs: 20_000, maxBytes: 4_096 };

export function parseServerAddress(server: string): ServerAddress {
  const [, relay, user, bracketed, name, port, directory] = serverAddressPattern.exec(server) ?? [];
  const { data } = loginSchema.safeParse({
    host: bracketed ?? name,
    ...(user !== undefined && { user }),
    ...(port !== undefined && { port: Number(port) }),
    ...(relay !== undefined && { relay: true }),
  });
  if (data === undefined) throw new RequestError("refused", createMessage("attach/address-invalid", { server }));
  return { server, directory, login: name === "localhost" && (user ?? port) === undefined ? null : data };
}

/** Connects to the team's service, or else to a `watch` of the login's own account. */
export async function openServerStream(access: SshConnectionPool, address: ServerAddress): Promise<ServerStream> {
  const { server, login, directory } = address;
  const notRunning = new RequestError("unavailable", createMessage("attach/not-running", { server }));
  const place = directory ?? defaultAttachDirectory;
  const team = { address: `${place}/${attachSocketName}`, token: randomUUID() };
  const ticket = getTicketPath(place, team.token);
  if (login === null) {
    const hasTeam = existsSync(team.address);
    if (hasTeam) mkdirSync(ticket, 0o700);
    const own = directory ?? findDataDirectory();
    const target = hasTeam ? team : existsSync(join(own, controlSocketInfoFile)) ? readControlInfo(own) : null;
    if (target === null) throw notRunning;
    const stream = connect(target.address);
    await once(stream, "connect").catch((error: unknown) => {
      throw ["ENOENT", "ECONNREFUSED"].includes((error as NodeJS.ErrnoException).code ?? "") ? notRunning : error;
    });
    return { stream, token: target.token };
  }
  access.know(login.host, login);
  const host = access.node(login.host);
  await host.ready();
  const own = directory === undefined ? '"${XDG_CONFIG_HOME:-$HOME/.config}/Evenkeel"' : quoteShellArgs([directory]);
  // The persistent shell is open already, which saves the round trips of a new session.
  const script = `if [ -S ${quoteShellArgs([team.address])} ]; then mkdir -m 700 ${quoteShellArgs([ticket])} && echo team; else cat ${own}/${controlSocketInfoFile}; fi`;
  const { stdout } = await host.read(script, limits);
  const target = stdout.trim() === "team" ? team : parseJson(stdout, controlSocketInfoSchema);
  if (target === null) throw notRunning;
  const stream = await host.dial({ kind: "socket", path: target.address }, limits).catch((error: unknown) => {
    if (!(error instanceof SshError)) throw error;
    if (error.kind === "forwarding-refused")
      throw new RequestError("unavailable", createMessage("attach/forwarding-refused", { server }));
    throw error.kind === "dial-refused"
      ? new RequestError("unavailable", createMessage("attach/not-forwarded", { server }))
      : error;
  });
  return { stream, token: target.token };
}

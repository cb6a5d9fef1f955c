import type { Socket } from "node:net";
import { hostname } from "node:os";
import { type Message, createMessage } from "../../../contract/i18n/message";
import { type EventName, type RequestName, requestNames } from "../../../contract/ipc/channel-names";
import type { AlertChannelStatus } from "../../../contract/model/alerts";
import type { ClusterSummary } from "../../../contract/model/assessment";
import type { UserPrompt } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import { teamRoles } from "../../../contract/model/ssh/server";
import {
  type ClientIdentity,
  type ControlAnswer,
  type ControlRequest,
  type ServerHello,
  becomeViewerRequest,
  controlRequestSchema,
  createFailure,
  receiveJsonLines,
  sendJsonLine,
} from "../../base/ipc/control-protocol";
import type { BackendApi, CoreListener } from "../../base/ipc/port";
import { currentBuild } from "../../base/ipc/build";
import { findCaller } from "../../base/ipc/caller";
import { createGuestRuns } from "./guest-runs";
import { restrictRunForRole } from "./restrict-reply";
import { hideChannelSecrets } from "./roles";
import { createRowBatcher } from "./row-batches";
import { serveWithinRole } from "./within-role";

export interface SessionDeps {
  readonly directory: string;
  readonly core: Pick<BackendApi, "handle" | "onEvent">;
  readonly isWatching: boolean;
  readonly isReplaced?: () => boolean;
  /** Called if a socket cannot be opened or a session breaks. Monitoring and recoveries continue. */
  readonly failed: (error: unknown) => void;
}

/** Checks a connection's first token. Returns a function that looks up the client's current role, or null to hang up. */
export type Authenticator = (token: string) => (() => Promise<ClientIdentity | Message>) | null;

interface Session {
  readonly socket: Socket;
  readonly prompts: Map<string, UserPrompt>;
  /** Its role is below that of the account if the client has given up its rights. */
  identity: ClientIdentity | null;
  /** A command that uses the same data directory sends no `hello`, and gets only the events of runs. */
  isAttached: boolean;
}

/** A one-shot command serves only these. It may be patching for hours, so a recovery is among them. */
const servedByCommands: readonly RequestName[] = [
  ...(["damage:read", "preferences:read", "fleet:read", "cluster:refresh", "cluster:read"] as const),
  "catalogue:read",
  ...(["recovery:runs", "recovery:journal", "recovery:stop", "recovery:acknowledge"] as const),
  ...(["platform:read", "patch:list", "operation:list", "operation:pause"] as const),
  ...(["recovery:plan", "recovery:approve", "preflight:run", "preflight:suggestions"] as const),
  ...(["incidents:list", "incident:read"] as const),
];
const callerEvents: readonly EventName[] = ["question:raised", "discovery:progress", "secret:not-kept"];
const roleCheckEveryMs = 60_000;
/** A client that falls this far behind is dropped, and loads everything again when it reconnects. */
const maxBufferedBytes = 64 << 20;
const maxAnonymousBytes = 16 << 10;
const loginTimeoutMs = 30_000;

function formatEvent(event: EventName, payload: unknown): string {
  return `${JSON.stringify({ event, payload })}\n`;
}

/** Serves the clients of all of a core's sockets. */
export function createSessionServer(deps: SessionDeps) {
  const sessions = new Set<Session>();
  const guestRuns = createGuestRuns(deps.core);
  let lastAttention: object | null = null;

  function broadcast(lines: string, isFor: (session: Session) => boolean): void {
    const bytes = Buffer.from(lines);
    for (const { socket } of [...sessions].filter((one) => one.identity !== null && one.socket.writable && isFor(one)))
      if (socket.writableLength > maxBufferedBytes) socket.destroy();
      else socket.write(bytes);
  }

  const rows = createRowBatcher((batch) =>
    broadcast(batch.map((row) => formatEvent("cluster:changed", row)).join(""), ({ isAttached }) => isAttached),
  );

  function broadcastRun(run: RunRecord): void {
    rows.flush();
    for (const role of teamRoles) {
      const hasRole = ({ identity }: Session): boolean => identity?.role === role;
      if ([...sessions].some(hasRole)) broadcast(formatEvent("run:changed", restrictRunForRole(run, role)), hasRole);
    }
  }

  const stopForwarding = deps.core.onEvent((event, payload) => {
    if (event === "attention:changed") lastAttention = { event, payload };
    if (sessions.size === 0) return;
    if (callerEvents.includes(event)) return findCaller()?.notify?.(event, payload);
    if (event === "cluster:changed") return rows.add(payload as ClusterSummary);
    if (event === "run:changed") return broadcastRun(payload as RunRecord);
    const line = formatEvent(
      event,
      event === "alerts:changed" ? hideChannelSecrets(payload as AlertChannelStatus) : payload,
    );
    rows.flush();
    broadcast(line, ({ isAttached, prompts }) =>
      event === "question:settled" ? prompts.delete((payload as UserPrompt).questionId) : isAttached,
    );
  });

  async function answer(session: Session, identity: ClientIdentity, request: ControlRequest): Promise<ControlAnswer> {
    const succeed = (value: unknown): ControlAnswer => ({ reply: { ok: true, value } });
    if (request.name === "ping") return succeed(Date.now());
    if (request.name === becomeViewerRequest && deps.isWatching) {
      session.identity = { ...identity, role: "view" };
      return succeed(null);
    }
    if (request.name === "hello" && deps.isWatching) {
      session.isAttached = true;
      if (lastAttention !== null) sendJsonLine(session.socket, lastAttention);
      return succeed({
        ...identity,
        ...currentBuild,
        isReplaced: deps.isReplaced?.() ?? false,
        nowMs: Date.now(),
      } satisfies ServerHello);
    }
    const name = (deps.isWatching ? requestNames : servedByCommands).find((one) => one === request.name);
    const isGuestApproval = !deps.isWatching && name === "recovery:approve";
    if (name === undefined || (isGuestApproval && guestRuns.isFinishing())) {
      const reason = deps.isWatching
        ? createMessage("attach/unknown-request", { server: hostname() })
        : createMessage("cli/other-command-running", { pid: String(process.pid), host: hostname() });
      return { reply: createFailure("refused", reason) };
    }
    if (name === "question:list") return succeed([...session.prompts.values()]);
    const isAdmin = identity.role === "admin";
    const notify: CoreListener = (event, payload) => {
      if (event === "question:raised") session.prompts.set((payload as UserPrompt).questionId, payload as UserPrompt);
      sendJsonLine(session.socket, { event, payload });
    };
    const caller = { ...identity, notify: isAdmin && session.isAttached ? notify : null };
    const answering = serveWithinRole(deps, caller, name, request);
    if (!isGuestApproval) return answering;
    guestRuns.follow(session.socket.ref(), answering);
    return answering;
  }

  function accept(socket: Socket, authenticate: Authenticator): void {
    const session: Session = { socket: socket.unref(), prompts: new Map(), identity: null, isAttached: false };
    let identify: ReturnType<Authenticator> = null;
    let identified: Promise<ClientIdentity | Message> | undefined;
    let lineBytes = 0;
    const breakOff = (error: unknown): void => {
      deps.failed(error);
      socket.destroy();
    };
    /** Someone whose groups have changed must attach again. */
    async function checkRole(): Promise<void> {
      if (JSON.stringify(await identify?.()) !== JSON.stringify(await identified)) socket.destroy();
    }
    async function receive(request: ControlRequest): Promise<void> {
      identify ??= authenticate(request.token);
      if (identify === null) return void socket.destroy();
      const identity = await (identified ??= identify());
      if ("code" in identity) {
        sendJsonLine(socket, { id: request.id, reply: createFailure("refused", identity) });
        return socket.destroySoon();
      }
      session.identity ??= identity;
      const answered = await answer(session, session.identity, request);
      if (request.name !== "ping") rows.flush();
      sendJsonLine(socket, { id: request.id, ...answered });
    }
    const timers = [
      setTimeout(() => session.identity ?? socket.destroy(), loginTimeoutMs).unref(),
      setInterval(() => void checkRole().catch(breakOff), roleCheckEveryMs).unref(),
    ];
    sessions.add(session);
    socket.once("close", () => {
      sessions.delete(session);
      timers.forEach(clearTimeout);
    });
    socket.on("data", (chunk: Buffer) => {
      lineBytes = chunk.includes("\n") ? 0 : lineBytes + chunk.length;
      if (lineBytes > (session.identity === null ? maxAnonymousBytes : maxBufferedBytes)) socket.destroy();
    });
    receiveJsonLines(socket, controlRequestSchema, (request) => void receive(request).catch(breakOff));
  }

  return {
    accept,
    finishGuestRuns: () => guestRuns.finish(),
    close: (): void => {
      stopForwarding();
      for (const { socket } of sessions) socket.destroySoon();
    },
  };
}

import { X509Certificate } from "node:crypto";
import type { Duplex } from "node:stream";
import { connect, type TLSSocket } from "node:tls";
import { bytesOf } from "../../files/plain-file";
import type { Certificate, ServicePlace } from "../../../contract/model/certificates";
import type { DialTarget, NodeAccess } from "../../ssh/access";
import { quote } from "../../ssh/quote";
import type { ServiceCall, Tls } from "../probe";
import { WireError } from "../wire-error";
import { contain } from "./contain";
import { withDeadline } from "./deadline";
import { addressOf, targetName } from "./service-login";
import { alertIn } from "./tls-alert";

/** The certificates that services showed before. */
export interface KnownCertificates {
  /**
   * Null where this is the known one, or the first that is seen of this service, which is the known one from now on. Else the one that is known.
   */
  check(place: ServicePlace, shown: Certificate): Certificate | null;
}

/** Where TLS is spoken to, and how. */
interface Service {
  readonly service: string;
  readonly target: DialTarget;
  readonly tls: Tls;
  /** PostgreSQL is asked for TLS in its own language first. */
  readonly isAskedFirst: boolean;
}

const noFiles: Tls = { serverName: "", caFile: "", certFile: "", keyFile: "" };
const mostFileBytes = 1 << 20;

/** A node whose services are dialled as the call wants it: over TLS where its login has it, else as they are. */
export function throughTls(access: NodeAccess, call: ServiceCall, known: KnownCertificates): NodeAccess {
  const service = serviceOf(call);
  if (service === null) return access;
  return {
    ...access,
    dial: async (_target, { deadlineMs }) => {
      const { stream, shown, vouched } = await handshake(access, service, deadlineMs);
      try {
        trust(access.node, service, known, shown, vouched);
        return stream;
      } catch (error) {
        stream.destroy();
        throw error;
      }
    },
  };
}

/** Which certificate a service shows, known or not. Nothing but the handshake is sent. */
export async function presentedCertificate(
  access: NodeAccess,
  call: ServiceCall,
  deadlineMs: number,
): Promise<Certificate> {
  const { stream, shown } = await handshake(access, serviceOf(call) ?? withoutFiles(call), deadlineMs);
  stream.destroy();
  return shown;
}

/** Whether a service that did not answer in the clear speaks TLS. One that wants a certificate of its client does as well. */
export async function speaksTls(access: NodeAccess, call: ServiceCall, deadlineMs: number): Promise<boolean> {
  try {
    await presentedCertificate(access, call, deadlineMs);
    return true;
  } catch (error) {
    return error instanceof WireError && error.kind === "client-certificate-missing";
  }
}

function withoutFiles(call: ServiceCall): Service {
  const { service, target } = addressOf(call);
  return { service, target, tls: noFiles, isAskedFirst: call.kind === "postgres" };
}

function serviceOf(call: ServiceCall): Service | null {
  const { service, target, tls } = addressOf(call);
  // A Unix socket ends on the host as well, and no service speaks TLS there.
  return tls == null || target.kind === "socket"
    ? null
    : { service, target, tls, isAskedFirst: call.kind === "postgres" };
}

/**
 * The stream ends on the host itself, whose key SSH has checked, so a certificate needs nobody to vouch for it: the first one is remembered,
 * and another one is refused until a person accepts it. Where a person named the authority's certificate, that alone decides.
 */
function trust(
  node: string,
  { service, target, tls }: Service,
  known: KnownCertificates,
  shown: Certificate,
  vouched: string | null,
): void {
  if (tls.caFile !== "") {
    if (vouched !== null) throw new WireError("tls-refused", { service, node, problem: vouched });
    return;
  }
  const before = known.check({ node, service, target: targetName(target) }, shown);
  if (before === null) return;
  throw new WireError("certificate-changed", {
    service,
    node,
    known: before.fingerprint,
    shown: shown.fingerprint,
    subject: shown.subject,
    until: shown.validUntil,
  });
}

interface Handshake {
  readonly stream: Duplex;
  readonly shown: Certificate;
  /** Null where the named authority vouches for it, else why it does not. */
  readonly vouched: string | null;
}

async function handshake(access: NodeAccess, asked: Service, deadlineMs: number): Promise<Handshake> {
  const about = { service: asked.service, node: access.node };
  const { serverName, caFile, certFile, keyFile } = asked.tls;
  const [ca, cert, key] = await Promise.all([caFile, certFile, keyFile].map((path) => fileAt(access, path, about)));
  const stream = await access.dial(asked.target, { deadlineMs });
  // What TLS throws while it listens must not reach the SSH connection.
  contain(stream, about);
  const begun = async (): Promise<Handshake> => {
    if (asked.isAskedFirst) await askForTls(stream, about);
    const secured = connect({
      socket: stream,
      // What it shows is judged by `trust`, which knows more than whether some authority signed it.
      rejectUnauthorized: false,
      ...(serverName !== "" && { servername: serverName }),
      ...(serverName === "" && { checkServerIdentity: () => undefined }),
      ...(ca && { ca }),
      ...(cert && { cert }),
      ...(key && { key }),
    });
    secured.once("close", () => stream.destroy());
    tellInWords(secured, about, certFile !== "");
    await new Promise<void>((resolve, reject) => {
      secured.once("secureConnect", resolve);
      secured.on("error", reject);
      secured.once("close", () => reject(new WireError("tls-refused", { ...about, problem: "it closed" })));
    });
    const shown = certificateOf(secured);
    if (shown === null) throw new WireError("tls-refused", { ...about, problem: "it shows no certificate" });
    return { stream: secured, shown, vouched: secured.authorized ? null : String(secured.authorizationError) };
  };
  try {
    return await withDeadline(begun(), deadlineMs, about, () => stream.destroy());
  } catch (error) {
    stream.destroy();
    throw error;
  }
}

/**
 * With TLS 1.3 a service refuses its client only after the handshake, in the midst of what a codec reads: every error of the stream is
 * put in words here, so that no codec needs to know of it.
 */
function tellInWords(
  secured: TLSSocket,
  about: { readonly service: string; readonly node: string },
  hasShown: boolean,
): void {
  const emit = secured.emit.bind(secured);
  secured.emit = (event: string | symbol, ...given: unknown[]): boolean =>
    event === "error" && !(given[0] instanceof WireError)
      ? emit(event, wireErrorOf(given[0] as NodeJS.ErrnoException, about, secured, hasShown))
      : emit(event, ...given);
}

function wireErrorOf(
  error: NodeJS.ErrnoException & { readonly reason?: string },
  about: { readonly service: string; readonly node: string },
  secured: TLSSocket,
  hasShownCertificate: boolean,
): WireError {
  const problem = error.reason ?? error.message;
  const code = error.code ?? "";
  // There is none before the service has answered with its choice, whatever Node's types say.
  const isAgreed = (secured.getCipher() as unknown) != null;
  const alert = alertIn({ code, problem, isAgreed, hasShownCertificate }, about, error);
  return (
    alert ?? new WireError(code.startsWith("ERR_SSL") ? "tls-refused" : "connection-lost", { ...about, problem }, error)
  );
}

/** `SSLRequest` of PostgreSQL's protocol: one byte comes back, and nothing may come with it. */
async function askForTls(stream: Duplex, about: { readonly service: string; readonly node: string }): Promise<void> {
  const answered = new Promise<Buffer>((resolve, reject) => {
    stream.once("data", resolve);
    stream.once("error", reject);
    for (const event of ["end", "close"]) stream.once(event, () => reject(new Error("it closed")));
  }).catch((error: unknown) => {
    throw new WireError("connection-lost", { ...about, problem: (error as Error).message }, error);
  });
  stream.write(Buffer.from([0, 0, 0, 8, 0x04, 0xd2, 0x16, 0x2f]));
  const answer = (await answered).toString("latin1");
  // The next bytes are for TLS alone.
  stream.pause();
  if (answer === "N") throw new WireError("tls-missing", { ...about });
  if (answer !== "S") throw new WireError("garbled", { ...about, problem: JSON.stringify(answer.slice(0, 60)) });
}

function certificateOf(secured: TLSSocket): Certificate | null {
  const { raw } = secured.getPeerCertificate() as { readonly raw?: Buffer };
  if (raw === undefined) return null;
  const { fingerprint256, subject, issuer, validFrom, validTo } = new X509Certificate(raw);
  const inOneLine = (name: string | undefined): string => (name ?? "").trim().replaceAll("\n", ", ");
  return {
    fingerprint: fingerprint256,
    subject: inOneLine(subject),
    issuer: inOneLine(issuer),
    validFrom: Date.parse(validFrom),
    validUntil: Date.parse(validTo),
  };
}

/** What marks a file of the service's own host. */
const onHost = "host:";

/** A file of the desktop or of the host; what is read on the host stays in memory. */
async function fileAt(
  access: NodeAccess,
  path: string,
  about: { readonly service: string; readonly node: string },
): Promise<Buffer | null> {
  if (path === "") return null;
  const unreadable = (problem: string, cause?: unknown): WireError =>
    new WireError("certificate-unreadable", { ...about, file: path, problem }, cause);
  if (!path.startsWith(onHost))
    return bytesOf(path, mostFileBytes).catch((error: unknown) => {
      throw unreadable((error as Error).message, error);
    });
  const file = quote([path.slice(onHost.length)]);
  const script = `if [ -r ${file} ]; then while IFS= read -r line || [ -n "$line" ]; do printf '%s\\n' "$line"; done <${file}
else file=${file}; [ ! -e "$file" ] && [ -x "\${file%/*}/" ] || echo closed; fi`;
  const limits = { deadlineMs: 5_000, maxBytes: mostFileBytes };
  const read = async (runAs?: string): Promise<string> =>
    (await access.read(script, { ...limits, ...(runAs !== undefined && { runAs }) })).stdout;
  const asLogin = await read();
  // A server's key is usually readable by root and the server's account only.
  const text =
    asLogin === "closed\n"
      ? await read("root").catch((error: unknown) => {
          throw unreadable("it is not there, or this login may not read it", error);
        })
      : asLogin;
  const stdout = text === "closed\n" ? "" : text;
  if (stdout === "") throw unreadable("it is not there, or this login may not read it");
  return Buffer.from(stdout);
}

import { X509Certificate } from "node:crypto";
import type { Duplex } from "node:stream";
import { connect, type TLSSocket } from "node:tls";
import { readFileBytes } from "../../../base/files/regular-file";
import type { Certificate, ServiceEndpoint } from "../../../../contract/model/certificates";
import type { DialTarget, HostSshClient } from "../../ssh/access";
import { quoteShellArgs } from "../../ssh/quote";
import type { ServiceCall, TlsOptions } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import { catchStreamListenerErrors } from "./stream-guard";
import { withDeadline } from "./deadline";
import { getServiceAddress, formatDialTarget } from "./service-login";
import { describeTlsAlert } from "./tls-alert";

/** The certificates that services presented on earlier connections. */
export interface PinnedCertificateStore {
  /**
   * Returns null if the certificate matches the saved one, or is the first seen for this service and is now saved.
   * Otherwise returns the saved certificate.
   */
  check(endpoint: ServiceEndpoint, shown: Certificate): Certificate | null;
}

/** The address and TLS settings of a service. */
interface TlsEndpoint {
  readonly service: string;
  readonly target: DialTarget;
  readonly tls: TlsOptions;
  /** True for PostgreSQL, which requires an SSLRequest message before the TLS handshake. */
  readonly needsSslRequest: boolean;
}

const emptyTlsOptions: TlsOptions = { serverName: "", caFile: "", certFile: "", keyFile: "" };
const maxFileBytes = 1 << 20;

/**
 * Wraps a host connection so that `dial` uses TLS if the call's login has TLS settings. Otherwise returns `access`
 * unchanged.
 */
export function withTls(access: HostSshClient, call: ServiceCall, known: PinnedCertificateStore): HostSshClient {
  const service = getTlsEndpoint(call);
  if (service === null) return access;
  return {
    ...access,
    dial: async (_target, { deadlineMs }) => {
      const { stream, shown, validationError } = await performHandshake(access, service, deadlineMs);
      try {
        verifyCertificate(access.node, service, known, shown, validationError);
        return stream;
      } catch (error) {
        stream.destroy();
        throw error;
      }
    },
  };
}

/**
 * Starts TLS on a connection that is already open, for a protocol that begins in plaintext. `onCertificate` is called
 * before the certificate is verified. If `known` is null, any certificate is accepted.
 */
export async function upgradeToTls(
  access: HostSshClient,
  plain: Duplex,
  call: ServiceCall,
  deadlineMs: number,
  known: PinnedCertificateStore | null,
  onCertificate: (shown: Certificate) => void,
): Promise<Duplex> {
  const endpoint = getTlsEndpoint(call) ?? buildDefaultEndpoint(call);
  const connected = { ...access, dial: () => Promise.resolve(plain) };
  const { stream, shown, validationError } = await performHandshake(connected, endpoint, deadlineMs);
  onCertificate(shown);
  try {
    if (known !== null) verifyCertificate(access.node, endpoint, known, shown, validationError);
    return stream;
  } catch (error) {
    stream.destroy();
    throw error;
  }
}

/** Returns the certificate that a service presents, whether or not it is trusted. Only the TLS handshake is sent. */
export async function fetchServerCertificate(
  access: HostSshClient,
  call: ServiceCall,
  deadlineMs: number,
): Promise<Certificate> {
  const { stream, shown } = await performHandshake(
    access,
    getTlsEndpoint(call) ?? buildDefaultEndpoint(call),
    deadlineMs,
  );
  stream.destroy();
  return shown;
}

/**
 * Returns true if the service supports TLS, even if it demands a client certificate. Used after a plaintext call has
 * failed.
 */
export async function supportsTls(access: HostSshClient, call: ServiceCall, deadlineMs: number): Promise<boolean> {
  try {
    await fetchServerCertificate(access, call, deadlineMs);
    return true;
  } catch (error) {
    return error instanceof ServiceProtocolError && error.kind === "client-certificate-missing";
  }
}

function buildDefaultEndpoint(call: ServiceCall): TlsEndpoint {
  const { service, target } = getServiceAddress(call);
  return { service, target, tls: emptyTlsOptions, needsSslRequest: call.kind === "postgres" };
}

function getTlsEndpoint(call: ServiceCall): TlsEndpoint | null {
  const { service, target, tls } = getServiceAddress(call);
  // TLS is never used on a Unix socket, because the connection is local to the host and no supported service offers TLS
  // there.
  return tls == null || target.kind === "socket"
    ? null
    : { service, target, tls, needsSslRequest: call.kind === "postgres" };
}

/**
 * Throws if the server's TLS certificate is not trusted. If a CA file is configured, the certificate must validate
 * against that CA. Otherwise the first certificate seen is saved (pinned), and any other is rejected until the user
 * accepts it; this is safe because the connection is tunnelled to a host with a verified SSH key.
 */
function verifyCertificate(
  node: string,
  { service, target, tls }: TlsEndpoint,
  known: PinnedCertificateStore,
  shown: Certificate,
  validationError: string | null,
): void {
  if (tls.caFile !== "") {
    if (validationError !== null)
      throw new ServiceProtocolError("tls-refused", { service, node, problem: validationError });
    return;
  }
  const before = known.check({ node, service, target: formatDialTarget(target) }, shown);
  if (before === null) return;
  throw new ServiceProtocolError("certificate-changed", {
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
  /** Null if the configured CA validates the certificate; otherwise the validation error. */
  readonly validationError: string | null;
}

async function performHandshake(access: HostSshClient, endpoint: TlsEndpoint, deadlineMs: number): Promise<Handshake> {
  const about = { service: endpoint.service, node: access.node };
  const { serverName, caFile, certFile, keyFile } = endpoint.tls;
  const [ca, cert, key] = await Promise.all(
    [caFile, certFile, keyFile].map((path) => readTlsFile(access, path, about)),
  );
  const stream = await access.dial(endpoint.target, { deadlineMs });
  // Catch exceptions from the TLS layer's listeners, so that they destroy only this stream and not the shared SSH
  // connection.
  catchStreamListenerErrors(stream, about);
  const negotiate = async (): Promise<Handshake> => {
    if (endpoint.needsSslRequest) await sendSslRequest(stream, about);
    const secured = connect({
      socket: stream,
      // Turn off Node's automatic rejection. `verifyCertificate` checks the certificate after the handshake, and also
      // supports pinned self-signed certificates.
      rejectUnauthorized: false,
      ...(serverName !== "" && { servername: serverName }),
      ...(serverName === "" && { checkServerIdentity: () => undefined }),
      ...(ca && { ca }),
      ...(cert && { cert }),
      ...(key && { key }),
    });
    secured.once("close", () => stream.destroy());
    translateTlsErrors(secured, about, certFile !== "");
    await new Promise<void>((resolve, reject) => {
      secured.once("secureConnect", resolve);
      secured.on("error", reject);
      secured.once("close", () => reject(new ServiceProtocolError("tls-refused", { ...about, problem: "it closed" })));
    });
    const shown = readPeerCertificate(secured);
    if (shown === null)
      throw new ServiceProtocolError("tls-refused", { ...about, problem: "the server presented no certificate" });
    return { stream: secured, shown, validationError: secured.authorized ? null : String(secured.authorizationError) };
  };
  try {
    return await withDeadline(negotiate(), deadlineMs, about, () => stream.destroy());
  } catch (error) {
    stream.destroy();
    throw error;
  }
}

/**
 * Converts every error on the TLS socket to a ServiceProtocolError, so that protocol decoders need no TLS handling.
 * With TLS 1.3, a server rejects a client only after the handshake, while a decoder is already reading.
 */
function translateTlsErrors(
  secured: TLSSocket,
  about: { readonly service: string; readonly node: string },
  hasShown: boolean,
): void {
  const emit = secured.emit.bind(secured);
  secured.emit = (event: string | symbol, ...args: unknown[]): boolean =>
    event === "error" && !(args[0] instanceof ServiceProtocolError)
      ? emit(event, toProtocolError(args[0] as NodeJS.ErrnoException, about, secured, hasShown))
      : emit(event, ...args);
}

function toProtocolError(
  error: NodeJS.ErrnoException & { readonly reason?: string },
  about: { readonly service: string; readonly node: string },
  secured: TLSSocket,
  hasShownCertificate: boolean,
): ServiceProtocolError {
  const problem = error.reason ?? error.message;
  const code = error.code ?? "";
  // Check whether the server had already chosen a cipher. Until then `getCipher` returns no value, although its type
  // says otherwise.
  const isAgreed = (secured.getCipher() as unknown) != null;
  const alert = describeTlsAlert({ code, problem, isAgreed, hasShownCertificate }, about, error);
  return (
    alert ??
    new ServiceProtocolError(
      code.startsWith("ERR_SSL") ? "tls-refused" : "connection-lost",
      { ...about, problem },
      error,
    )
  );
}

/** Sends PostgreSQL's `SSLRequest`. The response must be exactly one byte. */
async function sendSslRequest(
  stream: Duplex,
  about: { readonly service: string; readonly node: string },
): Promise<void> {
  const responsePromise = new Promise<Buffer>((resolve, reject) => {
    stream.once("data", resolve);
    stream.once("error", reject);
    for (const event of ["end", "close"]) stream.once(event, () => reject(new Error("it closed")));
  }).catch((error: unknown) => {
    throw new ServiceProtocolError("connection-lost", { ...about, problem: (error as Error).message }, error);
  });
  stream.write(Buffer.from([0, 0, 0, 8, 0x04, 0xd2, 0x16, 0x2f]));
  const response = (await responsePromise).toString("latin1");
  // Pause the stream, because the following bytes belong to the TLS layer.
  stream.pause();
  if (response === "N") throw new ServiceProtocolError("tls-missing", { ...about });
  if (response !== "S")
    throw new ServiceProtocolError("garbled", { ...about, problem: JSON.stringify(response.slice(0, 60)) });
}

function readPeerCertificate(secured: TLSSocket): Certificate | null {
  const { raw } = secured.getPeerCertificate() as { readonly raw?: Buffer };
  if (raw === undefined) return null;
  const { fingerprint256, subject, issuer, validFrom, validTo } = new X509Certificate(raw);
  const toSingleLine = (name: string | undefined): string => (name ?? "").trim().replaceAll("\n", ", ");
  return {
    fingerprint: fingerprint256,
    subject: toSingleLine(subject),
    issuer: toSingleLine(issuer),
    validFrom: Date.parse(validFrom),
    validUntil: Date.parse(validTo),
  };
}

/** The path prefix that marks a file on the service's host. */
const hostPathPrefix = "host:";

/**
 * Reads a certificate or key file from this computer or from the host. Data read from the host is kept only in memory.
 */
async function readTlsFile(
  access: HostSshClient,
  path: string,
  about: { readonly service: string; readonly node: string },
): Promise<Buffer | null> {
  if (path === "") return null;
  const createUnreadableError = (problem: string, cause?: unknown): ServiceProtocolError =>
    new ServiceProtocolError("certificate-unreadable", { ...about, file: path, problem }, cause);
  if (!path.startsWith(hostPathPrefix))
    return readFileBytes(path, maxFileBytes).catch((error: unknown) => {
      throw createUnreadableError((error as Error).message, error);
    });
  const file = quoteShellArgs([path.slice(hostPathPrefix.length)]);
  const script = `if [ -r ${file} ]; then while IFS= read -r line || [ -n "$line" ]; do printf '%s\\n' "$line"; done <${file}
else file=${file}; [ ! -e "$file" ] && [ -x "\${file%/*}/" ] || echo closed; fi`;
  const limits = { deadlineMs: 5_000, maxBytes: maxFileBytes };
  const read = async (runAs?: string): Promise<string> =>
    (await access.read(script, { ...limits, ...(runAs !== undefined && { runAs }) })).stdout;
  const asLogin = await read();
  // If the SSH user cannot read the file, read it as root. A server's private key is usually readable only by root and
  // the service account.
  const text =
    asLogin === "closed\n"
      ? await read("root").catch((error: unknown) => {
          throw createUnreadableError("the file does not exist or this login may not read it", error);
        })
      : asLogin;
  const stdout = text === "closed\n" ? "" : text;
  if (stdout === "") throw createUnreadableError("the file does not exist or this login may not read it");
  return Buffer.from(stdout);
}

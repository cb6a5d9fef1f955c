import type { Code } from "../../../contract/i18n/message";
import { WireError } from "../wire-error";

/** What a client knows of a handshake that the other side ended. */
export interface Refused {
  /** As OpenSSL and BoringSSL name the alert: `ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED`. */
  readonly code: string;
  /** What is told of an alert that has no words here. */
  readonly problem: string;
  /** The service had chosen version and cipher: what it refuses after that is the client. */
  readonly isAgreed: boolean;
  readonly hasShownCertificate: boolean;
}

/** What a service says of a client's certificate; the first that fits. */
const ofCertificates: readonly (readonly [RegExp, Code])[] = [
  [/UNKNOWN_CA/, "wire/alert.unknown-authority"],
  [/CERTIFICATE_EXPIRED/, "wire/alert.expired"],
  [/CERTIFICATE_REVOKED/, "wire/alert.revoked"],
  [/UNSUPPORTED_CERTIFICATE/, "wire/alert.unsupported"],
  // Java says "certificate unknown" for whatever it finds wrong, an unknown authority among it.
  [/CERTIFICATE|ACCESS_DENIED/, "wire/alert.certificate"],
];

const ofHandshakes: readonly (readonly [RegExp, Code])[] = [
  [/PROTOCOL_VERSION/, "wire/alert.version"],
  [/HANDSHAKE_FAILURE|INSUFFICIENT_SECURITY/, "wire/alert.cipher"],
  [/UNRECOGNIZED_NAME/, "wire/alert.name"],
];

/** Pure. An alert of TLS in words; null where the code is none. */
export function alertIn(
  { code, problem, isAgreed, hasShownCertificate }: Refused,
  about: { readonly service: string; readonly node: string },
  cause: unknown,
): WireError | null {
  if (!code.includes("ALERT")) return null;
  const wordsIn = (table: typeof ofHandshakes): Code | undefined => table.find(([alert]) => alert.test(code))?.[1];
  // With TLS 1.2 OpenSSL and Go call a missing certificate a handshake that failed, as they do where no cipher fits.
  const ofCertificate =
    wordsIn(ofCertificates) ?? (isAgreed && code.includes("HANDSHAKE_FAILURE") ? "wire/alert.certificate" : undefined);
  if (ofCertificate === undefined)
    return new WireError("tls-refused", { ...about, problem: wordsIn(ofHandshakes) ?? problem }, cause);
  return hasShownCertificate
    ? new WireError("client-certificate-refused", { ...about, problem: ofCertificate }, cause)
    : new WireError("client-certificate-missing", { ...about }, cause);
}

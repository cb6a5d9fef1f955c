import type { MessageCode } from "../../../../contract/i18n/message";
import { ServiceProtocolError } from "../wire-error";

/** Describes a TLS handshake that the server aborted. */
export interface TlsHandshakeFailure {
  /** The alert's OpenSSL or BoringSSL code, such as `ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED`. */
  readonly code: string;
  /** The TLS library's error text, shown if Evenkeel has no specific message for the alert. */
  readonly problem: string;
  /**
   * True if the server had already chosen a TLS version and cipher when it aborted. A handshake failure after that
   * point means that the client certificate was missing or rejected.
   */
  readonly isAgreed: boolean;
  readonly hasShownCertificate: boolean;
}

/** Alerts about the client certificate, with their message codes. The first match wins. */
const certificateAlerts: readonly (readonly [RegExp, MessageCode])[] = [
  [/UNKNOWN_CA/, "wire/alert.unknown-authority"],
  [/CERTIFICATE_EXPIRED/, "wire/alert.expired"],
  [/CERTIFICATE_REVOKED/, "wire/alert.revoked"],
  [/UNSUPPORTED_CERTIFICATE/, "wire/alert.unsupported"],
  // Java sends "certificate unknown" for every certificate problem, including an unknown CA.
  [/CERTIFICATE|ACCESS_DENIED/, "wire/alert.certificate"],
];

const handshakeAlerts: readonly (readonly [RegExp, MessageCode])[] = [
  [/PROTOCOL_VERSION/, "wire/alert.version"],
  [/HANDSHAKE_FAILURE|INSUFFICIENT_SECURITY/, "wire/alert.cipher"],
  [/UNRECOGNIZED_NAME/, "wire/alert.name"],
];

/** Converts a TLS alert to a ServiceProtocolError with a readable message. Returns null if the code is not an alert. */
export function describeTlsAlert(
  { code, problem, isAgreed, hasShownCertificate }: TlsHandshakeFailure,
  about: { readonly service: string; readonly node: string },
  cause: unknown,
): ServiceProtocolError | null {
  if (!code.includes("ALERT")) return null;
  const findMessageCode = (table: typeof handshakeAlerts): MessageCode | undefined =>
    table.find(([alert]) => alert.test(code))?.[1];
  // Treat a handshake failure after the cipher was chosen as a client certificate problem. With TLS 1.2, OpenSSL and Go
  // send that generic alert for a missing certificate.
  const certificateMessageCode =
    findMessageCode(certificateAlerts) ??
    (isAgreed && code.includes("HANDSHAKE_FAILURE") ? "wire/alert.certificate" : undefined);
  if (certificateMessageCode === undefined)
    return new ServiceProtocolError(
      "tls-refused",
      { ...about, problem: findMessageCode(handshakeAlerts) ?? problem },
      cause,
    );
  return hasShownCertificate
    ? new ServiceProtocolError("client-certificate-refused", { ...about, problem: certificateMessageCode }, cause)
    : new ServiceProtocolError("client-certificate-missing", { ...about }, cause);
}

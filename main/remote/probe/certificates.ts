import { certificateSchema, type Certificate } from "../../../contract/model/certificates";
import {
  ParseError,
  type TlsCertificateRequest,
  type Probe,
  type Probes,
  type ServiceCertificate,
  type ServiceCall,
} from "./probe";
import { getServiceAddress } from "./wire/service-login";

/**
 * How often TLS certificates are read. Ten minutes is enough to notice a renewed certificate, and is short compared
 * with any certificate's lifetime.
 */
const everyMs = 600_000;

/** Builds one certificate probe for each service that the given probes reach over TLS. */
export function buildCertificateProbes(probes: Probes): Readonly<Record<string, Probe<ServiceCertificate>>> {
  return Object.fromEntries(
    buildTlsCertificateRequests(probes).map((query): readonly [string, Probe<ServiceCertificate>] => {
      const { service } = getServiceAddress(query.of);
      const parse = (text: string): ServiceCertificate => ({ service, certificate: parseCertificate(text) });
      return [`certificate ${service}`, { ask: query, everyMs, asked: "in-cycles", parse }];
    }),
  );
}

/** Builds one request for the TLS certificate of each service that the given probes reach over TLS. */
export function buildTlsCertificateRequests(probes: Probes): readonly TlsCertificateRequest[] {
  const calls = Object.values(probes).flatMap(({ ask }) => (usesTls(ask) ? [ask] : []));
  return [
    ...new Map(calls.map((of) => [getServiceAddress(of).service, { kind: "certificate", of } as const])).values(),
  ];
}

function usesTls(query: Probe<unknown>["ask"]): query is ServiceCall {
  if (query.kind === "read" || query.kind === "run" || query.kind === "connect" || query.kind === "certificate")
    return false;
  const { tls, target } = getServiceAddress(query);
  return tls != null && target.kind === "tcp";
}

export function parseCertificate(text: string): Certificate {
  const found = certificateSchema.safeParse(JSON.parse(text));
  if (!found.success) throw new ParseError("a certificate", text);
  return found.data;
}

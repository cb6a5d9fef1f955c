import { z } from "zod";
import { freeTextSchema } from "./free-text";
import { messageSchema } from "../i18n/message";

/** The certificate that a service presents in the TLS handshake. */
export const certificateSchema = z.object({
  /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it: `3F:0A:…`. */
  fingerprint: z.string(),
  subject: z.string(),
  issuer: z.string(),
  /** The start of the certificate's validity period, in milliseconds since the Unix epoch. */
  validFrom: z.number(),
  validUntil: z.number(),
});
export type Certificate = z.infer<typeof certificateSchema>;

/**
 * Identifies a service endpoint, and serves as the lookup key for its pinned certificate. `target` is the service's
 * address as seen from its host (`node`), such as `127.0.0.1:6379`.
 */
export const serviceEndpointSchema = z.object({ node: z.string(), service: z.string(), target: z.string() });
export type ServiceEndpoint = z.infer<typeof serviceEndpointSchema>;

export const pinnedTlsCertificateSchema = serviceEndpointSchema.extend({
  certificate: certificateSchema,
  /** When the certificate was pinned, by this computer's clock. */
  knownSince: z.number(),
});
export type PinnedTlsCertificate = z.infer<typeof pinnedTlsCertificateSchema>;

/**
 * The pinned certificate of a TLS service and the certificate that it presents now. A presented certificate is not
 * automatically trusted.
 */
export const pinnedAndPresentedCertificatesSchema = serviceEndpointSchema.extend({
  member: z.string(),
  known: certificateSchema.nullable(),
  presented: certificateSchema.nullable(),
  /** Why the service's current certificate could not be fetched; null if it was fetched. */
  problem: messageSchema.nullable(),
});
export type PinnedAndPresentedCertificates = z.infer<typeof pinnedAndPresentedCertificatesSchema>;

/** One entry of the certificate log: a service's first certificate, or a replacement that an operator accepted. */
export const certificateAuditEntrySchema = serviceEndpointSchema.extend({
  at: z.number(),
  operator: z.string(),
  /** The fingerprint of the replaced certificate; null if this is the first certificate seen for the service. */
  oldFingerprint: z.string().nullable(),
  newFingerprint: z.string(),
  reason: freeTextSchema,
});
export type CertificateAuditEntry = z.infer<typeof certificateAuditEntrySchema>;

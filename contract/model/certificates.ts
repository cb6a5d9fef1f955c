import { z } from "zod";
import { sentenceSchema } from "../i18n/message";

/** What a service shows of itself when TLS begins. */
export const certificateSchema = z.object({
  /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it: `3F:0A:…`. */
  fingerprint: z.string(),
  subject: z.string(),
  issuer: z.string(),
  /** Milliseconds since the Unix epoch. */
  validFrom: z.number(),
  validUntil: z.number(),
});
export type Certificate = z.infer<typeof certificateSchema>;

/** A service as certificates are filed under it: as the node reaches it, `127.0.0.1:6379`. */
export const servicePlaceSchema = z.object({ node: z.string(), service: z.string(), target: z.string() });
export type ServicePlace = z.infer<typeof servicePlaceSchema>;

export const knownCertificateSchema = servicePlaceSchema.extend({
  certificate: certificateSchema,
  /** Desktop wall clock when it became the known one. */
  knownSince: z.number(),
});
export type KnownCertificate = z.infer<typeof knownCertificateSchema>;

/** A service of a cluster that is asked over TLS: what is known of it, and what it shows now. Nothing is trusted by being shown. */
export const serviceCertificateSchema = servicePlaceSchema.extend({
  member: z.string(),
  known: certificateSchema.nullable(),
  presented: certificateSchema.nullable(),
  /** Why it shows none now. */
  problem: sentenceSchema.nullable(),
});
export type ServiceCertificate = z.infer<typeof serviceCertificateSchema>;

/** One line of the record of certificates: the first one of a service, and what a person put in the place of a known one. */
export const certificateRecordSchema = servicePlaceSchema.extend({
  at: z.number(),
  operator: z.string(),
  /** Null at first sight. */
  oldFingerprint: z.string().nullable(),
  newFingerprint: z.string(),
  reason: z.string(),
});
export type CertificateRecord = z.infer<typeof certificateRecordSchema>;

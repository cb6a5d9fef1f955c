import type {
  Certificate,
  CertificateRecord,
  KnownCertificate,
  ServiceCertificate,
  ServicePlace,
} from "../../../contract/model/certificates";
import type { Cluster } from "../../../contract/model/inventory";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import type { KnownCertificates } from "../../probe/wire/tls";
import type { AuditLog } from "../../store/audit-log";
import { StoreError, type Document } from "../../store/durable-file";
import { RequestError } from "../ipc/dispatch";

export interface CertificateDeskParts {
  readonly clock: Clock;
  readonly document: Document<KnownCertificate[]>;
  readonly log: AuditLog<CertificateRecord>;
  readonly operator: string;
  /**
   * Returns the saved cluster that a service belongs to. Certificates of other services, such as those seen in an
   * abandoned discovery, are not enforced.
   */
  readonly clusterAt: (place: ServicePlace) => Cluster | null;
}

/** A service that is queried over TLS, with a function that fetches its current certificate. */
export interface SecuredService extends ServicePlace {
  readonly member: string;
  readonly present: () => Promise<Certificate>;
}

export interface Acceptance {
  /** The cluster name that the user typed as confirmation. */
  readonly typed: string;
  readonly reason: string;
  readonly accepted: readonly (ServicePlace & { readonly oldFingerprint: string; readonly newFingerprint: string })[];
}

/**
 * Pins the TLS certificates of services, as known_hosts does for SSH host keys. A pinned certificate can be replaced
 * only through this store.
 */
export interface CertificateDesk extends KnownCertificates {
  /** Returns the certificates that were first seen at or after `atMs`. */
  since(atMs: number): readonly KnownCertificate[];
  read(
    services: readonly SecuredService[],
    reasonOf: (error: unknown, node: string) => Sentence,
  ): Promise<ServiceCertificate[]>;
  /**
   * Replaces pinned certificates. Throws RequestError, and changes nothing, if any certificate differs from the one
   * shown to the user.
   */
  accept(cluster: Cluster, services: readonly SecuredService[], acceptance: Acceptance): Promise<void>;
}

export function createCertificateDesk(parts: CertificateDeskParts): CertificateDesk {
  const { clock, document, log, operator } = parts;
  /**
   * Certificates that could not be saved stay in memory until the app exits, so that a full disk does not stop
   * monitoring.
   */
  const unwritten = new Map<string, KnownCertificate>();
  const keyOf = ({ node, service, target }: ServicePlace): string => JSON.stringify([node, service, target]);
  const knownAt = (place: ServicePlace): KnownCertificate | undefined =>
    unwritten.get(keyOf(place)) ?? document.read().find((one) => keyOf(one) === keyOf(place));

  async function remember(
    { node, service, target }: ServicePlace,
    certificate: Certificate,
    before: string | null,
    reason: string,
  ): Promise<void> {
    const at = clock.nowMs();
    const place = { node, service, target };
    log.append({ ...place, at, operator, oldFingerprint: before, newFingerprint: certificate.fingerprint, reason });
    await document.update((now) => [
      ...now.filter((one) => keyOf(one) !== keyOf(place)),
      { ...place, certificate, knownSince: at },
    ]);
    unwritten.delete(keyOf(place));
  }

  return {
    check: (place, shown) => {
      const known = knownAt(place);
      if (known?.certificate.fingerprint === shown.fingerprint) return null;
      if (known !== undefined && parts.clusterAt(place) !== null) return known.certificate;
      // Pin the certificate in memory first, so that it is enforced while the write is pending and if the write fails.
      unwritten.set(keyOf(place), { ...place, certificate: shown, knownSince: clock.nowMs() });
      void remember(place, shown, known?.certificate.fingerprint ?? null, "first sight").catch((error: unknown) => {
        if (!(error instanceof StoreError)) throw error;
      });
      return null;
    },
    since: (atMs) => [...document.read(), ...unwritten.values()].filter(({ knownSince }) => knownSince >= atMs),
    read: (services, reasonOf) =>
      Promise.all(
        services.map(async ({ member, node, service, target, present }) => {
          const known = knownAt({ node, service, target })?.certificate ?? null;
          const place = { member, node, service, target, known };
          try {
            return { ...place, presented: await present(), problem: null };
          } catch (error) {
            return { ...place, presented: null, problem: reasonOf(error, node) };
          }
        }),
      ),
    accept: async (cluster, services, { typed, reason, accepted }) => {
      if (typed !== cluster.name)
        throw new RequestError("refused", sentence("request/certificate-name", { name: cluster.name, typed }));
      // Fetch every certificate again before writing anything, because the ones shown to the user may be out of date.
      const checked = await Promise.all(
        accepted.map(async (one) => {
          const service = services.find((other) => keyOf(other) === keyOf(one));
          const shown = await service?.present();
          const isAsShown =
            shown?.fingerprint === one.newFingerprint && knownAt(one)?.certificate.fingerprint === one.oldFingerprint;
          if (shown === undefined || !isAsShown)
            throw new RequestError(
              "refused",
              sentence("request/certificate-moved", { node: one.node, service: one.service }),
            );
          return { one, shown };
        }),
      );
      for (const { one, shown } of checked) await remember(one, shown, one.oldFingerprint, reason);
    },
  };
}

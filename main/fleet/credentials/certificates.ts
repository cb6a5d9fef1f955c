import type {
  Certificate,
  CertificateAuditEntry,
  PinnedTlsCertificate,
  PinnedAndPresentedCertificates,
  ServiceEndpoint,
} from "../../../contract/model/certificates";
import type { Cluster } from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Clock } from "../../base/clock";
import type { PinnedCertificateStore } from "../../remote/probe/wire/tls";
import type { AuditLog } from "../../base/store/audit-log";
import type { StoredDocument } from "../../base/store/state";
import { StoreError } from "../../base/store/store-error";
import { RequestError } from "../../base/ipc/request-error";
import { getOperatorName } from "../../base/ipc/caller";

export interface CertificateStoreDeps {
  readonly clock: Clock;
  readonly document: StoredDocument<PinnedTlsCertificate[]>;
  readonly log: AuditLog<CertificateAuditEntry>;
  readonly operator: string;
  /**
   * Returns the saved cluster that a service belongs to, or null. Certificate pinning is enforced only for services of
   * saved clusters.
   */
  readonly clusterAt: (endpoint: ServiceEndpoint) => Cluster | null;
}

/** A service that is queried over TLS, with a function that fetches its current certificate. */
export interface MonitoredTlsEndpoint extends ServiceEndpoint {
  readonly member: string;
  readonly present: () => Promise<Certificate>;
}

export interface ReplaceCertificatesRequest {
  /** The cluster name that the user typed as confirmation. */
  readonly typed: string;
  readonly reason: string;
  readonly accepted: readonly (ServiceEndpoint & {
    readonly oldFingerprint: string;
    readonly newFingerprint: string;
  })[];
}

/**
 * Pins the TLS certificates of services, as known_hosts does for SSH host keys. A pinned certificate can be replaced
 * only through this store.
 */
export interface CertificateStore extends PinnedCertificateStore {
  /** Returns the certificates that were first seen at or after `atMs`. */
  since(atMs: number): readonly PinnedTlsCertificate[];
  read(
    services: readonly MonitoredTlsEndpoint[],
    describeReason: (error: unknown, node: string) => Message,
  ): Promise<PinnedAndPresentedCertificates[]>;
  /**
   * Replaces pinned certificates. Throws RequestError, and changes nothing, if any certificate differs from the one
   * shown to the user.
   */
  accept(
    cluster: Cluster,
    services: readonly MonitoredTlsEndpoint[],
    acceptance: ReplaceCertificatesRequest,
  ): Promise<void>;
}

export function createCertificateStore(deps: CertificateStoreDeps): CertificateStore {
  const { clock, document, log, operator } = deps;
  /**
   * Pinned certificates that are not on disk. If saving fails, they stay here until the app exits, so that a full disk
   * does not stop monitoring.
   */
  const unsaved = new Map<string, PinnedTlsCertificate>();
  const getServiceKey = ({ node, service, target }: ServiceEndpoint): string => JSON.stringify([node, service, target]);
  const findPinned = (endpoint: ServiceEndpoint): PinnedTlsCertificate | undefined =>
    unsaved.get(getServiceKey(endpoint)) ??
    document.read().find((one) => getServiceKey(one) === getServiceKey(endpoint));

  async function pinCertificate(
    { node, service, target }: ServiceEndpoint,
    certificate: Certificate,
    before: string | null,
    reason: string,
  ): Promise<void> {
    const at = clock.nowMs();
    const endpoint = { node, service, target };
    log.append({
      ...endpoint,
      at,
      operator: getOperatorName(operator),
      oldFingerprint: before,
      newFingerprint: certificate.fingerprint,
      reason,
    });
    await document.update((now) => [
      ...now.filter((one) => getServiceKey(one) !== getServiceKey(endpoint)),
      { ...endpoint, certificate, knownSince: at },
    ]);
    unsaved.delete(getServiceKey(endpoint));
  }

  return {
    check: (endpoint, shown) => {
      const known = findPinned(endpoint);
      if (known?.certificate.fingerprint === shown.fingerprint) return null;
      if (known !== undefined && deps.clusterAt(endpoint) !== null) return known.certificate;
      // Pin the certificate in memory first, so that it is enforced while the write is pending and if the write fails.
      unsaved.set(getServiceKey(endpoint), { ...endpoint, certificate: shown, knownSince: clock.nowMs() });
      void pinCertificate(endpoint, shown, known?.certificate.fingerprint ?? null, "first sight").catch(
        (error: unknown) => {
          if (!(error instanceof StoreError)) throw error;
        },
      );
      return null;
    },
    since: (atMs) => [...document.read(), ...unsaved.values()].filter(({ knownSince }) => knownSince >= atMs),
    read: (services, describeReason) =>
      Promise.all(
        services.map(async ({ member, node, service, target, present }) => {
          const known = findPinned({ node, service, target })?.certificate ?? null;
          const endpoint = { member, node, service, target, known };
          try {
            return { ...endpoint, presented: await present(), problem: null };
          } catch (error) {
            return { ...endpoint, presented: null, problem: describeReason(error, node) };
          }
        }),
      ),
    accept: async (cluster, services, { typed, reason, accepted }) => {
      if (typed !== cluster.name)
        throw new RequestError("refused", createMessage("request/certificate-name", { name: cluster.name, typed }));
      // Fetch every certificate again before writing anything, because the ones shown to the user may be out of date.
      const checked = await Promise.all(
        accepted.map(async (one) => {
          const service = services.find((other) => getServiceKey(other) === getServiceKey(one));
          const shown = await service?.present();
          const isAsShown =
            shown?.fingerprint === one.newFingerprint &&
            findPinned(one)?.certificate.fingerprint === one.oldFingerprint;
          if (shown === undefined || !isAsShown)
            throw new RequestError(
              "refused",
              createMessage("request/certificate-moved", { node: one.node, service: one.service }),
            );
          return { one, shown };
        }),
      );
      for (const { one, shown } of checked) await pinCertificate(one, shown, one.oldFingerprint, reason);
    },
  };
}

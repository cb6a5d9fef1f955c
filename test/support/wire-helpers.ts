import { join } from "node:path";
import { z } from "zod";
import { certificateAuditEntrySchema, pinnedTlsCertificateSchema } from "../../contract/model/certificates";
import type { Cluster } from "../../contract/model/inventory";
import { systemClock } from "../../main/base/clock";
import { createCertificateStore, type CertificateStore } from "../../main/fleet/credentials/certificates";
import { createPasswordCache, type PasswordCache } from "../../main/fleet/credentials/passwords";
import type { ServicePasswordProvider, ServiceLogin } from "../../main/remote/probe/wire/service-login";
import type { PinnedCertificateStore } from "../../main/remote/probe/wire/tls";
import { createServiceClient, type ServiceClient } from "../../main/remote/probe/wire/wire";
import type { Prompter } from "../../main/remote/ssh/prompter";
import { openAuditLog } from "../../main/base/store/audit-log";
import { openState } from "../../main/base/store/state";

/** Supplies passwords by user from a list. `onResult` receives whether each password was accepted. */
export function createFakePasswords(
  secretOf: (login: ServiceLogin) => string | null = () => null,
  onResult: (user: string, isRight: boolean | null) => void = () => undefined,
): ServicePasswordProvider {
  return {
    take: (_, login) =>
      Promise.resolve({ secret: secretOf(login), settle: (isRight: boolean | null) => onResult(login.user, isRight) }),
  };
}

/** Accepts any certificate, for tests that are not about certificates. */
export const trustAllCertificates: PinnedCertificateStore = { check: () => null };

/** Creates the service client as the core does for a saved cluster, backed by files that outlive the client. */
export function openWire(
  directory: string,
  prompter: Prompter,
  cluster: Cluster,
): { readonly wire: ServiceClient; readonly desk: CertificateStore; readonly passwords: PasswordCache } {
  const desk = createCertificateStore({
    clock: systemClock,
    operator: "me",
    document: openState({ directory, nowMs: Date.now, noted: () => undefined }).openDocument(
      { kind: "certificates", schema: z.array(pinnedTlsCertificateSchema) },
      [],
    ),
    log: openAuditLog(join(directory, "certificates.log"), certificateAuditEntrySchema),
    clusterAt: () => cluster,
  });
  const passwords = createPasswordCache(prompter, () => cluster.clusterId);
  return { desk, passwords, wire: createServiceClient(passwords, desk) };
}

import type { CommonFindingGroup } from "../../engines/api/findings";
import type { MemberProbeResults, SettingFields } from "../../engines/api/member";
import type { Probes } from "../../remote/probe/probe";

const dayMs = 86_400_000;

/**
 * Returns true if a certificate expires within `maxMs` and also has less than the fraction `share` of its lifetime
 * left. The second limit avoids warnings for short-lived certificates, which are normally renewed with a third of their
 * lifetime left.
 */
function isNearExpiry(leftMs: number, lifeMs: number, maxMs: number, share: number): boolean {
  return leftMs < Math.min(maxMs, lifeMs * share);
}

/** Expiry rules for the TLS certificates of all engines' services. */
export const certificateFindings = {
  "assess/CertificateEnds": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    find: (members) =>
      listCertificateLifetimes(members)
        .filter(({ leftMs, lifeMs }) => leftMs > 0 && isNearExpiry(leftMs, lifeMs, 30 * dayMs, 1 / 4))
        .map(({ leftMs, lifeMs, detection }) => ({
          ...detection,
          level: isNearExpiry(leftMs, lifeMs, 7 * dayMs, 1 / 10) ? "degraded" : "watch",
        })),
  },
  "assess/CertificateEnded": {
    level: "critical",
    consequences: ["some-clients-refused now", "replication-stops on-restart"],
    find: (members) =>
      listCertificateLifetimes(members).flatMap(({ leftMs, detection }) => (leftMs > 0 ? [] : [detection])),
  },
} satisfies CommonFindingGroup<readonly MemberProbeResults<SettingFields, Probes>[]>;

function listCertificateLifetimes(members: readonly MemberProbeResults<SettingFields, Probes>[]) {
  return members.flatMap(({ memberConfig: { member }, certificates = [] }) =>
    certificates.flatMap((reading) => {
      if (reading.kind !== "value") return [];
      const { service, certificate } = reading.value;
      const { validFrom, validUntil, subject } = certificate;
      return [
        {
          leftMs: validUntil - reading.evidence.takenAt,
          lifeMs: validUntil - validFrom,
          detection: {
            subject: { kind: "member", member } as const,
            facts: { member, service, until: validUntil, certificate: subject },
            evidence: [reading.evidence.id],
          },
        },
      ];
    }),
  );
}

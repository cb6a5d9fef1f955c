import type { FindingCode, Subject } from "../../../../contract/model/health";
import type { Detection, DoubtfulCode, DoubtfulDetection, HealthRule } from "../../engine";
import { ofEachMember } from "../../shared/member-rule";
import type { PatroniMember, PatroniSnapshot } from "../snapshot";

export type Rule = HealthRule<PatroniSnapshot>;
type Level = NonNullable<Detection["level"]>;
type Evident = Pick<
  PatroniMember,
  "status" | "cluster" | "settings" | "history" | "server" | "postmaster" | "liveness" | "store"
>;

const cluster: Subject = { kind: "cluster" };
export const names = (members: readonly PatroniMember[]): string => members.map(({ member }) => member).join(", ");
export const evidenceOf = (members: readonly PatroniMember[], ...of: readonly (keyof Evident)[]): readonly string[] =>
  members.flatMap((member) => of.map((name) => member[name].evidence.id));

/** Creates a health rule that is evaluated for each member. */
export const each = ofEachMember<keyof Evident, PatroniMember, PatroniSnapshot>(({ members }) => members, "status");

type Whole<D> = Omit<D, "subject" | "evidence"> & { readonly evidence?: readonly string[] };

function ofCluster<D extends DoubtfulDetection>(
  see: (snapshot: PatroniSnapshot) => Whole<D> | null,
): (snapshot: PatroniSnapshot) => readonly (Whole<D> & Pick<D, "subject" | "evidence">)[] {
  return (snapshot) => {
    const seen = see(snapshot);
    if (seen === null) return [];
    const evidence = seen.evidence ?? evidenceOf(snapshot.members, "status", "cluster");
    return [{ ...seen, subject: cluster, evidence }];
  };
}

/** Creates a health rule that is evaluated once for the cluster. */
export function whole(
  code: FindingCode,
  level: Level,
  see: (snapshot: PatroniSnapshot) => Whole<Detection> | null,
  explains: readonly FindingCode[] = [],
): Rule {
  return { code, level, explains, find: ofCluster<Detection>(see) };
}

/** Creates a cluster-wide health rule whose finding may be unconfirmed. */
export function wholeOrDoubt(
  code: DoubtfulCode,
  level: Level,
  see: (snapshot: PatroniSnapshot) => Whole<DoubtfulDetection> | null,
  explains: readonly FindingCode[] = [],
): Rule {
  return { code, level, explains, find: ofCluster<DoubtfulDetection>(see) };
}

import { harms, occasions, type Consequence, type Harm, type Occasion } from "../model/consequence";

/** A finding, warning or plan. Those that earlier versions stored have no consequences. */
interface Declared {
  readonly consequences?: readonly string[] | undefined;
}

/** Returns true if any of the consequences was declared. */
export function leadsTo({ consequences = [] }: Declared, ...wanted: readonly Consequence[]): boolean {
  return wanted.some((one) => consequences.includes(one));
}

/** Returns true if any harm was declared for the occasion. */
export function doesHarm(declared: Declared, occasion: Occasion): boolean {
  return harms.some((harm) => leadsTo(declared, `${harm} ${occasion}`));
}

export interface DeclaredHarm {
  readonly harm: Harm;
  readonly occasion: Occasion;
}

const harmByConsequence = new Map(
  harms.flatMap((harm) =>
    occasions.map((occasion): [string, DeclaredHarm] => [`${harm} ${occasion}`, { harm, occasion }]),
  ),
);

/** Keeps the order of the declaration, which puts the main consequence first. */
export function listConsequences({ consequences = [] }: Declared): readonly DeclaredHarm[] {
  return consequences.flatMap((one) => harmByConsequence.get(one) ?? []);
}

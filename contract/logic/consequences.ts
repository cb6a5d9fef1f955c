import { harms, type Consequence, type Occasion } from "../model/consequence";

/** A finding or a warning. Those that earlier versions stored have no consequences. */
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

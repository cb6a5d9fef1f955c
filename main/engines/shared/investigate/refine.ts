// Replaces a general cause, such as "its data is damaged", with the exact one that the server's files or peers show.
import { getNamedMember } from "../../../../contract/i18n/facts";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";

export type Refiner<S> = (inquiry: Inquiry<S>, server: InvestigatedServer, general: Cause) => Promise<CheckResult>;

/** `refiners` has the codes of the general causes as keys. A cause stays if its refiner proves none. */
export function refineCauses<S>(check: Check<S>, refiners: Readonly<Record<string, Refiner<S>>>): Check<S> {
  async function refine(inquiry: Inquiry<S>, general: Cause): Promise<readonly Cause[]> {
    const server = inquiry.servers.find(({ member }) => member === getNamedMember(general.message.facts));
    const refiner = refiners[general.message.code];
    if (server === undefined || refiner === undefined) return [];
    const { causes = [] } = await refiner(inquiry, server, general);
    return causes.map((exact) => (exact.quotes.length > 0 ? exact : { ...exact, quotes: general.quotes.slice(-2) }));
  }

  return async (inquiry) => {
    const result = await check(inquiry);
    const general = result.causes ?? [];
    const exact = await Promise.all(general.map((one) => refine(inquiry, one)));
    // The other causes of the same server are further words for the same failure.
    const refinedMembers = general.flatMap(({ message }, at) =>
      exact[at]?.length ? [getNamedMember(message.facts)] : [],
    );
    const others = general.filter(({ message }) => !refinedMembers.includes(getNamedMember(message.facts)));
    return { ...result, causes: [...exact.flat(), ...others] };
  };
}

// Decides from one snapshot whether clients are served.
import { leadsTo } from "../../../../contract/logic/consequences";
import { hasRoleTrait } from "../../../../contract/logic/traits";
import { lookUpConsequences } from "../../../engines/api/consequences";
import type { Engine } from "../../../engines/api/engine";
import { addRoleTraits } from "../../../engines/api/traits";
import { findClientAddressFault } from "../../../engines/shared/client-routing/client-address";
import { listCriticalProblems } from "../../runner/execute/success-verdict";
import type { ServiceSample } from "./measure";

type SampledEngine<S> = Pick<Engine<never, never, S>, "id" | "traits" | "views" | "health">;

/** A critical finding counts only if it declares that clients are refused. Sentinels that disagree, for example, do not. */
export function judgeClients<S>(
  engine: SampledEngine<S>,
  snapshot: S,
  group: readonly string[],
): ServiceSample["clients"] {
  const refusals = listCriticalProblems(engine.health.rules, snapshot).filter(({ code }) => {
    const consequences = lookUpConsequences(engine.health.consequences, { code, level: "critical" });
    return leadsTo({ consequences }, "clients-refused now", "some-clients-refused now");
  });
  if (refusals.some(({ unconfirmedReason }) => unconfirmedReason === undefined)) return "refused";
  const delays = engine.health.rules.filter(({ code }) => engine.traits[code]?.includes("delays-writes"));
  if (delays.some((rule) => rule.find(snapshot).length > 0)) return "refused";

  const members = engine.views.members(snapshot).map((one) => addRoleTraits(engine.traits, one));
  if (members.some((one) => one.isAwaited === true && hasRoleTrait(one, "stopped"))) return "refused";
  const candidates = members.filter(({ member }) => group.includes(member));
  if (group.length > 0 && !candidates.some((one) => hasRoleTrait(one, "leads")))
    return candidates.every(({ role }) => role.state === "known") ? "refused" : "unknown";
  if (findClientAddressFault(snapshot, engine.id) !== null) return "refused";
  return group.length === 0 && refusals.length > 0 ? "unknown" : "served";
}

import type { Rule } from "./common";
import { availabilityRules } from "./availability";
import { dataRules } from "./data";
import { loadRules } from "./load";
import { membershipRules } from "./membership";

export const etcdHealthRules: readonly Rule[] = [...availabilityRules, ...membershipRules, ...dataRules, ...loadRules];

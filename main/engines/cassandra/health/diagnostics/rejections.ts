import type { Check } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";

/** The node neither counts nor logs an invalid statement, so nothing can prove this. */
export const explainUnexecuted: Check<unknown> = () =>
  Promise.resolve({ causes: [createCause("cassandra/cause.not-executed", {}, { certainty: "likely", repair: null })] });

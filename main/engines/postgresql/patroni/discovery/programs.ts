import { mergePrograms, type VendorPrograms } from "../../../api/programs";
import { postgresqlPrograms } from "../../server/discovery/programs";

export const patroniPrograms: VendorPrograms = mergePrograms(postgresqlPrograms, {
  launchers: [{ name: /^patroni$/, sample: "/usr/bin/patroni" }],
  variables: ["PATRONI_*", "PYTHON*", "VIRTUAL_ENV"],
});

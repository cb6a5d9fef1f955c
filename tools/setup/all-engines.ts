// The product loads its engines on demand. A tool or a test that imports this file has them all.
import { getKnownPrograms, loadEngines } from "../../main/engines/registry";

export const engines = await loadEngines();
export const knownPrograms = getKnownPrograms();

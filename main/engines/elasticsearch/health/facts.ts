// The facts that decisions read from this engine's findings.
import type { DeclaredFacts } from "../../../../contract/i18n/facts";

/** `NoMaster` */
export type MissingMasterFacts = DeclaredFacts<{ needs: number; running: number }>;

/** `DiskWatermark` */
export type WatermarkFacts = DeclaredFacts<{ path: string }>;

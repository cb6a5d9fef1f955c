import { canaryDrill } from "./canary/kind";
import { faultsDrill } from "./faults/kind";
import type { DrillKind } from "./kind";
import { refereeDrill } from "./referee/kind";
import { reportDrill } from "./report/kind";
import { restoreDrill } from "./restore/kind";
import { returningPrimaryDrill } from "./returning-primary";
import { sequencesDrill } from "./sequences/kind";

export const drillKinds: Readonly<Record<string, DrillKind>> = {
  faults: faultsDrill,
  "returning-primary": returningPrimaryDrill,
  sequences: sequencesDrill,
  referee: refereeDrill,
  canary: canaryDrill,
  report: reportDrill,
  restore: restoreDrill,
};

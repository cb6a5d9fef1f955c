import type { LabRecord } from "../../lab/hosts/labs";
import { openLab } from "../../lab/start-lab";
import type { RefereeRound } from "./draw";
import { runRefereeRound } from "./round";
import { getRefereeTarget } from "./targets";

interface RoundRequest {
  readonly record: LabRecord;
  readonly recipe: string;
  readonly round: RefereeRound;
}

process.on("message", ({ record, recipe, round }: RoundRequest) => {
  void runRefereeRound(openLab(record), getRefereeTarget(recipe), round).then((outcome) => process.send?.(outcome));
});
process.on("disconnect", () => process.exit());

import type { Drawing } from "../../../contract/model/topology";
import { daemonParts } from "../shared/hadoop/daemon-parts";
import { serviceNames } from "./settings";
import type { YarnSnapshot } from "./snapshot";

export function yarnDrawing({ daemons }: YarnSnapshot): Drawing {
  return {
    figures: ["yarn/figure.running", "yarn/figure.state", "yarn/figure.containers"],
    parts: daemonParts(serviceNames, daemons),
  };
}

import { createMessage } from "../../../contract/i18n/message";
import { findLimits, formatLimits, parseLimits } from "../../../contract/logic/thresholds";
import { thresholds, type ThresholdName, type ThresholdSetting } from "../../../contract/model/thresholds";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { Services } from "../../services";
import { updatePreferences } from "./read-only";
import type { SharedHandlerFunctions } from "./request-helpers";

export function createThresholdHandlers(
  services: Pick<Services, "preferences" | "announce">,
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, "thresholds:write"> {
  return {
    "thresholds:write": ({ name, clusterId, limits }) => {
      const subject = clusterId === null ? "all clusters" : getCluster(clusterId).name;
      const added = limits === null ? [] : [{ name, clusterId, limits: requireLimits(name, limits) }];
      const describe = (settings: readonly ThresholdSetting[]): string =>
        formatLimits(name, findLimits(settings, name, clusterId).limits);
      return updatePreferences(services, ({ thresholds: old = [], ...rest }) => {
        const settings = [...old.filter((one) => one.name !== name || one.clusterId !== clusterId), ...added];
        const change = { name: `threshold ${name}`, before: describe(old), after: describe(settings) };
        note(subject, subject, change.before === change.after ? [] : [change]);
        return { ...rest, thresholds: settings };
      });
    },
  };
}

export function requireLimits(name: ThresholdName, text: string): number[] {
  const limits = parseLimits(name, text);
  if (limits !== null) return limits;
  const example = formatLimits(name, thresholds[name].limits);
  throw new RequestError("refused", createMessage("assess/threshold.invalid", { threshold: name, text, example }));
}

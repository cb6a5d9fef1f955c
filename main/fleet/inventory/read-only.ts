import type { Preferences } from "../../../contract/model/preferences";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import type { Services } from "../../services";
import type { SharedHandlerFunctions } from "./request-helpers";

type ReadOnlyServices = Pick<Services, "preferences" | "announce">;

/** Each request changes one entry, so that a client with an outdated list cannot switch off another's protection. */
export function createReadOnlyHandlers(
  services: ReadOnlyServices,
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, "read-only:set-cluster" | "read-only:set-environment"> {
  const noteChange = (subject: string, was: boolean, isOn: boolean): void =>
    note(subject, subject, was === isOn ? [] : [{ name: "read-only", before: String(was), after: String(isOn) }]);
  return {
    "read-only:set-cluster": ({ clusterId, isOn }) => {
      const { name } = getCluster(clusterId);
      return updatePreferences(services, ({ readOnlyClusters: ids = [], ...rest }) => {
        noteChange(name, ids.includes(clusterId), isOn);
        return { ...rest, readOnlyClusters: setListed(ids, clusterId, isOn) };
      });
    },
    "read-only:set-environment": ({ environment, isOn }) =>
      updatePreferences(services, ({ readOnlyEnvironments: names = [], ...rest }) => {
        noteChange(`environment ${environment}`, names.includes(environment), isOn);
        return { ...rest, readOnlyEnvironments: setListed(names, environment, isOn) };
      }),
  };
}

/** Call it after the cluster has been removed. */
export async function forgetReadOnlyCluster(services: ReadOnlyServices, clusterId: string): Promise<void> {
  if (services.preferences.read().readOnlyClusters?.includes(clusterId) !== true) return;
  await updatePreferences(services, (now) => ({
    ...now,
    readOnlyClusters: setListed(now.readOnlyClusters ?? [], clusterId, false),
  }));
}

export async function updatePreferences(
  { preferences, announce }: ReadOnlyServices,
  change: (now: Preferences) => Preferences,
): Promise<Preferences> {
  const changed = await preferences.update(change);
  announce("preferences:changed", changed);
  return changed;
}

function setListed(list: readonly string[], entry: string, isListed: boolean): string[] {
  return [...list.filter((one) => one !== entry), ...(isListed ? [entry] : [])];
}

import {
  type YarnApplication,
  applicationsPath,
  parseYarnApplications,
} from "../../shared/yarn-applications/applications";
import type { FlinkMemberConfig } from "../settings";

type ApplicationSettings = Pick<
  FlinkMemberConfig["settings"],
  "applicationId" | "applicationName" | "followsName" | "account"
>;

export const runningApplicationsPath = `${applicationsPath}?states=RUNNING&deSelects=resourceRequests`;

/** Older ResourceManagers ignore `name`, so the response is filtered again. */
export function buildApplicationsPath({ applicationName, account }: ApplicationSettings): string {
  const query = new URLSearchParams({ user: account, name: applicationName, deSelects: "resourceRequests" });
  return `${applicationsPath}?${query.toString().replaceAll("+", "%20")}`;
}

export function filterOwnApplications(
  all: readonly YarnApplication[],
  settings: ApplicationSettings,
): readonly YarnApplication[] {
  return all.filter(
    ({ id, name, user }) =>
      id === settings.applicationId ||
      (settings.followsName && name === settings.applicationName && user === settings.account),
  );
}

/** Returns the oldest application that has not ended, so that a second copy does not displace the first, or else the newest. */
export function selectCurrentApplication(own: readonly YarnApplication[]): YarnApplication | null {
  return own.findLast(({ hasEnded }) => !hasEnded) ?? own[0] ?? null;
}

export function parseFlinkApplications(text: string): readonly YarnApplication[] {
  return parseYarnApplications("flink", text);
}

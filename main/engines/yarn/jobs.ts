import type { JobSource } from "../api/jobs";
import type { WebServer } from "../shared/job-runs/web-server";
import { createYarnJobSource } from "../shared/yarn-applications/runs";
import { buildYarnHttpLogin } from "./settings";
import { findActiveResourceManager, type YarnSnapshot } from "./snapshot";
import { parseYarnRestResponse } from "./reading/web-service";

export function findYarnJobSource(snapshot: YarnSnapshot): JobSource | null {
  const active = findActiveResourceManager(snapshot);
  if (active === null) return null;
  const findNodeManager = (address: string): WebServer | undefined => {
    const listed = snapshot.byListedName.get(address);
    return listed && { node: listed.node, login: buildYarnHttpLogin(listed.memberConfig) };
  };
  const resourceManager = { node: active.node, login: buildYarnHttpLogin(active.memberConfig) };
  return createYarnJobSource({ resourceManager, parseResponse: parseYarnRestResponse, findNodeManager });
}

import type { Page } from "@playwright/test";
import type { Route } from "../../../renderer/state/route";
import type { GalleryOptions } from "../options";

type ClusterRoute = Extract<Route, { kind: "cluster" }>;

/** Something to take a screenshot of, in any language and colours. */
export interface View {
  readonly name: string;
  readonly place: Route;
  /** The case that leads the fleet. It defaults to the cluster of the place, or else to a killed primary. */
  readonly clusterId?: string;
  readonly options?: Partial<GalleryOptions>;
  readonly width?: number;
  readonly height?: number;
  /** User interactions to perform before the screenshot is taken. */
  readonly act?: (page: Page) => Promise<void>;
}

export const primaryKilledCase = "postgresql/primary-killed";
export const healthyCase = "postgresql/healthy";
export const hostLostCase = "postgresql/primary-host-gone";
export const offlinePartitionCase = "kafka/last-copy-killed";

export const platformCases = ["hdfs/zookeeper-lost", "zookeeper/quorum-lost", "yarn/healthy"];
export const platformPlace: Route = { kind: "platform", clusterId: "hdfs/zookeeper-lost" };
export const platformOptions = {
  clusterIds: [...platformCases, healthyCase, "kafka/healthy"],
  run: null,
  sharesHosts: true,
} as const;

export function onPage(clusterId: string, page: ClusterRoute["page"], more: Partial<ClusterRoute> = {}): Route {
  return { kind: "cluster", clusterId, page, ...more };
}

export function clickButton(name: RegExp): (page: Page) => Promise<void> {
  return (page) => page.getByRole("button", { name }).click();
}

export const openIncident = (page: Page): Promise<void> => page.locator(".incident-list button").first().click();

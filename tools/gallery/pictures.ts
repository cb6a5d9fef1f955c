import type { Page } from "@playwright/test";
import { pages, type Place } from "../../renderer/state/place";
import { nowMs } from "./moment";
import { fleetAround, type Wish } from "./recorded-core";
import { allClusterIds } from "./recorded-fleet";

/** The name prefix of the screenshots for the README and the tour, which are committed to the repository. */
export const tourPrefix = "tour-";

export interface Picture {
  readonly name: string;
  readonly wish: Wish;
  readonly place: Place;
  readonly width: number;
  readonly height: number;
  /** User interactions to perform before the screenshot is taken. */
  readonly act?: (page: Page) => Promise<void>;
}

type Look = Pick<Wish, "language" | "colours">;
const looks: readonly Look[] = (["en", "zh-CN"] as const).flatMap((language) =>
  (["light", "dark"] as const).map((colours) => ({ language, colours })),
);

const down = "postgresql/primary-killed";
const well = "postgresql/healthy";
const partly = "postgresql/one-node-unreachable";
const lost = "postgresql/primary-host-gone";
const offline = "kafka/last-copy-killed";
const failover = { action: "postgresql/failover", target: "pg-2" };

const tour: readonly Picture[] = (
  [
    ["fleet", { kind: "fleet" }, null],
    ["overview", { kind: "cluster", clusterId: down, page: "overview" }, null],
    ["plan", { kind: "cluster", clusterId: down, page: "recovery", wanted: failover }, null],
    ["receipt", { kind: "cluster", clusterId: down, page: "recovery" }, "done"],
    ["look-back", { kind: "cluster", clusterId: down, page: "overview", atMs: nowMs() - 60_000 }, null],
    ["balance", { kind: "cluster", clusterId: "hdfs/healthy-uneven", page: "balance" }, null],
    ["consistency", { kind: "cluster", clusterId: "kafka/last-copy-killed", page: "consistency" }, null],
    ["metrics", { kind: "cluster", clusterId: "kafka/consumer-lag", page: "metrics" }, null],
    ["logs", { kind: "cluster", clusterId: down, page: "logs" }, "done"],
  ] as const
).map(([name, place, run]) => ({
  name: `${tourPrefix}${name}`,
  wish: {
    language: "en",
    colours: "light",
    clusterIds: fleetAround("clusterId" in place ? place.clusterId : down, false),
    run,
  },
  place,
  width: 1280,
  height: 800,
  // Filter the logs page to recognized lines, which are the most informative.
  ...(name === "logs" && { act: (page: Page) => page.getByRole("checkbox").check() }),
}));

/**
 * Screenshots of every page of every recorded case, the fleet at several sizes, and each stage of a recovery, in both
 * color schemes and both languages.
 */
const everyLook: readonly Picture[] = looks.flatMap((look) => {
  const ending = `${look.language === "en" ? "en" : "zh"}-${look.colours}`;
  const of = (
    name: string,
    clusterId: string,
    place: Place,
    more: Partial<Picture & { run: Wish["run"] }> = {},
  ): Picture => ({
    name: `${name}-${ending}`,
    wish: { ...look, clusterIds: fleetAround(clusterId, false), run: more.run ?? null },
    place,
    width: more.width ?? 1280,
    height: more.height ?? 800,
    ...(more.act !== undefined && { act: more.act }),
  });
  const fleet: Place = { kind: "fleet" };
  const recovery: Place = { kind: "cluster", clusterId: down, page: "recovery" };
  const runs = ["running", "in-doubt", "stopped", "done"] as const;
  return [
    of("fleet", down, fleet),
    of("fleet-wide", down, fleet, { width: 1920, height: 1080 }),
    { ...of("fleet-whole", down, fleet), wish: { ...look, clusterIds: fleetAround(down, true), run: null } },
    { ...of("fleet-empty", down, fleet), wish: { ...look, clusterIds: [], run: null } },
    ...(["loading", "stale"] as const).flatMap((state) =>
      [fleet, { ...recovery, page: "overview" as const }].map((place): Picture => {
        const picture = of(`${state}-${place.kind}`, down, place);
        return { ...picture, wish: { ...picture.wish, read: state === "loading" ? "not-yet" : "long-ago" } };
      }),
    ),
    of("partly-read", partly, { kind: "cluster", clusterId: partly, page: "overview" }),
    of("host-lost", lost, { kind: "cluster", clusterId: lost, page: "overview" }),
    of("fleet-host-lost", lost, fleet),
    of("hosts", down, { kind: "hosts" }),
    of("settings", down, { kind: "settings" }),
    ...["pg-1", "s1", "r1"].map((node) => of(`host-${node}`, well, { kind: "host", node })),
    of("finder", down, fleet, {
      act: async (page) => {
        await page.keyboard.press("Control+k");
        await page.getByRole("dialog").getByRole("textbox").fill("pg-1");
      },
    }),
    of("look-back", down, { kind: "cluster", clusterId: down, page: "overview", atMs: nowMs() - 180_000 }),
    of(
      "look-back-evidence",
      down,
      { kind: "cluster", clusterId: down, page: "overview", atMs: nowMs() - 60_000 },
      {
        act: async (page) => {
          await page.locator(".incident summary").click();
          await page.locator(".incident details button").last().click();
          await page.getByRole("dialog").waitFor();
        },
      },
    ),
    of("look-back-servers", down, { kind: "cluster", clusterId: down, page: "servers", atMs: nowMs() - 180_000 }),
    of("look-back-fleet", down, { kind: "fleet", atMs: nowMs() - 180_000 }),
    of(
      "muting",
      "redis-cluster/limits",
      { kind: "cluster", clusterId: "redis-cluster/limits", page: "overview" },
      { act: (page) => page.getByRole("button", { name: /^(Notifications|通知)$/ }).click() },
    ),
    of("log-lines", down, { kind: "cluster", clusterId: down, page: "logs", atMs: nowMs() - 8_000 }),
    of(
      "rolling-plan",
      "zookeeper/healthy",
      {
        kind: "cluster",
        clusterId: "zookeeper/healthy",
        page: "recovery",
        wanted: { action: "zookeeper/rolling-restart", target: "all" },
      },
      { act: (page) => page.locator("summary", { hasText: /^(With a command|附带执行)/ }).click() },
    ),
    of("rolling-stopped", "zookeeper/healthy", { ...recovery, clusterId: "zookeeper/healthy" }, { run: "stopped" }),
    of("unclean-plan", offline, {
      ...recovery,
      clusterId: offline,
      wanted: { action: "kafka/elect-unclean", target: "notes" },
    }),
    of("recovery-plan", down, { ...recovery, wanted: failover }),
    of(
      "switchover-plan",
      well,
      {
        kind: "cluster",
        clusterId: well,
        page: "recovery",
        wanted: { action: "postgresql/switchover", target: "pg-2" },
      },
      { height: 3000, act: (page) => page.getByRole("button", { name: /^(All commands|显示全部命令)$/ }).click() },
    ),
    of(
      "cluster-settings",
      down,
      { kind: "cluster", clusterId: down, page: "overview" },
      {
        act: (page) => page.getByRole("button", { name: /^Settings of | 的设置$/ }).click(),
      },
    ),
    {
      ...of("by-itself", down, recovery, {
        act: (page) => page.locator("summary", { hasText: /^(Automatic|自动)/ }).click(),
      }),
      wish: { ...look, clusterIds: fleetAround(down, false), run: null, isUpcoming: true },
    },
    {
      ...of("host-maintained", down, { kind: "host", node: "pg-1" }),
      wish: { ...look, clusterIds: [down, well], run: null, isUpcoming: true },
    },
    ...runs.map((run) => of(`recovery-${run}`, down, recovery, { run })),
    ...allClusterIds().flatMap((clusterId) =>
      pages.map((page) =>
        of(`case-${clusterId.replace("/", "-")}-${page}`, clusterId, { kind: "cluster", clusterId, page }, {}),
      ),
    ),
  ];
});

export const pictures: readonly Picture[] = [...tour, ...everyLook];

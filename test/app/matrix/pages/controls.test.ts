import type { Page } from "@playwright/test";
import { expect, it } from "vitest";
import { includesRole, requestRoles } from "../../../../contract/ipc/roles";
import { defaultPreferences } from "../../../../contract/model/preferences";
import { pickSharedPreferences } from "../../../../main/app/core/attached-window";
import { clusterPages } from "../../../../renderer/state/route";
import { buildFrameUrl, withGallery } from "../../../../tools/gallery/open-gallery";
import { platformOptions } from "../../../../tools/gallery/screenshots";

const [down, healthy] = ["postgresql/primary-killed", "postgresql/healthy"];
const tab = (clusterId: string, page: string) => ({ kind: "cluster", clusterId, page });

/** The gallery's options, each with the pages to visit. */
const tours = [
  [
    { clusterIds: [down, healthy, "kafka/healthy", "yarn/healthy"], hasBackups: true, isUpcoming: true },
    [
      ...["fleet", "readiness", "hosts", "alerts", "incidents", "settings"].map((kind) => ({ kind })),
      { kind: "host", node: "pg-1" },
      // A cluster's header has most of the controls and is the same everywhere, so it is used only here.
      { ...tab(down, "servers"), hasHeader: true },
      ...clusterPages.map((page) =>
        tab({ topics: "kafka/healthy", consumers: "kafka/healthy", jobs: "yarn/healthy" }[page] ?? down, page),
      ),
      ...["overview", "consistency", "activity", "recovery"].map((page) => tab(healthy, page)),
      tab("kafka/healthy", "balance"),
    ],
  ],
  ...["running", "in-doubt", "done"].map((run) => [
    { clusterIds: [down], run },
    [tab(down, "recovery"), tab(down, "overview")],
  ]),
  [{ ...platformOptions, isStarting: true }, [{ kind: "platform", clusterId: "hdfs/zookeeper-lost" }]],
  [{ clusterIds: [] }, [{ kind: "fleet" }]],
];

/**
 * Uses every enabled control of a page once, and those of the dialogs that open. Returns the requests, each with the
 * control that sent it.
 */
function useEveryControl(page: Page, start: object) {
  return page.evaluate(async ({ hasHeader = false, ...firstPlace }) => {
    const used = (window.used ??= new Set());
    const requests = [];
    const sleep = (durationMs) => new Promise((resolve) => setTimeout(resolve, durationMs));
    // Painting without a GPU is slow, and is not needed.
    document.body.style.opacity = "0";
    const isLoading = () => document.querySelector("main").textContent.includes("Loading…");
    const isPageMissing = () =>
      document.querySelector(".page-inside > .mantine-Loader-root") !== null ||
      [...document.querySelectorAll(":is(.page-inside, .cluster-page) > p")].some(
        (one) => one.textContent === "Loading…",
      );
    // Some parts wait for a poll, and the gallery never polls.
    const settle = async (label) => {
      const deadlineMs = performance.now() + 1000;
      do {
        const batch = window.sent.splice(0);
        requests.push(...batch.map(({ name, taken }) => ({ label, name, taken })));
        await Promise.race([Promise.all(batch.map(({ reply }) => reply)), sleep(3000)]);
        await sleep(40);
        if (performance.now() > deadlineMs + 60_000) throw new Error(`nothing is shown after ${label}`);
      } while (isPageMissing() || ((window.sent.length > 0 || isLoading()) && performance.now() < deadlineMs));
    };
    const getLabel = (control) =>
      (control.ariaLabel ?? control.labels?.[0]?.textContent ?? control.textContent).replace(/\d+/g, "N");
    const type = (field) => {
      const value = field.inputMode === "decimal" ? "33" : "x";
      Object.getOwnPropertyDescriptor(Object.getPrototypeOf(field), "value").set.call(field, value);
      field.dispatchEvent(new Event("input", { bubbles: true }));
    };
    const operate = (control) => {
      if (control.matches("textarea, input:not([type=checkbox], [type=radio])")) return type(control);
      if (!control.matches("select")) return control.click();
      control.selectedIndex = (control.selectedIndex + 1) % control.length;
      control.dispatchEvent(new Event("change", { bubbles: true }));
    };
    const identify = ({ kind, page: shown, clusterId }) => [kind, shown, clusterId].join();
    const isLeftOut = ({ kind }, control) =>
      control.matches("nav *, [role=tab], [type=search], .figure") ||
      (kind === "cluster" && !hasHeader && control.matches("main *:not(.cluster-page *)"));
    const places = [firstPlace];
    for (const place of places) {
      window.go(place);
      await settle("the page");
      for (;;) {
        const unused = [...document.querySelectorAll(":is(button, input, select, textarea):enabled")].filter(
          (one) => !used.has(identify(place) + getLabel(one)) && !isLeftOut(place, one),
        );
        // Fields come first, because they enable their buttons. A dialog is last in the document, and Cancel is not its last button.
        const control = unused.find((one) => one.matches("textarea, [role=dialog] input, form input")) ?? unused.at(-1);
        if (control === undefined) break;
        const label = getLabel(control);
        used.add(identify(place) + label);
        operate(control);
        await settle(label);
        const reached = history.state ?? place;
        if (reached.wanted !== undefined) requests.push({ label, name: "recovery:plan" });
        if (reached.kind === "incident" && places.length === 1) places.push(reached);
        if (JSON.stringify(reached) === JSON.stringify(place)) continue;
        window.go(place);
        await settle("the page");
      }
    }
    return requests;
  }, start);
}

function findNeededRole({ name, taken }) {
  // A user's own preferences never reach the server.
  const isOwn =
    name === "preferences:write" &&
    JSON.stringify(pickSharedPreferences(taken)) === JSON.stringify(pickSharedPreferences(defaultPreferences));
  return isOwn || requestRoles[name] === "client" ? "view" : requestRoles[name];
}

it("no page has an enabled control that the user's role may not use", async () => {
  await withGallery(async (page, address) => {
    /** Lists the controls that need more than `judgedRole`, in a window that has `role`. */
    const listExcess = async (role, [options, places], judgedRole = role) => {
      await page.goto(
        buildFrameUrl(address, { language: "en", colours: "light", run: null, ...options, role }, places[0]),
      );
      await page.locator("[data-drawn]").waitFor({ state: "attached" });
      const found = new Set();
      for (const place of places)
        for (const request of await useEveryControl(page, place))
          if (!includesRole(judgedRole, findNeededRole(request)))
            found.add(`${role}, ${place.page ?? place.kind}: "${request.label}" sends ${request.name}`);
      return [...found];
    };
    const drift = [{ clusterIds: [healthy] }, [tab(healthy, "settings")]];
    expect(await listExcess("admin", drift, "view")).toContain('admin, settings: "Revoke" sends warning:revoke');
    for (const tour of tours) expect.soft(await listExcess("view", tour)).toEqual([]);
    expect(await listExcess("operate", tours[0])).toEqual([]);
  });
}, 1_800_000);

const searches = {
  en: "verify|drift|find backups|add a cluster|import|mute|accept|maintenance|platform|reports|switchover|topics|fleet|readiness|rack|rehearse|doctor|unclean",
  "zh-CN": "校验|漂移|查找备份|添加集群|导入|静音|接受|维护|平台|报告|切换|主题|机架|演练|体检|verify|drift",
};

it("search finds pages, tasks and recoveries in both languages, and opens a task's dialog", async () => {
  await withGallery(async (page, address) => {
    const search = async (text) => {
      await page.locator("input.mantine-Spotlight-search").fill(text);
      return page.locator(".mantine-Spotlight-action").allInnerTexts();
    };
    for (const language of ["zh-CN", "en"]) {
      await page.goto(
        buildFrameUrl(address, { ...platformOptions, language, colours: "light" }, tab(healthy, "overview")),
      );
      await page.getByRole("tablist").waitFor();
      await page.keyboard.press("Control+k");
      for (const text of searches[language].split("|")) expect.soft(await search(text), text).not.toEqual([]);
    }
    // "reports" is the YARN cluster, which has no data to verify, and "events" is Kafka.
    await expect.poll(() => search("verify reports"), { timeout: 30_000 }).toEqual([]);
    expect((await search("add a cluster"))[0]).toBe("Add a cluster…");
    expect((await search("logs")).filter((text) => !/log/i.test(text))).toEqual([]);
    await search("verify events");
    await page.locator(".mantine-Spotlight-action").first().click();
    await page.getByRole("dialog", { name: "Verify data" }).waitFor();
  });
}, 600_000);

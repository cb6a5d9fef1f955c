import { listFleetClusterIds, type GalleryOptions } from "../options";
import { clusterViews, listCaseViews } from "./cluster";
import { fleetViews } from "./fleet";
import { recoveryViews } from "./recovery";
import { tourViews } from "./tour";
import { primaryKilledCase, type View } from "./view";

export { platformOptions } from "./view";

/** The name prefix of the screenshots for the README and the tour, which are committed to the repository. */
export const tourScreenshotPrefix = "tour-";

export interface ScreenshotSpec extends Pick<View, "name" | "place" | "act"> {
  readonly galleryOptions: GalleryOptions;
  readonly width: number;
  readonly height: number;
}

type Appearance = Pick<GalleryOptions, "language" | "colours">;
const appearances: readonly Appearance[] = (["en", "zh-CN"] as const).flatMap((language) =>
  (["light", "dark"] as const).map((colours) => ({ language, colours })),
);

function defineScreenshot(name: string, view: View, appearance: Appearance): ScreenshotSpec {
  const { place, act, options, width = 1280, height = 800 } = view;
  const clusterId = view.clusterId ?? (place.kind === "cluster" ? place.clusterId : primaryKilledCase);
  const galleryOptions = { ...appearance, clusterIds: listFleetClusterIds(clusterId, false), run: null, ...options };
  return { name, galleryOptions, place, width, height, act };
}

const tourScreenshots = tourViews.map((view) =>
  defineScreenshot(
    `${tourScreenshotPrefix}${view.name}`,
    { ...view, width: 1440, height: 900 },
    { language: "en", colours: "light" },
  ),
);

const views = [...fleetViews, ...clusterViews, ...recoveryViews, ...listCaseViews()];
const galleryScreenshots = appearances.flatMap((appearance) => {
  const ending = `${appearance.language === "en" ? "en" : "zh"}-${appearance.colours}`;
  return views.map((view) => defineScreenshot(`${view.name}-${ending}`, view, appearance));
});

export const screenshotSpecs: readonly ScreenshotSpec[] = [...tourScreenshots, ...galleryScreenshots];

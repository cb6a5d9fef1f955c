import { clusterPages, type Route } from "../../renderer/state/route";
import type { GalleryOptions } from "./options";

/**
 * The gallery's controls for case, page, color scheme and language. Each change reloads the preview and is saved in the
 * URL.
 */
const form = document.querySelector<HTMLFormElement>("#chooser");
const view = document.querySelector<HTMLIFrameElement>("#view");
if (form === null || view === null) throw new Error("the page lacks its chooser");

const cases = (await (await fetch("/recorded/cases", { method: "POST" })).json()) as readonly string[];
const urlParams = new URLSearchParams(location.search);
const choices: Readonly<Record<string, readonly string[]>> = {
  case: cases,
  page: ["fleet", ...clusterPages, "settings"],
  run: ["none", "running", "verifying", "done", "in-doubt", "stopped", "failed"],
  colours: ["light", "dark"],
  language: ["en", "zh-CN"],
  fleet: ["some", "all", "none"],
};
const selects = Object.entries(choices).map(([name, values]) => {
  const select = document.createElement("select");
  select.name = name;
  select.append(...values.map((value) => new Option(value)));
  select.value = urlParams.get(name) ?? values[0] ?? "";
  const label = document.createElement("label");
  label.append(`${name} `, select);
  form.append(label);
  return select;
});

function showPreview(): void {
  const chosen = Object.fromEntries(selects.map(({ name, value }) => [name, value]));
  const clusterId = chosen.case ?? "";
  const page = clusterPages.find((one) => one === chosen.page);
  const place: Route =
    page !== undefined
      ? { kind: "cluster", clusterId, page }
      : { kind: chosen.page === "settings" ? "settings" : "fleet" };
  const galleryOptions: GalleryOptions = {
    clusterIds:
      chosen.fleet === "none"
        ? []
        : chosen.fleet === "all"
          ? [clusterId, ...cases.filter((one) => one !== clusterId)]
          : [clusterId, ...cases.filter((one) => one !== clusterId && /healthy|lagging|limits|unreachable/.test(one))],
    run: chosen.run === "none" ? null : (chosen.run as GalleryOptions["run"]),
    colours: chosen.colours === "dark" ? "dark" : "light",
    language: chosen.language === "zh-CN" ? "zh-CN" : "en",
  };
  history.replaceState(null, "", `?${new URLSearchParams(chosen).toString()}`);
  const frameParams = new URLSearchParams({ options: JSON.stringify(galleryOptions), place: JSON.stringify(place) });
  view!.src = `frame.html?${frameParams.toString()}`;
}

form.addEventListener("change", showPreview);
showPreview();

/** Reload the preview whenever the source has been rebuilt. */
let lastBuildCount = "";
setInterval(() => {
  void fetch("/builds")
    .then((reply) => reply.text())
    .then((builds) => {
      if (lastBuildCount !== "" && lastBuildCount !== builds) view.contentWindow?.location.reload();
      lastBuildCount = builds;
    });
}, 1_000);

import type { ReactElement } from "react";

let container: HTMLElement | undefined;

/** The element that holds the notices of new clusters. It outlives the pages, so that a notice keeps its state. */
export function getNoticeContainer(): HTMLElement {
  container ??= document.createElement("div");
  container.style.display = "contents";
  return container;
}

function attachContainer(slot: HTMLElement | null): void {
  slot?.append(getNoticeContainer());
}

/** Shows those notices at this place of a page. */
export function NoticeSlot(): ReactElement {
  return <div ref={attachContainer} style={{ display: "contents" }} />;
}

import { Modal } from "@mantine/core";
import { lazy, Suspense, useEffect, type ReactElement, type RefObject } from "react";
import { create } from "zustand";
import { listen } from "../api";
import { useWords } from "../i18n/words";
import { go } from "../state/store";

const Finder = lazy(() => import("./finder").then((file) => ({ default: file.Finder })));

const useKeys = create<{ readonly isFinderLoaded: boolean; readonly isHelpOpen: boolean; readonly opened: number }>(
  () => ({ isFinderLoaded: false, isHelpOpen: false, opened: 0 }),
);

/** Opens the search dialog for clusters, hosts, pages and actions. */
export function openFinder(): void {
  useKeys.setState(({ opened }) => ({ isFinderLoaded: true, opened: opened + 1 }));
}

const deeds = {
  back: () => history.back(),
  forward: () => history.forward(),
  fleet: () => go({ kind: "fleet" }),
  settings: () => go({ kind: "settings" }),
  find: openFinder,
  keys: () => useKeys.setState({ isHelpOpen: true }),
};

const shown = [
  ["Ctrl K", "ui/key.find"],
  ["/", "ui/key.filter"],
  ["?", "ui/key.help"],
  ["Alt ←  Alt →", "ui/key.back"],
  ["Ctrl +  Ctrl −  Ctrl 0", "ui/key.zoom"],
  ["Alt", "ui/key.menu"],
] as const;

/** Registers the global keyboard shortcuts and renders the dialog that lists them. */
export function Keys(): ReactElement {
  const { word } = useWords();
  const { isFinderLoaded, isHelpOpen, opened } = useKeys();
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      const does = deedOf(event);
      if (does === null) return;
      event.preventDefault();
      does();
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, []);
  useEffect(() => listen("menu:chosen", ({ item }) => deeds[item]()), []);
  return (
    <>
      <Suspense>{isFinderLoaded && <Finder opened={opened} />}</Suspense>
      <Modal
        opened={isHelpOpen}
        onClose={() => useKeys.setState({ isHelpOpen: false })}
        title={word("ui/keys")}
        size="sm"
        closeButtonProps={{ "aria-label": word("ui/close") }}
      >
        <ul className="events named">
          {shown.map(([keys, code]) => (
            <li key={keys}>
              <span className="nowrap">
                <kbd>{keys}</kbd>
              </span>
              <span>{word(code)}</span>
            </li>
          ))}
        </ul>
      </Modal>
    </>
  );
}

function deedOf(event: KeyboardEvent): (() => void) | null {
  if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === "k") return openFinder;
  if (event.altKey && event.key === "ArrowLeft") return deeds.back;
  if (event.altKey && event.key === "ArrowRight") return deeds.forward;
  if (event.key === "?" && !isWriting(event.target)) return deeds.keys;
  return null;
}

/** Returns true if the target is an editable field, where single-key shortcuts must not apply. */
function isWriting(target: EventTarget | null): boolean {
  return target instanceof HTMLElement && target.matches("input, textarea, select, [contenteditable]");
}

/** Makes the `/` key focus the given field while the field is mounted. */
export function useFilterKey(field: RefObject<HTMLInputElement | null>): void {
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      if (event.key !== "/" || isWriting(event.target) || document.querySelector("[role=dialog]") !== null) return;
      event.preventDefault();
      field.current?.focus();
      field.current?.select();
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, [field]);
}

import { useEffect, useState, type RefObject } from "react";

/** Returns true while the element is in or near the visible part of the page. */
export function useIsInSight(element: RefObject<HTMLElement | null>, isEnabled: boolean): boolean {
  const [isInSight, setInSight] = useState(false);
  useEffect(() => {
    if (!isEnabled || element.current === null) return;
    const observer = new IntersectionObserver((entries) => setInSight(entries.at(-1)?.isIntersecting ?? false), {
      root: element.current.closest("main"),
      rootMargin: "200px 0px",
    });
    observer.observe(element.current);
    return () => observer.disconnect();
  }, [element, isEnabled]);
  return isInSight;
}

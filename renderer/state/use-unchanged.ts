import { useState } from "react";
import { sharedWith } from "./unchanged";

/** Returns the same object for as long as the value is deeply equal, so that memoised components do not re-render. */
export function useUnchanged<T extends object | null>(value: T): T {
  const [last, keep] = useState(value);
  const next = sharedWith(last, value);
  if (next !== last) keep(next);
  return next;
}

import { useState } from "react";
import { applyStructuralSharing } from "./structural-sharing";

/** Returns the same object for as long as the value is deeply equal, so that memoised components do not re-render. */
export function useStableValue<T extends object | null>(value: T): T {
  const [last, setLast] = useState(value);
  const next = applyStructuralSharing(last, value);
  if (next !== last) setLast(next);
  return next;
}

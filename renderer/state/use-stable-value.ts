import { useState } from "react";
import { applyStructuralSharing } from "./structural-sharing";

/** Returns the same object for as long as the value is deeply equal, so that memoised components do not re-render. */
export function useStableValue<T extends object | null>(value: T): T {
  // Keeping the last value as state would run the component twice for each change. A render that React discards does no
  // harm here, because the result always equals `value`.
  const [stabilize] = useState(createStabilizer<T>);
  return stabilize(value);
}

function createStabilizer<T>(): (value: T) => T {
  let last: T | undefined;
  return (value) => (last = applyStructuralSharing(last, value));
}

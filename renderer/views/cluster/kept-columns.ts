import { useCallback, useMemo, useState } from "react";

/**
 * Returns the user's column selection for an engine (saved in local storage) or the default columns, and a setter. The
 * array keeps its identity while the selection is unchanged.
 */
export function useKeptColumns(
  engine: string,
  all: readonly string[],
  standardOf: (all: readonly string[]) => readonly string[],
): readonly [readonly string[], (columns: readonly string[]) => void] {
  const key = `columns ${engine}`;
  const [kept, setKept] = useState(() => localStorage.getItem(key));
  const keep = useCallback(
    (columns: readonly string[]): void => {
      const text = columns.join("\n");
      localStorage.setItem(key, text);
      setKept(text);
    },
    [key],
  );
  const chosen = useMemo(() => {
    const wanted = kept?.split("\n") ?? standardOf(all);
    // Skip saved columns that this version or cluster does not have.
    return all.filter((name) => wanted.includes(name));
  }, [all, kept, standardOf]);
  return [chosen, keep];
}

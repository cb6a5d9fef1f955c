import { useCallback, useMemo, useState } from "react";

/**
 * Returns the server table columns that the user chose for this engine, or the defaults, and a function that saves a
 * new choice to localStorage.
 */
export function useSavedColumns(
  engine: string,
  all: readonly string[],
  getDefaults: (all: readonly string[]) => readonly string[],
): readonly [readonly string[], (columns: readonly string[]) => void] {
  const key = `columns ${engine}`;
  const [saved, setSaved] = useState(() => localStorage.getItem(key));
  const save = useCallback(
    (columns: readonly string[]): void => {
      const text = columns.join("\n");
      localStorage.setItem(key, text);
      setSaved(text);
    },
    [key],
  );
  const chosen = useMemo(() => {
    const selected = saved?.split("\n") ?? getDefaults(all);
    // Skip saved columns that this version or cluster does not have.
    return all.filter((name) => selected.includes(name));
  }, [all, saved, getDefaults]);
  return [chosen, save];
}

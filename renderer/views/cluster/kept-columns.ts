import { useCallback, useMemo, useState } from "react";

/** The columns a person chose for an engine, kept on this desktop; the standard ones until then. The same ones stay the same list. */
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
    // A column that this version or this cluster does not have is passed over.
    return all.filter((name) => wanted.includes(name));
  }, [all, kept, standardOf]);
  return [chosen, keep];
}

import type { Wanted } from "../state/place";
import { useWords } from "./words";

export interface ActWords {
  /** What is done, with its target in the sentence: `Fail over to db-02`. */
  readonly title: (act: Wanted) => string;
  /** What it brings and costs; empty where its engine has no words for that. */
  readonly effect: (act: Wanted) => string;
  /** A target as a list shows it. Engines name the whole cluster by an English phrase, which is translated here. */
  readonly targetName: (target: string) => string;
}

export function useActWords(): ActWords {
  const { word, has } = useWords();
  return {
    title: ({ action, target }) =>
      has(`${action}.on`) ? word(`${action}.on`, { target }) : word("ui/run-of", { action, target }),
    effect: ({ action, target }) => (has(`${action}.effect`) ? word(`${action}.effect`, { target }) : ""),
    targetName: (target) => (/^all(?: masters| that are dead)?$/.test(target) ? word("ui/target-all") : target),
  };
}

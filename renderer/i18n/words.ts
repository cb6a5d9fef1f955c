import { createContext, useContext } from "react";
import type { Figure } from "../../contract/model/figure";
import { formatUnit } from "../../contract/i18n/format";
import { say, wordsOf } from "../../contract/i18n/format-message";
import type { Catalogue, Fact, Language, Sentence } from "../../contract/i18n/message";
import { visible } from "../../contract/logic/visible";
import { useStore } from "../state/store";
import en from "./en.json";
import zhCN from "./zh-CN.json";

const own: Readonly<Record<Language, Catalogue>> = { en, "zh-CN": zhCN };

export interface Words {
  readonly language: Language;
  readonly word: (code: string, facts?: Readonly<Record<string, Fact>>) => string;
  readonly said: (one: Sentence) => string;
  /** A known figure's text; a text that is a code of the catalogue (a role) is said in its words. */
  readonly known: (figure: Figure & { state: "known" }) => string;
  readonly has: (code: string) => boolean;
}

/** Hundreds of figures have words: heard of from the store, each would be asked at every reading whether they changed. */
export function useWords(): Words {
  return useContext(WordsContext);
}

/** The view's own words and the core's, in the language chosen; for who hands them to all others. */
export function useWordsOfStore(): Words {
  const language = useStore((state) => state.preferences.language);
  const ofCore = useStore((state) => state.catalogue);
  return wordsIn(ofCore, language);
}

let last: { readonly ofCore: Catalogue; readonly words: Words } | null = null;

/** Hundreds of parts ask for the same words at every drawing: two thousand messages are put together once. */
function wordsIn(ofCore: Catalogue, language: Language): Words {
  if (last?.ofCore !== ofCore || last.words.language !== language)
    last = { ofCore, words: makeWords(ofCore, language) };
  return last.words;
}

function makeWords(ofCore: Catalogue, language: Language): Words {
  const catalogue: Catalogue = { ...ofCore, ...own[language] };
  const word: Words["word"] = (code, facts = {}) => visible(say(catalogue, language, { code, facts: { ...facts } }));
  return {
    language,
    word,
    said: (one) => visible(say(catalogue, language, one)),
    known: (figure) =>
      visible(
        typeof figure.value === "string"
          ? (wordsOf(catalogue, figure.value) ?? figure.value)
          : formatUnit(figure.value, figure.unit, language),
      ),
    has: (code) => wordsOf(catalogue, code) !== undefined,
  };
}

export const WordsContext = createContext<Words>(makeWords({}, "en"));

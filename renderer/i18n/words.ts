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
  /** Formats a known metric value. A value that is a message code, such as a role, is translated. */
  readonly known: (figure: Figure & { state: "known" }) => string;
  readonly has: (code: string) => boolean;
}

/**
 * Returns the translator. It comes from a context because hundreds of store subscriptions would each be re-evaluated on
 * every poll.
 */
export function useWords(): Words {
  return useContext(WordsContext);
}

/**
 * Builds the translator for the selected language from the renderer's and the core's messages. Used only by the context
 * provider.
 */
export function useWordsOfStore(): Words {
  const language = useStore((state) => state.preferences.language);
  const ofCore = useStore((state) => state.catalogue);
  return wordsIn(ofCore, language);
}

let last: { readonly ofCore: Catalogue; readonly words: Words } | null = null;

/** Returns a cached translator, so that the message catalogues are not merged again on every render. */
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

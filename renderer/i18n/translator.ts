import { createContext, useContext } from "react";
import { getLocalTimeZone } from "../../contract/i18n/time-zone";
import type { ObservedMetric } from "../../contract/model/metric";
import { formatValueWithUnit } from "../../contract/i18n/format";
import { formatMessage, getMessageTemplate } from "../../contract/i18n/format-message";
import type { Catalogue, MessageParam, Language, Message } from "../../contract/i18n/message";
import { escapeInvisibleChars } from "../../contract/logic/escape-invisible";
import { useStore } from "../state/store";
import en from "./en.json";
import zhCN from "./zh-CN.json";

const rendererCatalogues: Readonly<Record<Language, Catalogue>> = { en, "zh-CN": zhCN };

export interface Translator {
  readonly language: Language;
  readonly t: (code: string, params?: Readonly<Record<string, MessageParam>>) => string;
  readonly translateMessage: (one: Message) => string;
  /** Formats a known metric value. A value that is a message code, such as a role, is translated. */
  readonly known: (metric: ObservedMetric & { state: "known" }) => string;
  readonly has: (code: string) => boolean;
}

/**
 * Returns the translation functions for the current language. They come from a React context instead of the store,
 * because hundreds of store subscriptions would be re-evaluated on every poll.
 */
export function useTranslator(): Translator {
  return useContext(TranslatorContext);
}

/**
 * Builds the translator for the selected language from the renderer's and the core's messages. Used only by the context
 * provider.
 */
export function useTranslatorFromStore(): Translator {
  const language = useStore((state) => state.catalogueLanguage ?? state.preferences.language);
  const coreCatalogue = useStore((state) => state.catalogue);
  return getCachedTranslator(coreCatalogue, language);
}

let cachedTranslator: { readonly ofCore: Catalogue; readonly translator: Translator } | null = null;

/** Returns a cached translator, so that the message catalogues are not merged again on every render. */
function getCachedTranslator(ofCore: Catalogue, language: Language): Translator {
  if (cachedTranslator?.ofCore !== ofCore || cachedTranslator.translator.language !== language)
    cachedTranslator = { ofCore, translator: createTranslator(ofCore, language) };
  return cachedTranslator.translator;
}

export function createTranslator(coreCatalogue: Catalogue, language: Language): Translator {
  const catalogue: Catalogue = { ...coreCatalogue, ...rendererCatalogues[language] };
  const timeZone = getLocalTimeZone();
  const t: Translator["t"] = (code, params = {}) =>
    escapeInvisibleChars(formatMessage(catalogue, language, { code, facts: { ...params } }, timeZone));
  return {
    language,
    t,
    translateMessage: (one) => escapeInvisibleChars(formatMessage(catalogue, language, one, timeZone)),
    known: (metric) =>
      escapeInvisibleChars(
        typeof metric.value === "string"
          ? (getMessageTemplate(catalogue, metric.value) ?? metric.value)
          : formatValueWithUnit(metric.value, metric.unit, language, timeZone),
      ),
    has: (code) => getMessageTemplate(catalogue, code) !== undefined,
  };
}

export const TranslatorContext = createContext<Translator>(createTranslator({}, "en"));

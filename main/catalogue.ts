import type { Catalogue, Language } from "../contract/i18n/message";
import { engines, hostMonitoringEngine } from "./engine/registry";
import { commonMessages } from "./common-messages";

function mergeMessages(language: Language): Catalogue {
  const ofEngines = [hostMonitoringEngine, ...engines].map(({ messages }) => messages[language]);
  return Object.assign({}, commonMessages[language], ...ofEngines) as Catalogue;
}

/** All core messages, in both languages. */
export const catalogues: Readonly<Record<Language, Catalogue>> = {
  en: mergeMessages("en"),
  "zh-CN": mergeMessages("zh-CN"),
};

/** Returns the messages whose codes have one of the prefixes, such as `etcd` in `etcd/title`, or else all messages. */
export function selectMessages(language: Language, prefixes?: readonly string[]): Catalogue {
  if (prefixes === undefined) return { ...catalogues[language] };
  const wanted = new Set(prefixes);
  return Object.fromEntries(
    Object.entries(catalogues[language]).filter(([code]) => wanted.has(code.slice(0, code.indexOf("/")))),
  );
}

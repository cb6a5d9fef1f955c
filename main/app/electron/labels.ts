import { formatMessage } from "../../../contract/i18n/format-message";
import type { Language } from "../../../contract/i18n/message";
import en from "./labels.en.json";
import zhCN from "./labels.zh-CN.json";

export type LabelCode = keyof typeof en;
export type Translate = (code: LabelCode, params?: Readonly<Record<string, string>>) => string;

/**
 * The translated texts of menus and native dialogs. They are separate from the core's messages so that they work even
 * if the core process cannot start.
 */
const labels: Readonly<Record<Language, typeof en>> = { en, "zh-CN": zhCN };

export function createLabelTranslator(getLanguage: () => Language): Translate {
  return (code, params = {}) => formatMessage(labels[getLanguage()], getLanguage(), { code, facts: { ...params } });
}

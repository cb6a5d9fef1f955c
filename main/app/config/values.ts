// The kinds of value in a configuration file. Each one's error says what is expected, and never quotes what was given.
import { z } from "zod";
import { formatInterval, parseIntervalMs } from "../../../contract/logic/amounts";

/** YAML 1.1, which Ansible reads and writes, takes these words for booleans. */
const trueWords = ["on", "yes", "true"] as const;
const falseWords = ["off", "no", "false"] as const;

export function defineSwitch() {
  return z
    .union([z.boolean(), z.enum([...trueWords, ...falseWords])], { error: "true | false" })
    .transform((value) => value === true || trueWords.some((word) => word === value));
}

/** A name such as that of rack 12 is a number to YAML. */
export function defineText(isValid: (text: string) => boolean = isLine, expected = "config/expected.text") {
  return z.union([z.string(), z.number()], { error: expected }).transform(String).refine(isValid, { error: expected });
}

function isLine(text: string): boolean {
  return /^\P{Cc}+$/u.test(text.trim());
}

/** A template often puts a number in quotes. */
export function defineNumber(bounds: z.ZodNumber) {
  const error = `${bounds.minValue}..${bounds.maxValue}`;
  return z
    .union([z.number(), z.string().regex(/^\d+(?:\.\d+)?$/, { error })], { error })
    .transform(Number)
    .refine((value) => bounds.safeParse(value).success, { error });
}

export function defineChoice<const T extends readonly string[]>(choices: T) {
  return z.enum(choices, { error: choices.join(" | ") });
}

/** Gives `24h` and `1d` the same text. */
export function defineInterval(maxDays: number) {
  const isValid = (text: string): boolean => parseIntervalMs(text) <= maxDays * 86_400_000;
  return defineText(isValid, `1m..${formatInterval(maxDays * 86_400_000)}`).transform((text) =>
    formatInterval(parseIntervalMs(text)),
  );
}

export function defineList<T extends z.ZodType>(item: T) {
  return z.array(item, { error: "config/expected.list" });
}

/** The error for an unknown key lists the known ones. */
export function defineMapping<T extends z.ZodRawShape>(shape: T) {
  return z.strictObject(shape, {
    error: ({ code }) => (code === "unrecognized_keys" ? Object.keys(shape).join(", ") : "config/expected.mapping"),
  });
}

export function defineNamed<T extends z.ZodType>(value: T, name = z.string(), expectedName = "config/expected.text") {
  return z.record(name, value, {
    error: ({ code }) => (code === "invalid_key" ? expectedName : "config/expected.mapping"),
  });
}

import { z } from "zod";

export const clusterId = z.object({ clusterId: z.string().max(64) }).strict();
export const voidSchema = z.void();

/** Builds a request's schemas at its first use. Building all of them would take a tenth of a second at every start. */
export function defineRequest<T extends z.ZodType, G extends z.ZodType>(
  build: () => readonly [takes: T, gives: G],
): { readonly takes: T; readonly gives: G } {
  let schemas: readonly [T, G] | undefined;
  return {
    get takes() {
      return (schemas ??= build())[0];
    },
    get gives() {
      return (schemas ??= build())[1];
    },
  };
}

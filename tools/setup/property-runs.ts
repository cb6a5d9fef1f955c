import * as fc from "fast-check";

/** `npm run test:matrix long-runs` sets this. Property tests then run at full length, from a new seed each time. */
const isLongRun = process.env.EVENKEEL_LONG_RUNS === "true";

/** Chooses the length of a simulation or property test: `short` in `npm test`, `long` in the matrix. */
export function chooseLength<T>(lengths: { readonly short: T; readonly long: T }): T {
  return isLongRun ? lengths.long : lengths.short;
}

// With a fixed seed a commit passes or fails the same way everywhere. fast-check prints the seed of a failure.
const seed = process.env.EVENKEEL_SEED ?? (isLongRun ? undefined : "1");
if (seed !== undefined && !/^-?\d+$/.test(seed)) throw new Error(`EVENKEEL_SEED must be an integer, not "${seed}".`);
if (seed !== undefined) fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(seed) });

const begunAt = Date.now();
/** Pictures are all of one moment, however long they take; what is served follows the clock. */
const isPictured = process.argv.includes("--pictures");

export const nowMs = (): number => (isPictured ? begunAt : Date.now());

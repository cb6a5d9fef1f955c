const begunAt = Date.now();
/** Screenshots all use one fixed time, however long they take. The interactive gallery uses the real clock. */
const isPictured = process.argv.includes("--pictures");

export const nowMs = (): number => (isPictured ? begunAt : Date.now());

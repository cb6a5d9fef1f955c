// Needs only Node, because it runs before `npm ci`.

/** A failure whose message gives both the cause and the remedy. */
export class SetupError extends Error {}

/** Makes an uncaught error end this process with its message and exit code 1, instead of a stack trace. */
export function reportFailuresPlainly() {
  if (process.env.EVENKEEL_STACK_TRACE === "true") return;
  process.on("uncaughtException", (error) => {
    console.error(describeFailure(error));
    process.exit(1);
  });
}

function describeFailure(error) {
  if (error instanceof SetupError) return error.message;
  if (error.code === "ENOENT" && error.syscall?.startsWith("spawn"))
    return `The program ${error.path} is missing. Install it and run the command again.`;
  if (error.code === "ENOSPC") return `${error.message}\nFree some disk space and run the command again.`;
  if (["EACCES", "EROFS"].includes(error.code))
    return `${error.message}\nThe clone and the temporary directory must be writable by this account.`;
  return `${error.message ?? error}\nTo see where this happened, run the command again with EVENKEEL_STACK_TRACE=true.`;
}

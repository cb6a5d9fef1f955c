import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";

/** What `npm run demo` and `npm start` give to Node after the build. */
export const demoScript = ["--import=tsx", "tools/demo/demo.ts"];
export const startScript = ["tools/setup/start.mjs", "--substitute-electron"];

export function startCommand(
  [program, ...args]: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): ChildProcessWithoutNullStreams {
  return spawn(program!, args, { env: { ...process.env, ...variables } });
}

export async function readEnding(
  child: ChildProcessWithoutNullStreams,
): Promise<{ code: unknown; stdout: string; stderr: string }> {
  const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);
  return { code, stdout, stderr };
}

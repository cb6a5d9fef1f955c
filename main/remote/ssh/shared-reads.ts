import type { CommandOutput, HostSshClient, SshConnectionPool } from "./access";

/** The answers that the hosts have given during one check. Create an empty one for each check. */
export type SharedReads = Map<string, Promise<CommandOutput>>;

/**
 * Wraps a pool so that each read-only command is sent to a host only once. A check that plans dozens of recoveries would
 * otherwise ask the same questions for each of them. Failures are shared too, so a hung command is awaited only once.
 */
export function shareReads(pool: SshConnectionPool, answers: SharedReads): SshConnectionPool {
  function askOnce(request: readonly unknown[], ask: () => Promise<CommandOutput>): Promise<CommandOutput> {
    const key = JSON.stringify(request);
    const answer = answers.get(key) ?? ask();
    answers.set(key, answer);
    return answer;
  }

  const wrap = (host: HostSshClient): HostSshClient => ({
    ...host,
    read: (script, options) => askOnce([host.node, script, options], () => host.read(script, options)),
    run: (command, options) => askOnce([host.node, command, options], () => host.run(command, options)),
  });
  return { ...pool, node: (name) => wrap(pool.node(name)) };
}

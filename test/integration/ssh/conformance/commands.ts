import { expect } from "vitest";
import type { Command } from "../../../../main/remote/ssh/access";
import { exited, limits, sh, summarizeOutput, type ConformanceCase } from "./helpers";

function defineCommandCase(title: string, command: Command, expected: unknown): ConformanceCase {
  return {
    title,
    run: async (_world, _transport, { node }) => summarizeOutput(await node.run(command, limits)),
    expected,
  };
}

export const commandCases: readonly ConformanceCase[] = [
  defineCommandCase("runs a command and returns its output", { argv: ["echo", "hello"] }, ["hello\n", "", exited(0)]),
  defineCommandCase(
    "passes arguments byte for byte",
    { argv: ["printf", "<%s>", "it's", 'a "b"', "$HOME `id` !x", "line\nfeed", "\\", "*", "日本", "-n", ""] },
    [`<it's><a "b"><$HOME \`id\` !x><line\nfeed><\\><*><日本><-n><>`, "", exited(0)],
  ),
  ...[0, 1, 7, 125, 128, 254, 255].map((code) =>
    defineCommandCase(`returns exit code ${code} unchanged`, sh(`exit ${code}`), ["", "", exited(code)]),
  ),
  ...([126, 127] as const).map((code) =>
    defineCommandCase(`treats exit code ${code} as a failure to start`, sh(`exit ${code}`), [
      "",
      "",
      { kind: "start-failed", code },
    ]),
  ),
  defineCommandCase("reports a command that was killed by a signal", sh("kill -TERM $$"), [
    "",
    "Terminated\n",
    { kind: "killed", signal: "TERM" },
  ]),
  defineCommandCase("reports a missing program", { argv: ["/no/such/program"] }, [
    "",
    expect.stringContaining("not found"),
    { kind: "start-failed", code: 127 },
  ]),
  defineCommandCase("keeps stderr apart from stdout", sh("echo out; echo err >&2; echo out2; exit 3"), [
    "out\nout2\n",
    "err\n",
    exited(3),
  ]),
  defineCommandCase("passes stdin to the command", { argv: ["cat"], stdin: "one\ntwo" }, ["one\ntwo", "", exited(0)]),
  defineCommandCase("closes an empty stdin", { argv: ["cat"], stdin: "" }, ["", "", exited(0)]),
  defineCommandCase("closes stdin if none is given", { argv: ["cat"] }, ["", "", exited(0)]),
  defineCommandCase("keeps an output without a final newline", { argv: ["printf", "no newline"] }, [
    "no newline",
    "",
    exited(0),
  ]),
  defineCommandCase("keeps blank lines at both ends of an output", { argv: ["printf", "\n\nx\n\n"] }, [
    "\n\nx\n\n",
    "",
    exited(0),
  ]),
  defineCommandCase("replaces bytes that are not valid UTF-8", sh("printf 'a\\377b'"), ["a\ufffdb", "", exited(0)]),
  defineCommandCase("treats lines that resemble markers as output", sh("printf '\\n0123+\\n\\n0123- 0\\n'"), [
    "\n0123+\n\n0123- 0\n",
    "",
    exited(0),
  ]),
  defineCommandCase("does not wait for a daemon that keeps the output open", sh("sleep 20 & echo started"), [
    "started\n",
    "",
    exited(0),
  ]),
  defineCommandCase("runs every command in the same environment", sh('echo "$LC_ALL $TZ $PWD"'), [
    "C UTC /\n",
    "",
    exited(0),
  ]),
  defineCommandCase("has no terminal", sh("tty; test -t 0; echo $?"), ["not a tty\n1\n", "", exited(0)]),
  {
    title: "passes a megabyte of stdin to the command",
    run: async (_world, _transport, { node }) =>
      summarizeOutput(await node.run({ argv: ["wc", "-c"], stdin: "x".repeat(1_000_000) }, limits)),
    expected: ["1000000\n", "", exited(0)],
  },
  {
    title: "returns five megabytes of output intact",
    run: async (_world, _transport, { node }) => {
      const { stdout, ending } = await node.run(sh("yes 0123456789abcde | head -c 5000000"), {
        ...limits,
        maxBytes: 6_000_000,
      });
      return [stdout.length, stdout.replaceAll("0123456789abcde\n", ""), ending];
    },
    expected: [5_000_000, "", exited(0)],
  },
  {
    title: "truncates excess stdout and counts the dropped bytes",
    run: async (_world, _transport, { node }) =>
      summarizeOutput(await node.run(sh("head -c 20000000 /dev/zero"), { ...limits, maxBytes: 1_000 })),
    expected: [1_000, 0, exited(0), 19_999_000],
  },
  {
    title: "truncates excess stderr and counts the dropped bytes",
    run: async (_world, _transport, { node }) =>
      summarizeOutput(await node.run(sh("head -c 20000000 /dev/zero >&2; echo done"), { ...limits, maxBytes: 1_000 })),
    expected: [5, 1_000, exited(0), 19_999_000],
  },
  {
    title: "drains large stdout and stderr concurrently",
    run: async (_world, _transport, { node }) =>
      summarizeOutput(
        await node.run(sh("head -c 5000000 /dev/zero & head -c 5000000 /dev/zero >&2; wait"), {
          ...limits,
          maxBytes: 1_000,
        }),
      ),
    expected: [1_000, 1_000, exited(0), 9_998_000],
  },
  {
    title: "runs five commands at once",
    run: async (_world, _transport, { node }) => {
      const outputs = await Promise.all(
        [1, 2, 3, 4, 5].map((n) => node.run(sh(`sleep 0.2; echo ${n}; exit ${n}`), limits)),
      );
      return outputs.map(({ stdout, ending }) => [stdout, ending]);
    },
    expected: [1, 2, 3, 4, 5].map((n) => [`${n}\n`, exited(n)]),
  },
  {
    title: "reports a command that times out, and runs the next one",
    run: async (_world, _transport, { node }) => {
      const output = await node.run(sh("echo begun; exec sleep 3"), { ...limits, deadlineMs: 1_500 });
      return [output.stdout, output.ending, (await node.run({ argv: ["echo", "next"] }, limits)).stdout];
    },
    expected: ["begun\n", { kind: "timed-out" }, "next\n"],
  },
  {
    title: "shows the exact command line that is run",
    run: (_world, _transport, { node }) => Promise.resolve(node.shown({ argv: ["echo", "it's"] })),
    expected: "echo 'it'\\''s'",
  },
];

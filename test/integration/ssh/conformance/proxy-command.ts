import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { SshError } from "../../../../main/remote/ssh/ssh-error";
import { buildHostConfig, getErrorKind, type TransportFixture } from "../transport-fixture";
import { isEchoed, limits, tryLogin, type ConformanceCase } from "./helpers";
import { isAlive } from "../processes";

/** Writes a script that runs `before` and then connects like `nc HOST PORT`. Returns its path. */
function writeProxy(world: TransportFixture, before = ""): string {
  const path = join(world.scratch(), "proxy");
  const netcat = `const s = net.connect(process.argv[2], process.argv[1]); process.stdin.pipe(s).pipe(process.stdout); s.on("close", () => process.exit())`;
  writeFileSync(path, `#!/bin/sh\n${before}\nexec ${process.execPath} -e '${netcat}' "$1" "$2"\n`, { mode: 0o755 });
  return path;
}

function describeFailure(error: unknown): unknown {
  return error instanceof SshError ? [error.kind, error.facts.problem] : error;
}

export const proxyCommandCases: readonly ConformanceCase[] = [
  {
    title: "connects through a ProxyCommand, and replaces its tokens",
    run: async (world, transport) => {
      const proxy = writeProxy(world, 'printf "%s\\n" "$@" >"$0.args"');
      const command = `ProxyCommand ${proxy} %h %p %n %r %k "100%% $((1 + 1))" # a comment for the shell`;
      const { node } = world.reach(transport, buildHostConfig(world, "plain", [command, "HostKeyAlias proxied"]));
      const isCarried = await isEchoed(node, { kind: "socket", path: world.echo.path }, Buffer.alloc(3_000_000, 5));
      const words = readFileSync(`${proxy}.args`, "utf8").replace(String(world.servers.plain.port), "PORT");
      return [isCarried, words.split("\n")];
    },
    expected: [true, ["127.0.0.1", "PORT", "node", userInfo().username, "proxied", "100% 2", ""]],
  },
  {
    title: "uses the ProxyCommand of a jump host",
    run: async (world, transport) => {
      const proxy = writeProxy(world, 'echo "$3" >"$0.args"');
      const { node } = world.reach(transport, [
        ...buildHostConfig(world, "other", ["ProxyJump bastion"]),
        ...buildHostConfig(world, "plain", [`ProxyCommand ${proxy} %h %p %n`], "bastion"),
      ]);
      return [(await node.read("echo there", limits)).stdout, readFileSync(`${proxy}.args`, "utf8")];
    },
    expected: ["there\n", "bastion\n"],
  },
  {
    title: "uses a ProxyCommand on Windows, where the system ssh cannot be used",
    run: async (world) => {
      const config = buildHostConfig(world, "plain", [`ProxyCommand ${writeProxy(world)} %h %p`]);
      const reached = world.reach("auto", config, { platform: "win32" });
      return [await tryLogin(reached), reached.node.transport()?.how.code];
    },
    expected: [["no error", []], "ssh/transport.built-in"],
  },
  {
    title: "reports what a failing ProxyCommand printed",
    run: (world, transport) => {
      const proxy = writeProxy(world, "echo 'ERROR: your session has expired' >&2; exit 1");
      const { node } = world.reach(transport, buildHostConfig(world, "plain", [`ProxyCommand ${proxy}`]));
      return node.ready().catch(describeFailure);
    },
    expected: ["proxy-failed", "ERROR: your session has expired"],
  },
  {
    title: "reports a ProxyCommand that is not installed",
    run: (world, transport) => {
      const { node } = world.reach(transport, buildHostConfig(world, "plain", ["ProxyCommand no-such-proxy %h"]));
      return node.ready().catch(describeFailure);
    },
    expected: ["proxy-failed", expect.stringContaining("no-such-proxy")],
  },
  {
    title: "ends a ProxyCommand that stays silent, and reports what it was waiting for",
    run: async (world, transport) => {
      const proxy = writeProxy(world, 'echo $$ >"$0.pid"; echo "Open the browser" >&2; trap "" TERM HUP; sleep 300');
      const config = buildHostConfig(world, "plain", [`ProxyCommand ${proxy}`, "ConnectTimeout 2"]);
      const { node } = world.reach(transport, config);
      const outcome = await node.ready().catch(describeFailure);
      await expect.poll(() => isAlive(readFileSync(`${proxy}.pid`, "utf8")), { timeout: 20_000 }).toBe(false);
      return outcome;
    },
    expected: ["proxy-failed", "Open the browser"],
  },
  {
    title: "ends a ProxyCommand's children with the connection",
    run: async (world, transport) => {
      const proxy = writeProxy(world, '(trap "" TERM HUP; exec sleep 300) & echo $! $$ >"$0.pids"');
      const { node, access } = world.reach(transport, buildHostConfig(world, "plain", [`ProxyCommand ${proxy} %h %p`]));
      await node.ready();
      const countAlive = (): number => readFileSync(`${proxy}.pids`, "utf8").split(" ").filter(isAlive).length;
      const before = countAlive();
      await access.close();
      await expect.poll(countAlive, { timeout: 20_000 }).toBe(0);
      return before;
    },
    expected: 2,
  },
  {
    title: "notices that a ProxyCommand has died, and starts it again",
    run: async (world, transport) => {
      const proxy = writeProxy(world, 'echo $$ >"$0.pid"');
      const { node, access } = world.reach(transport, buildHostConfig(world, "plain", [`ProxyCommand ${proxy} %h %p`]));
      await node.ready();
      process.kill(Number(readFileSync(`${proxy}.pid`, "utf8")), "SIGKILL");
      await expect.poll(() => node.state().state, { timeout: 20_000 }).toBe("broken");
      access.retryNow(["node"]);
      return (await node.read("echo again", limits)).stdout;
    },
    expected: "again\n",
  },
  {
    title: "gives a ProxyCommand no host or user name that contains shell syntax",
    run: async (world, transport) => {
      const mark = join(world.scratch(), "mark");
      const { access } = world.reach(transport, ["Host *", "  ProxyCommand true %h %r"]);
      access.know("host", { host: `a$(touch ${mark})`, transport });
      access.know("user", { host: "node", user: `a\`touch ${mark}\``, transport });
      const kinds = await Promise.all(["host", "user"].map((name) => getErrorKind(access.node(name).ready())));
      return [...kinds, existsSync(mark)];
    },
    expected: ["config-unreadable", "config-unreadable", false],
  },
];

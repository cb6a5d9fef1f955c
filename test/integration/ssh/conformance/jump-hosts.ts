import { buildHostConfig, type TransportFixture } from "../transport-fixture";
import {
  exited,
  getKnownHostsName,
  getPresentedKey,
  isEchoed,
  limits,
  readKeyLine,
  summarizeOutput,
  tryLogin,
  writeKnownHosts,
  type ConformanceCase,
} from "./helpers";

/** The jump host is `plain`, the target `other`. */
function buildJumpConfig(
  world: TransportFixture,
  jump: readonly string[] = [],
  target: readonly string[] = [],
): string[] {
  return [
    ...buildHostConfig(world, "other", ["ProxyJump bastion", ...target]),
    ...buildHostConfig(world, "plain", jump, "bastion"),
  ];
}

export const jumpHostCases: readonly ConformanceCase[] = [
  {
    title: "runs, reads and dials through a jump host",
    run: async (world, transport) => {
      const { node } = world.reach(transport, buildJumpConfig(world));
      return [
        summarizeOutput(await node.run({ argv: ["echo", "there"] }, limits)),
        (await node.read("echo read", limits)).stdout,
        await isEchoed(node, { kind: "socket", path: world.echo.path }, Buffer.from("dialled")),
      ];
    },
    expected: [["there\n", "", exited(0)], "read\n", true],
  },
  {
    title: "goes through two jump hosts",
    run: (world, transport) => {
      const lines = [
        ...buildHostConfig(world, "other", ["ProxyJump first,second"]),
        ...buildHostConfig(world, "plain", [], "first"),
        ...buildHostConfig(world, "noisy", [], "second"),
      ];
      return tryLogin(world.reach(transport, lines));
    },
    expected: ["no error", []],
  },
  {
    title: "reports that the jump host refused the connection",
    run: (world, transport) => {
      const lines = [
        ...buildHostConfig(world, "other", ["ProxyJump bastion"]),
        "Host bastion",
        "  HostName 127.0.0.1",
        "  Port 1",
      ];
      return tryLogin(world.reach(transport, lines));
    },
    expected: ["connection-refused", []],
  },
  {
    title: "reports a jump host that forbids forwarding, and runs no relay on it",
    run: (world, transport) => {
      const lines = [
        ...buildHostConfig(world, "other", ["ProxyJump bastion"]),
        ...buildHostConfig(world, "hardened", [], "bastion"),
      ];
      return tryLogin(world.reach(transport, lines, { login: { relay: true } }));
    },
    expected: ["jump-forbidden", []],
  },
  {
    title: "refuses a changed key of the jump host",
    run: (world, transport) => {
      const { setting } = writeKnownHosts(world, `${getKnownHostsName(world)} ${readKeyLine(world.key("stranger"))}`);
      return tryLogin(world.reach(transport, buildJumpConfig(world, [setting])));
    },
    expected: ["host-key-changed", []],
  },
  {
    title: "asks about an unknown key of the jump host even if its config disables checking",
    run: async (world, transport) => {
      const { setting } = writeKnownHosts(world);
      const reached = world.reach(transport, buildJumpConfig(world, [setting, "StrictHostKeyChecking no"]));
      return [await tryLogin(reached), reached.asked.map(({ node }) => node)];
    },
    expected: [["host-key-unknown", ["host-key-unknown"]], ["bastion"]],
  },
  {
    title: "checks the target behind a jump host under its own name",
    run: (world, transport) => {
      // Saves the jump host's key under the target's name, as if two hosts behind one bastion had swapped keys.
      const swapped = `[127.0.0.1]:${world.servers.other.port} ${readKeyLine(world.key("stranger"))}`;
      const { setting } = writeKnownHosts(world, swapped, `${getKnownHostsName(world)} ${getPresentedKey(world)}`);
      return tryLogin(world.reach(transport, buildJumpConfig(world, [], [setting])));
    },
    expected: ["host-key-changed", []],
  },
];

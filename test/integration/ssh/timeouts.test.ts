import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { chmodSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import type { Command } from "../../../main/remote/ssh/access";
import { findFreePort } from "../../../tools/lab/free-port";
import { startSshd, type SshdProcess } from "../../../tools/lab/sshd";
import { canMakeAccounts, makeAccount, type TestAccount } from "./accounts";
import { isEchoed } from "./conformance/helpers";
import { isAlive } from "./processes";
import { isSshdMissing } from "./real-node";
import { createTransportFixture, getErrorKind, type TransportFixture } from "./transport-fixture";

const limits = { deadlineMs: 4_000, maxBytes: 4_096 };
const patient = { ...limits, deadlineMs: 30_000 };
const password = "correct horse";
const setups = [
  { shell: "/bin/dash", transport: "built-in" },
  { shell: "/bin/dash", transport: "system" },
  { shell: "/bin/bash", transport: "built-in" },
  { shell: "/bin/busybox", transport: "system" },
  { shell: "/bin/mksh", transport: "built-in" },
] as const;

for (const { shell, transport } of setups) {
  const canRun = !isSshdMissing && canMakeAccounts && existsSync("/usr/bin/sudo") && existsSync(shell);
  describe.skipIf(!canRun && process.env.CI !== "true")(
    `timeouts with ${shell} as sh and the ${transport} client`,
    () => {
      let world: TransportFixture;
      let sshd: SshdProcess;
      let account: TestAccount;
      const findRules = (): string => `/etc/sudoers.d/evenkeel-test-${account.name}`;

      beforeAll(async () => {
        world = await createTransportFixture();
        chmodSync(world.directory, 0o755);
        account = await makeAccount("/bin/bash", password);
        writeFileSync(findRules(), `${account.name} ALL=(ALL) ALL\n`, { mode: 0o440 });
        // Only this sshd and its sessions see the other shell. BusyBox has no runuser.
        const busybox = "mount --bind /dev/null /sbin/runuser &&";
        const mounts = `${shell === "/bin/busybox" ? busybox : ""} mount --bind ${shell} "$(readlink -f /bin/sh)" && exec "$@"`;
        sshd = await startSshd({
          directory: world.scratch(),
          address: "127.0.0.1",
          port: await findFreePort(["127.0.0.1"]),
          authorizedKeys: [readFileSync(`${world.key("id")}.pub`, "utf8").trim()],
          prefix: ["unshare", "--mount", "/bin/bash", "-c", mounts, "bash"],
        });
      });
      afterAll(async () => {
        await world.close();
        await sshd.stop();
        rmSync(findRules(), { force: true });
        await account.remove();
      });

      async function logIn(user = account.name) {
        const config = ["Host node", "  HostName 127.0.0.1", `  Port ${sshd.port}`, `  User ${user}`];
        const answer = () => ({ kind: "secret", secret: password, keep: false }) as const;
        const reached = world.reach(transport, config, { answer });
        await reached.node.ready();
        return reached;
      }

      /** A script that hangs with a child and an orphan, none of which obeys SIGTERM. */
      function makeHanging() {
        const file = join(world.scratch(), "pids");
        execFileSync("install", ["-m", "666", "/dev/null", file]);
        const listPids = (): string[] => readFileSync(file, "utf8").split("\n").slice(0, -1);
        onTestFinished(() =>
          listPids()
            .filter(isAlive)
            .forEach((pid) => process.kill(Number(pid), "SIGKILL")),
        );
        const parent = `trap '' TERM; echo $$ >>${file}; sleep 300 & echo $! >>${file}`;
        return {
          command: (runAs?: string): Command => ({
            argv: ["/bin/sh", "-c", `${parent}; (sleep 300 & echo $! >>${file}); wait`],
            ...(runAs !== undefined && { runAs }),
          }),
          read: `${parent}; echo $PPID >>${file}; wait`,
          waitForStart: () => expect.poll(() => listPids().length, { timeout: 30_000 }).toBe(3),
          expectEnded: () =>
            expect.poll(() => listPids().map(isAlive), { timeout: 30_000 }).toEqual([false, false, false]),
        };
      }

      it("ends a command with its children, as the login, through sudo and from root", async () => {
        const [own, root] = [await logIn(), await logIn("root")];
        const runs = [[own], [own, "root"], [own, "daemon"], [root, "daemon"]] as const;
        await Promise.all(
          runs.map(async ([{ node }, runAs]) => {
            const hanging = makeHanging();
            expect((await node.run(hanging.command(runAs), limits)).ending).toEqual({ kind: "timed-out" });
            await hanging.expectEnded();
          }),
        );
      });

      it("runs root's commands as an account that has no login shell", async () => {
        const { node } = await logIn("root");
        const command: Command = {
          argv: ["/bin/sh", "-c", 'id -un; echo "$1"; cat; exit 3', "sh", "it's -l"],
          stdin: "input",
          runAs: "daemon",
        };
        const [output, ending] = ["daemon\nit's -l\ninput", { kind: "exited", code: 3 }];
        expect(node.shown(command)).toMatch(shell === "/bin/busybox" ? /^su / : /^runuser /);
        expect(await node.run(command, patient)).toMatchObject({ stdout: output, ending });
        const id = `test-${randomUUID()}`;
        onTestFinished(() => rmSync(`/var/lib/evenkeel/${id}`, { recursive: true, force: true }));
        expect(await node.runDurably(id, command, patient)).toMatchObject({ output, ending });
        const target = { kind: "socket", path: world.echo.path, relay: { runAs: "daemon", locate: "echo /" } } as const;
        chmodSync(target.path, 0o666);
        expect(await isEchoed(node, target, Buffer.from("relayed"))).toBe(true);
      });

      it("ends the scripts of persistent shells with their children", async () => {
        const { node } = await logIn();
        await node.read(":", { ...patient, runAs: "root" });
        const [own, asRoot, repeated] = [makeHanging(), makeHanging(), makeHanging()];
        await Promise.all([
          expect(getErrorKind(node.read(own.read, limits))).resolves.toBe("deadline"),
          expect(getErrorKind(node.read(asRoot.read, { ...limits, runAs: "root" }))).resolves.toBe("deadline"),
          getErrorKind(node.run(repeated.command(), { ...limits, isRepeated: true })),
        ]);
        await Promise.all([own, asRoot, repeated].map(({ expectEnded }) => expectEnded()));
        expect((await node.read("echo next", { ...patient, runAs: "root" })).stdout).toBe("next\n");
      });

      it("ends them although Evenkeel has gone", async () => {
        const { node, access } = await logIn();
        const [command, script] = [makeHanging(), makeHanging()];
        const outcomes = [node.run(command.command("root"), limits), getErrorKind(node.read(script.read, patient))];
        await Promise.all([command.waitForStart(), script.waitForStart()]);
        await access.close();
        await Promise.all([...outcomes, command.expectEnded(), script.expectEnded()]);
      });

      it("ends a recovery's command that runs through sudo", async () => {
        const { node } = await logIn();
        const hanging = makeHanging();
        const state = await node.runDurably(`test-${randomUUID()}`, hanging.command("root"), limits);
        expect(state).toMatchObject({ kind: "done", by: "deadline" });
        await hanging.expectEnded();
      });

      it("passes on input and the exit code, and leaves no timer behind a command that ends in time", async () => {
        const { node, asked } = await logIn();
        const command: Command = { argv: ["/bin/sh", "-c", "cat; exit 3"], stdin: "input", runAs: "root" };
        const long = { ...limits, deadlineMs: 987_000 };
        const ending = { kind: "exited", code: 3 };
        expect(await node.run(command, long)).toMatchObject({ stdout: "input", stderr: "", ending });
        expect(await node.runDurably(`test-${randomUUID()}`, command, long)).toMatchObject({ output: "input", ending });
        expect(asked).toHaveLength(1);
        const listProcesses = (): string => execFileSync("ps", ["-eo", "user:30,args"], { encoding: "utf8" });
        await expect.poll(listProcesses, { timeout: 20_000 }).not.toMatch(new RegExp(`^${account.name} +sleep`, "m"));
      });
    },
  );
}

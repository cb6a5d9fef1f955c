import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { chmodSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { readStartFailure } from "../../../main/engines/shared/control/start-failure";
import { verifyPlanCommandsOnHost } from "../../../main/engines/shared/control/verify";
import { createStartStepCommand, createStopStepCommand } from "../../../main/engines/shared/control/service";
import type { ServiceControl } from "../../../main/engines/shared/control/service-control";
import type { SshdProcess } from "../../../tools/lab/sshd";
import { canMakeAccounts, makeAccount, type TestAccount } from "./accounts";
import { isSshdMissing, createSshFixture, type SshFixture } from "./real-node";
import { knownPrograms } from "../../../tools/setup/all-engines";

const hasSudo = existsSync("/usr/bin/sudo") && canMakeAccounts;
const password = "correct horse";
const limits = { deadlineMs: 30_000, maxBytes: 64 << 10 };

describe.skipIf((isSshdMissing || !hasSudo) && process.env.CI !== "true")(
  "preflight checks for stopping and starting a service",
  () => {
    let ssh: SshFixture;
    let sshd: SshdProcess;
    let account: TestAccount;
    let rules: string;

    beforeAll(async () => {
      ssh = createSshFixture();
      chmodSync(ssh.directory, 0o755);
      sshd = await ssh.sshd();
      chmodSync(sshd.directory, 0o755);
      account = await makeAccount("/bin/bash", password);
      rules = `/etc/sudoers.d/evenkeel-test-${account.name}`;
    });
    afterEach(() => rmSync(rules, { force: true }));
    afterAll(async () => {
      await ssh.close();
      rmSync(`/dev/shm/evenkeel.${execFileSync("id", ["-u", account.name], { encoding: "utf8" }).trim()}`, {
        recursive: true,
        force: true,
      });
      await account.remove();
    });

    function allow(rule: string): void {
      const draft = join(ssh.directory, "sudoers");
      writeFileSync(draft, `${account.name} ${rule}\n`, { mode: 0o440 });
      execFileSync("install", ["-m", "440", draft, rules]);
    }

    function connect() {
      const reached = ssh.access(ssh.login(sshd.port, { user: account.name }), {
        kind: "secret",
        secret: password,
        keep: false,
      });
      return { asked: reached.asked, node: reached.access.node("node") };
    }

    const commands: ServiceControl = {
      kind: "commands",
      stop: "/usr/bin/true stop",
      start: "/usr/bin/true start",
      runAs: "root",
      found: null,
    };
    const describeServer = (argv: [string, ...string[]], rest = {}): ServiceControl => ({
      kind: "plain",
      argv,
      workingDirectory: account.home,
      environment: { PATH: "/usr/bin:/bin", JAVA_HOME: "/opt/my jdk" },
      ...rest,
    });

    it("refuse a stop if sudo would deny the matching start, even if sudo first requires a password", async () => {
      allow("ALL=(root) /usr/bin/true stop");
      const { node, asked } = connect();
      expect(
        await verifyPlanCommandsOnHost(node, knownPrograms, [createStopStepCommand(commands, "app", 0)]),
      ).toMatchObject([
        {
          code: "control/sudo-missing",
          facts: { sudoers: `${account.name} ALL=(root) NOPASSWD: /usr/bin/true start` },
        },
      ]);
      allow("ALL=(root) /usr/bin/true stop, /usr/bin/true start");
      expect(await verifyPlanCommandsOnHost(node, knownPrograms, [createStopStepCommand(commands, "app", 0)])).toEqual(
        [],
      );
      expect(asked).toEqual(["sudo-password"]);
    });

    it("print both sudoers lines for a login without any sudo rule", async () => {
      const [objection] = await verifyPlanCommandsOnHost(connect().node, knownPrograms, [
        createStopStepCommand(commands, "app", 0),
      ]);
      expect(String(objection.facts.sudoers).match(/true \w+$/gm)).toEqual(["true stop", "true start"]);
    });

    it.each([
      ["control/start-needs.program", ["no-such-server"], {}],
      ["control/start-needs.file", ["sleep", "./gone.conf"], {}],
      ["control/start-needs.directory", ["sleep"], { workingDirectory: "/root/closed" }],
      ["control/start-needs.unwritable", ["sleep"], { outputFile: "/etc/passwd" }],
      ["control/variables-withheld", ["sleep"], { withheld: ["KAFKA_OPTS"], required: ["KAFKA_OPTS"] }],
    ])("detect a missing prerequisite of the start: %s", async (code, argv, rest) => {
      const effect = createStartStepCommand(describeServer(argv, rest), account.name);
      expect(await verifyPlanCommandsOnHost(connect().node, knownPrograms, [effect])).toMatchObject([{ code }]);
    });

    it("never signal process 0", async () => {
      const effect = createStopStepCommand(describeServer(["sleep"]), account.name, 0);
      expect(await verifyPlanCommandsOnHost(connect().node, knownPrograms, [effect])).toMatchObject([
        { code: "control/pid-unknown" },
      ]);
    });

    it("a start that fails at once shows its output, and ran in the recorded directory and environment", async () => {
      const effect = createStartStepCommand(
        describeServer(["sh", "-c", 'echo "$PWD $JAVA_HOME ${TZ-unset}" >&2; exit 3']),
        account.name,
      );
      expect(await connect().node.runDurably(randomUUID(), effect.command, limits)).toMatchObject({
        ending: { code: 3 },
        output: `${account.home} /opt/my jdk unset\n`,
      });
    });

    it("a server that exits after its start returned is reported with its first output", async () => {
      const { node } = connect();
      const script = "echo starting; until [ -e go ]; do sleep 0.2; done; echo fatal; exit 1";
      const effect = createStartStepCommand(describeServer(["sh", "-c", script]), account.name);
      expect(await node.runDurably(randomUUID(), effect.command, limits)).toMatchObject({ ending: { code: 0 } });
      const whileRunning = await readStartFailure(node, effect, 0);
      writeFileSync(join(account.home, "go"), "");
      expect(whileRunning).toBeNull();
      await vi.waitFor(async () => expect(await readStartFailure(node, effect, 0)).toBe("starting\nfatal\n"), 20_000);
    });
  },
);

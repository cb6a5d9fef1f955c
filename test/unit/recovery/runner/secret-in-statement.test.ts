import { expect, it } from "vitest";
import { systemClock } from "../../../../main/base/clock";
import { ServiceProtocolError } from "../../../../main/remote/probe/wire-error";
import { createRecoveryStepExecutor } from "../../../../main/recovery/runner/execute/perform";
import { SshError } from "../../../../main/remote/ssh/ssh-error";
import type { UntypedValue } from "../../../support/field-cases";

const secret = String.raw`it's a \ $& key`;
const effect: UntypedValue = {
  kind: "mysql",
  login: { user: "root", target: { kind: "tcp", host: "127.0.0.1", port: 3306 } },
  prelude: ["CHANGE MASTER TO MASTER_USER = 'who?', MASTER_PASSWORD /* read when sent */ = ?"],
  statement: "START SLAVE",
  secretInput: { node: "db2", call: { kind: "run", command: { argv: ["sed", "-n", "6p", "master.info"] } } },
};

/** A real server cannot be made to quote a valid statement in an error. */
async function perform(
  stdout: string,
  call: (sent: UntypedValue) => string,
  lease = () => Promise.resolve({ kind: "held" }),
) {
  const host = {
    node: "db1",
    by: () => host,
    shown: ({ argv }) => argv.join(" "),
    ready: () => Promise.resolve(),
    lease,
    run: () => Promise.resolve({ stdout, ending: { kind: "exited", code: 0 } }),
  };
  const wire = { call: (_access, sent) => Promise.resolve(sent).then(call) };
  const executor = createRecoveryStepExecutor({ access: { node: () => host }, wire, clock: systemClock });
  const shown = executor.show("db1", effect);
  expect(shown).toContain("[secret read from db2: sed -n 6p master.info]");
  return executor.perform("run.0", { node: "db1", reachedAs: "", shown, deadlineMs: 1_000 }, effect, "lease", Infinity);
}

it("puts the secret into the statement as a string literal", async () => {
  const outcome = await perform(`${secret}\n`, ({ prelude }) => prelude[0]);
  expect(outcome).toMatchObject({
    output: String.raw`CHANGE MASTER TO MASTER_USER = 'who?', MASTER_PASSWORD /* read when sent */ = 'it''s a \\ $& key'`,
  });
});

it.each([`You have an error in your SQL syntax near 's a \\\\ $& k' at line 1`, `String '${secret}' is too long`])(
  "keeps the secret out of the error %s",
  async (problem) => {
    const outcome = await perform(`${secret}\n`, () => {
      throw new ServiceProtocolError("statement-failed", { service: "MySQL", node: "db1", problem });
    });
    expect(outcome).toMatchObject({ kind: "answered", problem: { code: "wire/statement-failed" } });
    expect(JSON.stringify(outcome)).not.toContain("$&");
  },
);

it("sends nothing if the secret cannot be read", async () => {
  expect(await perform("", () => "sent")).toMatchObject({ kind: "not-sent", reason: { code: "probe/secret-missing" } });
});

it.each([
  [1, "answered"],
  [2, "not-sent"],
])("after %d timeouts of the lease's renewal, the statement is %s", async (timeoutCount, kind) => {
  let count = 0;
  const lease = () => {
    if ((count += 1) <= timeoutCount) return Promise.reject(new SshError("deadline", "db1", { deadlineMs: 10_000 }));
    return Promise.resolve({ kind: "held" });
  };
  expect(await perform(`${secret}\n`, () => "", lease)).toMatchObject({ kind });
});

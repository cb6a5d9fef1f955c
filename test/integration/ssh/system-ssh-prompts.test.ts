import { describe, expect, it } from "vitest";
import type { ResolvedLogin } from "../../../main/remote/ssh/config/resolved-login";
import { parseSshPrompt } from "../../../main/remote/ssh/system/system-ssh-prompt";
import { buildLoopbackLogin } from "./fake-user";

const bastion = buildLoopbackLogin(22, { host: "bastion", hostName: "bastion.example", user: "jo@corp" });
const db = buildLoopbackLogin(22, { host: "DB-1", hostName: "db-1.example", user: "root", jumps: [bastion] });
const parsePrompt = (prompt: string, login: ResolvedLogin = db): unknown => parseSshPrompt(prompt, 0, login, 0).asked;
const passwordOf = (node: string, user: string): unknown => ({ kind: "password", node, user, attempt: 1 });

describe("a password prompt from the system ssh", () => {
  it("is attributed to the named host, even if ssh reformats or truncates the name", () => {
    expect(parsePrompt("root@db-1.example's password: ")).toEqual(passwordOf("DB-1", "root"));
    expect(parsePrompt("root@db-1's password: ")).toEqual(passwordOf("DB-1", "root"));
    expect(parsePrompt("(root@db-1.example) Password: ")).toEqual(passwordOf("DB-1", "root"));
    expect(parsePrompt("jo@corp@bastion.example's password: ")).toEqual(passwordOf("bastion", "jo@corp"));
    const user = "administrator.of.databases@corp.example";
    expect(parsePrompt(`${user.slice(0, 30)}@db-1.example's password: `, { ...db, user })).toEqual(
      passwordOf("DB-1", user),
    );
  });

  it("is shown verbatim and attributed to no host if it names no host on the route", () => {
    const buildVerbatimPrompt = (title: string, text: string): unknown => ({
      kind: "prompts",
      node: "DB-1",
      title,
      instruction: "",
      prompts: [{ text, echo: false }],
    });
    expect(parsePrompt("ops@inner's password: ")).toEqual(buildVerbatimPrompt("", "ops@inner's password: "));
    expect(parsePrompt("ops@db-1.example's password: ")).toEqual(
      buildVerbatimPrompt("", "ops@db-1.example's password: "),
    );
    expect(parsePrompt("(ops@inner) Password: ")).toEqual(buildVerbatimPrompt("ops@inner", "Password: "));
  });

  it("is attributed to the target if only ssh can determine the host name and user", () => {
    const at = { file: "/etc/ssh/ssh_config", line: 1, hasOtherAuthMethods: false };
    for (const keyword of ["CanonicalizeHostname", "Match exec"] as const) {
      const login = { ...db, needsSystemSsh: { kind: "setting", keyword, ...at } as const };
      expect(parsePrompt("dba@db-1.corp.example's password: ", login)).toEqual(passwordOf("DB-1", "dba"));
    }
  });
});

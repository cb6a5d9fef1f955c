import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { clusterRecipes } from "../lab/clusters/recipes";
import { describeMissingPrerequisite } from "../lab/embedded/embedded-cluster";
import { checkKeyringRequirements } from "../lab/keyring";
import { getSshdPath } from "../lab/sshd";
import { checkLabRequirements } from "../lab/lab-requirements";
import { electronProgram } from "./electron-runtime.mjs";
import { SetupError } from "./failure.mjs";
import { describeMissingLibraries } from "./open-window.mjs";
import { useUnpackedTools } from "./unpacked-tools.mjs";

/** A category of tests that this machine cannot run, with the reason. */
export interface SkippedTests {
  readonly what: string;
  readonly why: string;
}

type Requirement = readonly [tests: string, whyNot: string | null];

/** Lists the tests that this machine will skip, for printing before a run. In CI these tests fail instead. */
export function listSkippedTests(isLabOnly: boolean): readonly SkippedTests[] {
  const isRoot = process.getuid?.() === 0;
  const labProblem = checkLabRequirements();
  const lab: readonly Requirement[] =
    labProblem === null
      ? clusterRecipes.map(({ name }) => [`lab scenarios on the cluster "${name}"`, checkLabRequirements(name)])
      : [["lab scenarios, and every engine in the app", labProblem]];
  const others: readonly Requirement[] = [
    ["the main job on a real PostgreSQL cluster", describeMissingPrerequisite()],
    ["logins, keys, host keys and links on a real sshd", getSshdPath() === null ? "no OpenSSH sshd" : null],
    ["logins by password, login shells, sudo, the installed package", isRoot ? null : "only root may make accounts"],
    ["saved secrets on a desktop with a keyring", checkKeyringRequirements()],
    ["calls to a real Redis", checkProgramInstalled("redis-server")],
    ["inventories as Ansible reads them", checkProgramInstalled("ansible-inventory")],
    ["logins by Kerberos", checkProgramInstalled("krb5kdc")],
  ];
  return [...lab, ...(isLabOnly ? [] : others)].flatMap(([what, why]) => (why === null ? [] : [{ what, why }]));
}

/** Returns null if the app can open a window on a real or virtual display, or else the reason why it cannot. */
export function checkWindowRequirements(): string | null {
  useUnpackedTools();
  if (process.platform === "linux" && (process.env.DISPLAY ?? "") === "" && checkProgramInstalled("Xvfb") !== null)
    return "there is no display and no Xvfb; use a desktop, or install Xvfb";
  try {
    return describeMissingLibraries(electronProgram());
  } catch (error) {
    if (error instanceof SetupError) return error.message;
    throw error;
  }
}

export function checkProgramInstalled(program: string): string | null {
  const directories = [...(process.env.PATH ?? "").split(delimiter), "/usr/sbin"];
  return directories.some((directory) => existsSync(join(directory, program))) ? null : `no ${program}`;
}

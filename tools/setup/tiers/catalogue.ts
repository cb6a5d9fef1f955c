// Lists every test outside `npm test`, with what the selection needs to know about it.
import { findLabFiles, findLabSpecs, findMachineFiles, listWithHelpers, readWithHelpers } from "../test-files";
import { findArea } from "./areas";
import { estimateDuration, type FileDuration } from "./durations";
import { listScenarios } from "./list-scenarios";
import { getMatrixFolder } from "./matrix-parts";
import { isJvmTestFile, type LabScenario } from "./scenario";

export type SuiteName = "servers" | "app" | "app-lab" | "lab" | "heavy-lab";

/** A scenario under test/live, or a whole file of another suite, in which case the title is empty. */
export interface SelectableTest extends LabScenario, FileDuration {
  readonly suite: SuiteName;
  readonly area: string;
  /** The test file and the helpers that it imports. */
  readonly sources: readonly string[];
  /** Whether the later scenarios of the file use the cluster that this one discovers. */
  readonly opensCluster: boolean;
}

export function needsLab({ suite }: Pick<SelectableTest, "suite">): boolean {
  return suite !== "servers" && suite !== "app";
}

/** Loading every lab file takes half a minute, so a run of a few files says which it wants. */
export type FileFilter = (file: string) => boolean;

const isOutsideMatrix: FileFilter = (file) => getMatrixFolder(file) === null;

export async function listSelectableTests(
  engines: readonly string[],
  isWanted = isOutsideMatrix,
): Promise<readonly SelectableTest[]> {
  const listed = await listScenarios(findLabFiles().filter(isWanted));
  const scenarios = listed.filter(({ tags }) => !tags.includes("recording"));
  const describeFile = (file: string, suite: SuiteName): readonly SelectableTest[] => {
    const source = readWithHelpers(file);
    const isLive = file.startsWith("test/live/");
    const tests = isLive ? scenarios.filter((one) => one.file === file) : [{ file, title: "", fullName: "", tags: [] }];
    const sharesCluster = isLive && /\bbeforeAll\(/.test(source);
    const common = { suite, sources: listWithHelpers(file), ...estimateDuration(file, source, sharesCluster) };
    return tests.map((test, index) => ({
      ...test,
      ...common,
      area: findArea(test, sharesCluster ? tests : [], engines),
      // These files discover their cluster in a hook.
      opensCluster: sharesCluster && index === 0 && !file.includes("/fail-every-step/"),
    }));
  };
  return [
    ...[...new Set(scenarios.map(({ file }) => file))].flatMap((file) =>
      describeFile(file, isJvmTestFile(file) ? "heavy-lab" : "lab"),
    ),
    ...findLabSpecs()
      .filter(isWanted)
      .flatMap((file) => describeFile(file, "app-lab")),
    ...findMachineFiles()
      .filter(isWanted)
      .flatMap((file) => describeFile(file, file.endsWith(".spec.ts") ? "app" : "servers")),
  ];
}

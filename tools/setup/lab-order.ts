import { BaseSequencer, type TestSpecification } from "vitest/node";
import { readWithHelpers } from "./test-files";

/** Starts the largest scenario files first, so that no long one is left running alone at the end. */
export class LargestFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isScenario = ({ moduleId }: TestSpecification): boolean => moduleId.includes("/test/live/");
    const size = ({ moduleId }: TestSpecification): number => readWithHelpers(moduleId).length;
    const sorted = await super.sort(files);
    return [
      ...sorted.filter((file) => !isScenario(file)),
      ...sorted.filter(isScenario).toSorted((one, other) => size(other) - size(one)),
    ];
  }
}

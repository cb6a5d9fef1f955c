import { describe, expect, it } from "vitest";
import {
  formatServerListsForComparison,
  parseServerLines,
} from "../../../../main/engines/zookeeper/reading/server-lines";
import { readResponse } from "../../../../tools/record/case";

describe("server weights in an ensemble with hierarchical quorums", () => {
  const recorded = (probe: string): string => readResponse("zookeeper", "weights", "z1", probe);
  const compared = (configuration: string): readonly string[] =>
    formatServerListsForComparison(
      [recorded("conf"), configuration].map((text) => ({
        servers: parseServerLines(text),
        isComplete: true,
        version: null,
      })),
    );

  it("default to one if the configuration omits them, as on the running server", () => {
    const [running, file] = compared(recorded("disk").replace(/^weight\.\d+=1\n/gm, ""));
    expect(file).toBe(running);
  });

  it("are absent for an observer", () => {
    const observed = recorded("disk")
      .replace(/^(server\.3=.*):participant/m, "$1:observer")
      .replace(/^weight\.3=1\n/m, "")
      .replace("group.1=1:2:3", "group.1=1:2");
    expect(parseServerLines(observed).map(({ group, weight }) => [group, weight])).toEqual([
      [1, 3],
      [1, 1],
      [null, null],
    ]);
  });

  it("are detected when they differ", () => {
    const [running, file] = compared(recorded("disk").replace("weight.1=3\n", ""));
    expect(file).not.toBe(running);
  });
});

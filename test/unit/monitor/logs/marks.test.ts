import { describe, expect, it } from "vitest";
import { findLogMark } from "../../../../contract/logic/log-entries";
import { findEngineById } from "../../../../main/engines/registry";
import { engines } from "../../../../tools/setup/all-engines";

const getMarks = (id) => findEngineById(id).open(({ health }) => health.logs?.marks);

describe.each(engines.map(({ id }) => id).filter(getMarks))("the log of %s", (id) => {
  const marks = getMarks(id);

  it("shows where a process starts", () => expect(marks.map(({ mark }) => mark)).toContain("start"));

  it("marks each sample as declared, in a file and in the journal", () => {
    for (const { mark, pattern, sample } of marks) {
      expect(sample).toMatch(pattern);
      const lines = sample.split("\n");
      const found = [lines[0], `server[7]: ${lines[0]}`].map((text) => findLogMark(text, marks, () => lines));
      expect(found).toEqual([mark, mark]);
    }
  });
});

it("does not take a metastore's rejected database login for an error of one of its clients", () => {
  const line = "java.sql.SQLException: Access denied for user 'hive'@'hv1' (using password: YES)";
  expect(findLogMark(line, getMarks("mysql"))).toBe("connection");
  expect(findLogMark(line, getMarks("hive"))).toBeUndefined();
});

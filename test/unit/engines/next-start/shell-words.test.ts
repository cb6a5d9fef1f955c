import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import {
  evaluateTest,
  expandWord,
  matchPattern,
  unknownText,
} from "../../../../main/engines/shared/start/next-start/shell-words";

const variables = { DIR: "/pg/data", EMPTY: "", WORDS: "a b" };

function createScope(args = ["one", "two"]) {
  const values = new Map(Object.entries(variables));
  return {
    args,
    get: (name) => values.get(name) ?? unknownText,
    set: (name, value) => values.set(name, value),
    testFile: () => null,
  };
}

/** Returns the lines that each script prints. */
function runInBash(scripts) {
  const program = scripts.map((script) => `(${script}); echo ---`).join("\n");
  const output = execFileSync("bash", ["-c", program, "bash", "one", "two"], {
    env: { ...process.env, ...variables },
    encoding: "utf8",
  });
  return output
    .split("---\n")
    .slice(0, -1)
    .map((lines) => lines.split("\n").slice(0, -1));
}

it("expands words as bash does", () => {
  const words = [
    ...[
      "$WORDS",
      '"$WORDS"',
      "$EMPTY",
      '""',
      String.raw`"a\b\$"`,
      String.raw`a\ b\c`,
      "'$DIR'",
      '"$@"',
      "$*",
      "$@",
      "$#",
      "$2",
      "x$3",
    ],
    ...[
      "${DIR:0:1}",
      "${DIR[0]}",
      "${DIR:+set}",
      "x${EMPTY:+set}",
      "${EMPTY:-other}",
      "${DIR:-other}",
      "${EMPTY:=new}$EMPTY",
    ],
    ...["${DIR#/pg}", "${DIR#/x}", "${DIR%data}", "${DIR%x}", "$(dirname $DIR)", "$(dirname file)"],
  ];
  const expected = runInBash(words.map((word) => `for field in ${word}; do printf '%s\\n' "$field"; done`));
  expect(words.map((word) => [word, expandWord(word, createScope())])).toEqual(
    words.map((word, at) => [word, expected[at]]),
  );
});

it.each([
  "${OTHER:-x}",
  "${!DIR}",
  "${DIR:1}",
  "${DIR%/*}",
  "${DIR#$OTHER}",
  "$(dirname $DIR | rev)",
  "$(date)",
  "$(command ls)",
  "$#",
  "$3",
])("does not guess %s", (word) => expect(expandWord(word, createScope([unknownText]))).toEqual([unknownText]));

it.each(["$(which etcd)", "$(command -v etcd)"])("takes %s for the program", (word) => {
  expect(expandWord(word, createScope())).toEqual(["etcd"]);
});

it("evaluates tests as bash does", () => {
  const tests = [
    "a",
    "",
    "-n a",
    "-z a",
    "! a",
    "a = a",
    "a != a",
    "a = b -o b = b",
    "a = a -a a = b",
    "a = b || b = b",
    "a = a && a = b",
  ];
  const expected = runInBash(
    tests.map((test) => `${/[|&]/.test(test) ? `[[ ${test} ]]` : `[ ${test} ]`} && echo true`),
  );
  expect(tests.map((test) => [test, evaluateTest(test.split(" "), createScope())])).toEqual(
    tests.map((test, at) => [test, expected[at].length > 0]),
  );
});

it.each([[["(", "a", "-o", "b", ")"]], [["-n", "a", "b"]], [["1", "-lt", "2"]], [["-n", unknownText]], [["-t", "0"]]])(
  "does not decide the test %j",
  (words) => {
    expect(evaluateTest(words, createScope())).toBeNull();
  },
);

it("matches unknown text only with a star", () => {
  expect(["*", "a*"].map((pattern) => matchPattern(unknownText, pattern))).toEqual([true, null]);
});

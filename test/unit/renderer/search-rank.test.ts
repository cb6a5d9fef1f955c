import { expect, it } from "vitest";
import { rankResults } from "../../../renderer/search/rank";

const hit = (label, about = "", keywords = "") => ({ label, about, keywords });
const groups = [
  {
    title: "do",
    hits: [hit("Rebalance", "Not now: add a master to the cluster"), hit("End session 381…", "", "kill")],
  },
  {
    title: "go",
    hits: [hit("sessions", "r5 is not running."), hit("r50"), hit("r5"), hit("Jobs of batch", "", "killed")],
  },
  { title: "tasks", hits: [hit("Add a cluster…")] },
];
const find = (text) => rankResults(text, groups).flatMap(({ hits }) => hits.map(({ label }) => label));

it.each([
  ["add a cluster", ["Add a cluster…", "Rebalance"]],
  ["R5 ", ["r5", "r50", "sessions"]],
  ["kill", ["End session 381…", "Jobs of batch"]],
  ["logs", []],
])("a search for %j lists only matches, the exact one first", (text, labels) => expect(find(text)).toEqual(labels));

it("keeps the order while nothing is typed", () => {
  expect(find("")).toEqual(groups.flatMap(({ hits }) => hits.map(({ label }) => label)));
});

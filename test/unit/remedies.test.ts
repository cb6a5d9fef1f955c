import { expect, it } from "vitest";
import { catalogues } from "../../main/catalogue";
import "../../tools/setup/all-engines";

it("gives a command wherever a remedy names a part of the window", () => {
  const namesWindow = /[A-Z]\w+ (?:tab|page)\b|(?:in|under) (?:App s|S)ettings/;
  const remedies = Object.entries(catalogues.en).filter(
    ([code, text]) => code.endsWith(".remedy") && namesWindow.test(text),
  );
  expect(remedies).not.toEqual([]);
  expect(remedies.filter(([, text]) => !text.includes("evenkeel "))).toEqual([]);
});

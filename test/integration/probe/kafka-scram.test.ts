import { expect, it } from "vitest";
import { createScramClient } from "../../../main/remote/probe/wire/kafka/scram";

// The example exchange from RFC 7677, section 3.
const nonce = "rOprNGfwEbeRWgbNEkqO";
const joint = `${nonce}%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0`;
const serverFirst = `r=${joint},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`;

it("reproduces the RFC 7677 example and verifies the server's signature", async () => {
  const login = createScramClient("sha256", "user", "pencil", nonce);
  expect(login.first).toBe(`n,,n=user,r=${nonce}`);
  expect(await login.reply(serverFirst)).toBe(`c=biws,r=${joint},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`);
  expect(login.isProven("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=")).toBe(true);
  expect(login.isProven("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95HA=")).toBe(false);
});

it("rejects a reply with a foreign nonce, and an iteration count that is unsafely low or excessively high", async () => {
  const reply = (text: string): Promise<string> => createScramClient("sha256", "user", "pencil", nonce).reply(text);
  await expect(reply(serverFirst.replace(nonce, "another"))).rejects.toThrow("another login");
  await expect(reply(`r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`)).rejects.toThrow("another login");
  await expect(reply(serverFirst.replace("4096", "1"))).rejects.toThrow("1 rounds");
  await expect(reply(serverFirst.replace("4096", "99999999"))).rejects.toThrow("rounds");
});

it("does not normalize the password, like Kafka, so full-width and ASCII letters differ", async () => {
  const proof = (password: string): Promise<string> =>
    createScramClient("sha256", "user", password, nonce).reply(serverFirst);
  expect(await proof("ｐencil")).not.toBe(await proof("pencil"));
});

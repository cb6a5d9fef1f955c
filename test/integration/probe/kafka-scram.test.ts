import { expect, it } from "vitest";
import { createScramClient } from "../../../main/probe/wire/kafka/scram";

// The exchange that RFC 7677, section 3, prints.
const nonce = "rOprNGfwEbeRWgbNEkqO";
const joint = `${nonce}%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0`;
const serverFirst = `r=${joint},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`;

it("logs in as RFC 7677 prints it, and holds the server to its proof", async () => {
  const login = createScramClient("sha256", "user", "pencil", nonce);
  expect(login.first).toBe(`n,,n=user,r=${nonce}`);
  expect(await login.reply(serverFirst)).toBe(`c=biws,r=${joint},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`);
  expect(login.isProven("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=")).toBe(true);
  expect(login.isProven("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95HA=")).toBe(false);
});

it("refuses an answer to another login, and a cost that gives the password away or keeps it busy", async () => {
  const reply = (text: string): Promise<string> => createScramClient("sha256", "user", "pencil", nonce).reply(text);
  await expect(reply(serverFirst.replace(nonce, "another"))).rejects.toThrow("another login");
  await expect(reply(`r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`)).rejects.toThrow("another login");
  await expect(reply(serverFirst.replace("4096", "1"))).rejects.toThrow("1 rounds");
  await expect(reply(serverFirst.replace("4096", "99999999"))).rejects.toThrow("rounds");
});

it("takes a password as it was typed, as Kafka does: a full-width letter is not the narrow one", async () => {
  const proof = (password: string): Promise<string> => createScramClient("sha256", "user", password, nonce).reply(serverFirst);
  expect(await proof("ｐencil")).not.toBe(await proof("pencil"));
});

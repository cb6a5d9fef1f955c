import type { Locator, Page } from "@playwright/test";

/** Finds the cards of the servers that have a role in the topology on Health. */
export function findServers(page: Page, role: string): Locator {
  const cards = page.getByRole("region", { name: "Topology" }).locator(".member");
  return cards.filter({ has: page.getByTitle(role, { exact: true }) });
}

import AxeBuilder from "@axe-core/playwright";
import type { Page } from "@playwright/test";

/**
 * Returns the accessibility violations that axe finds on the page. Waits for colour and dialog transitions first, so
 * that contrast is measured correctly.
 */
export async function findAccessibilityProblems(
  page: Page,
  without: readonly string[] = [],
): Promise<readonly string[]> {
  await waitForTransitions(page);
  const { violations } = await new AxeBuilder({ page })
    .setLegacyMode()
    .disableRules([...without])
    .analyze();
  return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html ?? ""}`);
}

export async function waitForTransitions(page: Page): Promise<void> {
  await page.evaluate(async () => {
    const moving = document.getAnimations().filter(({ effect }) => effect?.getTiming().iterations !== Infinity);
    // The promise `finished` can stay pending for an element that is not rendered, as in a closed section.
    while (moving.some(({ playState, effect }) => playState === "running" && effect.target.checkVisibility()))
      await new Promise((resolve) => setTimeout(resolve, 20));
  });
}

// Reduces parts of a page to values that survive a change of wording or layout.

/** @typedef {import("playwright-core").Page} Page */

/** The label of a card with a balance, such as "Ledger: balance is 95" or "Alice: balance $70". */
const CARD = /^(?:\w+ )?(\w+): balance (?:is )?([-−$]*\d+)/;

/**
 * A script's lines, without indentation or blank lines.
 * @param {string} script
 */
export function linesOf(script) {
  const lines = script.split("\n").map((line) => line.trim());
  return lines.filter(Boolean);
}

/** @param {string} text */
export const numberIn = (text, pattern = /(\d+)/) => Number(pattern.exec(text)?.[1]);

/** @param {Page} page */
export async function headingOf(page) {
  const text = await page.getByRole("heading", { level: 1 }).innerText();
  return text.replace(/\s+/g, " ");
}

/**
 * The balance on each card of the diagram, and whether the diagram reports a violation.
 * @param {Page} page
 */
export async function outcomeOf(page) {
  const cards = page.getByLabel(CARD);
  const labels = await cards.evaluateAll((all) => all.map((card) => card.getAttribute("aria-label")));
  const balances = labels.map((label) => {
    const [, name, amount] = CARD.exec(label);
    return [name.toLowerCase(), Number(amount.replace("$", "").replace("−", "-"))];
  });
  return {
    balances: Object.fromEntries(balances),
    isViolated: (await page.locator("[data-testid=stake][data-tone=harm]").count()) > 0,
  };
}

// How fast the search is in a browser: opens /break on FENCEPOST_URL, searches with every
// rule on, and prints what the page says as one line of JSON. CHROMIUM is the browser.
import { chromium } from "playwright-core";

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: [
    "--no-sandbox",
    "--disable-gpu",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
  ],
});
try {
  const page = await browser.newPage();
  await page.goto(`${process.env.FENCEPOST_URL}/break?rules=repaired`);
  await page.getByTestId("search").click();
  const line = page.getByText(/states in [\d.]+ s in your browser/);
  await line.waitFor({ timeout: 300_000 });
  const [, states, seconds] = /([\d,]+) states in ([\d.]+) s/.exec(await line.innerText());
  console.log(JSON.stringify({ n_states: Number(states.replaceAll(",", "")), seconds: Number(seconds) }));
} finally {
  await browser.close();
}

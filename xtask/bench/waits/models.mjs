// A model whose length can be chosen. It is not one of the sandbox's examples.

/** A usual model, and one that is ten times as long. */
export const MODEL_LINES = [25, 250];

/**
 * Two clients sell from one stock, under a fenced lease. Its rule holds, so a search visits every state.
 * A longer model has more helpers, and one more request for every 45 lines.
 * @param {number} nLines
 * @param {number} stock
 */
export function selling(nLines, stock) {
  const helpers = Array.from(
    { length: Math.floor((nLines - 20) / 5) },
    (_, n) => `function atLeast${n}(stock: number) {\n  const least = ${-n};\n  return Math.max(least, stock);\n}\n\n`,
  );
  const reads = "    await item.read({ token });\n".repeat(Math.floor(nLines / 45));
  return `import { clients, lease, row, rule } from "fencepost";
const lock = lease();
const item = row({ stock: ${stock}, sold: 0 });

${helpers.join("")}async function sell() {
  const token = await lock.acquire(30_000);
  try {
    await item.claim(token);
${reads}    const { stock, sold } = await item.read({ token });
    if (atLeast${helpers.length - 1}(stock) > 0) {
      await item.write({ stock: stock - 1, sold: sold + 1 }, { token });
    }
  } finally {
    await lock.release(token);
  }
}

clients({ A: sell, B: sell });
rule("Every item is counted", () => item.stock + item.sold === ${stock});`;
}

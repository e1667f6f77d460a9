// Chooses budgets that fit Cloudflare's free plan, and states them in learners and visitors.

import { refuse } from "../refuse.mjs";

/** @typedef {Pick<import("./settings.mjs").Changes, "budget" | "guestBudget">} Budgets */

const FREE_QUOTA = 100_000;
/** Below the quota, because existing labs keep running after the budget is reached. The Worker has the same default. */
export const DAILY_BUDGET = 80_000;
const GUEST_BUDGET = 30_000;

// Rows written, which run out first. See "Free-plan quota" in docs/performance.md.
/** The one-hour path, missing each goal once. */
const ROWS_PER_LEARNER = 1250;
/** A two-minute visit to the home page. */
const ROWS_PER_VISITOR = 431;

/**
 * Fills in the budgets that no flag has set or removed.
 *
 * @param {Budgets} given
 * @param {boolean} isPublic
 * @returns {Budgets}
 */
export function chooseBudgets({ budget, guestBudget }, isPublic) {
  if (budget === undefined && Number(guestBudget) >= DAILY_BUDGET) {
    refuse(
      `The guest budget, ${guestBudget}, must be below the default daily budget, ${DAILY_BUDGET}. ` +
        "Lower --guest-budget or add a higher --budget.",
    );
  }
  // Guests get the same share of a smaller budget.
  const scale = Math.min(1, Number(budget ?? DAILY_BUDGET) / DAILY_BUDGET);
  return {
    budget: budget === undefined ? String(DAILY_BUDGET) : budget,
    guestBudget: isPublic && guestBudget === undefined ? String(Math.ceil(GUEST_BUDGET * scale)) : guestBudget,
  };
}

/** @param {Budgets} budgets */
export function describeBudgets({ budget, guestBudget }) {
  const learners = estimate((Number(budget) - Number(guestBudget ?? 0)) / ROWS_PER_LEARNER, "invited learner");
  const visitors = estimate(Number(guestBudget) / ROWS_PER_VISITOR, "visitor");
  const lines = [
    budget ? `The budget covers ${learners} a day on the one-hour path.` : "Invited learners have no daily budget.",
    guestBudget && `The guest budget covers ${visitors} a day, for two minutes each on the home page.`,
    (budget || guestBudget) && "Beyond a budget, new labs are simulated in the browser until 00:00 UTC.",
    Number(budget ?? guestBudget) > FREE_QUOTA && `The free plan's quota of ${FREE_QUOTA} would run out first.`,
  ];
  return lines.filter(Boolean).join("\n");
}

/**
 * @param {number} count
 * @param {string} noun
 */
function estimate(count, noun) {
  if (count < 1) return `less than one ${noun}`;
  const rounded = Math.floor(count).toLocaleString("en-US", { maximumSignificantDigits: 2 });
  return `about ${rounded} ${noun}${count < 2 ? "" : "s"}`;
}

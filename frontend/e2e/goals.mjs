// A miss and a win for each goal that a spec or the cost measurement plays.

import assert from "node:assert/strict";

/** @typedef {import("./pages.mjs").LessonPage} LessonPage */

const [A, B, PAUSE, APP, ALL] = ["(Step|Resume) A", "Step B", "Pause A", "Step App", "Deliver all"];
/** @param {string} message */
const deliver = (message) => `Deliver: .*${message}`;

/**
 * The start of each button's name, by the goal's ID. The deliveries are not in the script's order.
 * @type {Record<string, { miss?: string[], win: string[] }>}
 */
export const GOALS = {
  "lose-deposit": { miss: [A, PAUSE, B, B, B, A, A], win: [A, A, PAUSE, B, B, B, A] },
  "beat-fence": { miss: [A, A, PAUSE, B, B, B, A], win: [A, A, PAUSE, B, B, A, B] },
  "pay-twice": { miss: [A, A, A, "Drop the next request", A], win: [A, A, A, "Drop the next response", A] },
  "charge-twice": { miss: [A, A, A, A, A], win: [A, A, "Drop A's response", A, B, B, B] },
  "outwait-key": { miss: [A, "Drop A's response", A, A, A], win: [A, "Drop A's response", "Wait three days", A, A] },
  "lose-transfer": { miss: [APP, "Crash Alice", APP], win: ["Crash Bob", APP, APP] },
  "phase-one": {
    miss: [APP, "Drop: .*to Bob", ALL, "Wait"],
    win: [APP, ...["to Bob", "from Bob", "to Alice", "from Alice"].map(deliver)],
  },
  "split-accounts": {
    miss: ["Crash the coordinator before it asks Bob", "Restart Coordinator"],
    win: ["Crash the coordinator before it tells Bob", "Restart Coordinator"],
  },
  "phase-two": { win: ["Crash Bob", ALL, "Restart Bob", "Wait", ALL] },
  "freeze-money": { miss: ["Crash.*after voting"], win: ["Crash.*after logging"] },
  "cut-cycle": { miss: ["Cut the tool"], win: ["Cut the lock"] },
  "freeze-all": { miss: ["Crash Dave"], win: ["Crash coordinator 3"] },
  "lose-write": { miss: ["Crash.*after it responds"], win: ["Crash.*after add"] },
  "lose-view": { miss: ["Crash it during"], win: ["Send a view during"] },
  "split-wallet": { win: ["Deploy to B", "Deposit .* through A", "Deposit .* through B"] },
  "move-wallet": { miss: ["Seal", "Deposit"], win: ["Seal", "Open", "Deposit"] },
  "cancel-order": { miss: ["Pause A before it charges", A], win: ["Pause A before it reads", B, A] },
  "reverse-commit": { miss: ["Drop Bob's", APP], win: ["Drop the next", "Drop Bob's", APP] },
  "free-parcel": { miss: ["Pause A before it reads"], win: ["Pause A before it charges"] },
  "serve-rush": { win: ["More shops", "More shops", "More counters"] },
};

/**
 * @param {LessonPage} lesson
 * @param {string[]} moves
 */
export async function play(lesson, moves) {
  for (const move of moves) {
    await lesson.page
      .getByRole("main")
      .getByRole("button", { name: new RegExp(`^${move}`) })
      .press("Enter");
    await lesson.settled();
  }
}

/**
 * Plays a lesson to its end on live labs, with one miss before each win. Fails if a run leaves the script.
 * @param {LessonPage} lesson
 * @param {string} slug
 * @returns {Promise<string[]>} The IDs of the goals that were won.
 */
export async function playLesson(lesson, slug) {
  const { page } = lesson;
  /** @type {{ id: string, title: string }[]} */
  const goals = (await (await page.request.get(`/lessons/${slug}.json`)).json()).goals ?? [];
  const won = [];
  await lesson.open(slug);
  while (!(await lesson.debrief.isVisible())) {
    const isOpen = (await lesson.isAsked()) || (await lesson.offersScript());
    await (isOpen ? lesson.advance() : lesson.goOn());
    const title = (await lesson.heading()).replace(/\s+/g, " ");
    const goal = goals.find((it) => it.title === title);
    if (goal) {
      const { miss, win } = GOALS[goal.id];
      await play(lesson, miss ? [...miss, "Try again", ...win] : win);
      await lesson.goal.getByText("You did it").waitFor();
      assert.match(await lesson.badge.innerText(), /LIVE/, title);
      won.push(goal.id);
    }
    assert.deepEqual(await page.getByTestId(/^(trouble|off-script)$/).allInnerTexts(), [], title);
  }
  return won;
}

// Lessons as the server publishes them. Tests find steps here by ID, so that they survive an edit.

import assert from "node:assert/strict";

import { baseURL } from "./pages.mjs";

/**
 * @typedef {object} Question
 * @property {string} id
 * @property {string} html
 * @property {string[]} answers The text of each answer.
 * @property {string} right
 * @property {string} wrong The first wrong answer.
 *
 * @typedef {object} Step
 * @property {string} slug
 * @property {string} variant
 * @property {string} id
 * @property {string} title
 * @property {string} caption
 * @property {number} position Its place in its variant, from 1. Rooms and saved runs use this.
 * @property {number} number What the learner sees. Part 2 continues the count of Part 1.
 * @property {number} total The number of steps that the learner sees.
 * @property {string} label For example, "Step 4 of 6".
 * @property {string} link
 * @property {Question} [question]
 * @property {{ task: string, hint: ?string }} [goal] Set if the learner plays the step.
 * @property {Step} [previous]
 */

const ENTITIES = { "&lt;": "<", "&gt;": ">", "&quot;": '"', "&#39;": "'", "&amp;": "&" };
export const textOf = (html) => html.replace(/<[^>]*>/g, "").replace(/&[#\w]+;/g, (entity) => ENTITIES[entity]);

/** Only the script says which of a step's questions a variant asks. */
function questionOf(script, { predictions }, variant) {
  const lines = [...script.matchAll(/^\s*(?:\[(.+?)\]\s*)?predict (\S+)/gm)];
  const asked = lines.filter(([, only]) => !only || only.split("|").includes(variant)).map(([, , id]) => id);
  const found = predictions.find(({ id }) => asked.includes(id));
  if (!found) return undefined;
  const answers = found.options.map((option) => textOf(option.text_html));
  const [right, wrong] = [true, false].map((is) => answers[found.options.findIndex((option) => option.right === is)]);
  return { id: found.id, html: found.question_html, answers, right, wrong };
}

/** Replaces each goal's steps with one step, like `merge_focus` in lessons/src/lesson/goal.rs. */
function mergeGoals(steps, goals) {
  return steps.flatMap((focus) => {
    const goal = goals.find((it) => it.variant === focus.variant && it.steps.includes(focus.step));
    if (!goal) return focus;
    return focus.step === goal.steps[0] ? { variant: goal.variant, step: goal.id, caption: goal.caption, goal } : [];
  });
}

/** Also leaves out the skipped steps, like `adapt_for_learner`. */
function adaptForLearner({ focus, goals = [], skipped = [], then }) {
  const steps = mergeGoals(focus, goals);
  let from = then?.from;
  for (const { variant, step } of skipped) {
    const index = steps.findIndex((it) => it.variant === variant && it.step === step);
    if (variant === then?.variant && step === from) from = steps[index + 1].step;
    else steps.splice(index, 1);
  }
  return { shown: steps, from };
}

/** A lesson as a learner plays it, in which each goal is one step. */
export const publishedLesson = (slug) => fetchLesson(slug, adaptForLearner);

/** A lesson as a room, a talk and the prerendered page show it, with every scripted step. */
export const roomLesson = (slug) => fetchLesson(slug, ({ focus, then }) => ({ shown: focus, from: then?.from }));

async function fetchLesson(slug, adapt) {
  const json = await (await fetch(`${baseURL}/lessons/${slug}.json`)).json();
  const { shown, from } = adapt(json);
  const focusOf = (variant) => shown.filter((step) => step.variant === variant);
  const [partOne, partTwo] = [json.focus[0].variant, json.then?.variant];
  // Part 2 fast-forwards through the steps before `then.from`.
  const nShared = focusOf(partTwo).findIndex(({ step, goal }) => (goal?.steps ?? [step]).includes(from));
  const offset = partTwo ? focusOf(partOne).length - nShared : 0;

  /** @returns {Step[]} */
  function steps(variant = partOne) {
    const total = partTwo && [partOne, partTwo].includes(variant) ? offset + focusOf(partTwo).length : undefined;
    const all = [];
    for (const [index, { step: id, caption = "", goal }] of focusOf(variant).entries()) {
      const text = goal ?? json.steps.find((step) => step.id === id);
      const inPartTwo = index >= nShared ? index + 1 + offset : Math.min(index + 1, focusOf(partOne).length);
      const number = variant === partTwo ? inPartTwo : index + 1;
      const counts = { position: index + 1, number, total: total ?? focusOf(variant).length };
      all.push({
        slug,
        variant,
        id,
        title: text.title,
        caption: caption.replaceAll("`", ""),
        ...counts,
        label: `Step ${number} of ${counts.total}`,
        link: `/lessons/${slug}?rules=${variant}&step=${id}`,
        question: goal ? undefined : questionOf(json.script, text, variant),
        goal,
        previous: all.at(-1),
      });
    }
    return all;
  }

  return {
    json,
    slug,
    steps,
    /** The questions that some variant asks. The others are retired. */
    asked: json.steps
      .flatMap((step) => step.predictions)
      .filter(({ id }) => new RegExp(`predict ${id}(\\s|$)`).test(json.script)),
    first: steps()[0],
    last: steps(partTwo).at(-1),
    /** Finds a step of a variant, by default of Part 1. */
    step: (id, variant) => steps(variant).find((step) => step.id === id) ?? assert.fail(`${slug} has no step ${id}`),
  };
}

/** "The paused holder", which most tests of the page's mechanics use. */
export const HOLDER = await publishedLesson("the-paused-holder");
/** Its goal: A's stale write overwrites B's deposit. */
export const LOST_DEPOSIT = HOLDER.step("lose-deposit");
/** The last step of Part 2, where A starts over because the fence has rejected that write. */
export const RETRIED_WRITE = HOLDER.step("retries", "strict");

export const ROOM_HOLDER = await roomLesson(HOLDER.slug);
/** A room's first vote: A resumes and sends a stale write to a ledger with no fence. */
export const STALE_WRITE = ROOM_HOLDER.step("wakes");

/** "The fencepost" has no goal, so tests of a learner's predictions use it. */
export const FENCEPOST = await publishedLesson("the-fencepost");
/** A question about a stale write, which the fence accepts. The previous step has no question. */
export const PREDICTED_WRITE = FENCEPOST.step("gap");
/** "The lease" starts with three steps that have neither a goal nor a question. */
export const LEASE = await publishedLesson("the-lease");
export const DOUBLE_REFUND = (await publishedLesson("lost-replies")).step("pay-twice");
/** The suggested edit that repairs the first lesson's function. */
export const FENCING_FIX = "Number each grant";

// Shows saved progress in the lists of lessons and challenges, and turns "Start the course" into "Continue".

import { find } from "./dom.js";
import { load } from "./storage.js";

/** @typedef {Map<string, {step: number, of: number, isDone: boolean}>} Progress By slug. `of` is the takeaways. */
/** @typedef {Map<string, string | null>} Sequence Each lesson's part 2 variant, by slug. */

export function trackProgress() {
  const { dataset } = find(".site-header", HTMLElement);
  /** @type {Sequence} */
  const sequence = new Map(JSON.parse(dataset.sequence ?? "[]"));
  /** @type {string[][]} */
  const tracks = JSON.parse(dataset.tracks ?? "[]");
  const render = () => {
    const progress = loadProgress(sequence);
    renderLists(progress);
    renderTracks(progress, tracks);
    renderChallenges(progress);
    renderContinue(progress, sequence, JSON.parse(dataset.path ?? "[]"), tracks);
  };
  render();
  addEventListener("pageshow", render);
  addEventListener("storage", render);
  document.getElementById("lesson-list")?.addEventListener("beforetoggle", render);
}

/** @param {Sequence} sequence */
function loadProgress(sequence) {
  /** @type {Progress} */
  const progress = new Map();
  for (const [name, saved] of Object.entries(load("progress") ?? {})) {
    // Former slugs had a numeric prefix (lessons/src/former_names.rs).
    const slug = name.replace(/^\d+-/, "");
    // A lesson can gain a Part 2 after the learner has finished it, so the finished variants decide.
    const [partTwo, finished] = [sequence.get(slug), load(`finished.${slug}`) ?? load(`finished.${name}`)];
    const lacksPartTwo = partTwo && Array.isArray(finished) && !finished.includes(partTwo);
    if (saved?.step > (progress.get(slug)?.step ?? 0)) {
      progress.set(slug, { ...saved, isDone: saved.step >= saved.of && !lacksPartTwo });
    }
  }
  return progress;
}

/** @param {Progress} progress */
function renderLists(progress) {
  for (const row of document.querySelectorAll("[data-lesson]")) {
    const saved = progress.get(row.getAttribute("data-lesson") ?? "");
    if (!saved) continue;
    const { step, of, isDone } = saved;
    const position = step < of ? `step ${step} of ${of - 1}` : "Part 2 to go";
    const note = find(".entry-note", HTMLElement, row);
    note.textContent = isDone ? "done" : position;
    note.dataset.progress = isDone ? "done" : "started";
    note.style.setProperty("--progress", step < of || isDone ? `${(100 * step) / of}%` : "50%");
  }
}

/**
 * Points each started track's button at its first unfinished lesson.
 * @param {Progress} progress
 * @param {string[][]} tracks The slugs of each track.
 */
function renderTracks(progress, tracks) {
  for (const [index, slugs] of tracks.entries()) {
    const link = document.querySelector(`[data-track="${index}"]`);
    if (!link || !slugs.some((slug) => progress.has(slug))) continue;
    const next = slugs.find((slug) => !progress.get(slug)?.isDone);
    link.textContent = next ? "Continue this track" : "Review this track";
    link.setAttribute("href", `/lessons/${next ?? slugs[0]}`);
    link.classList.toggle("primary", Boolean(next));
  }
}

/**
 * A challenge has two steps: break it, and fix it.
 * @param {Progress} progress
 */
function renderChallenges(progress) {
  const rows = document.querySelectorAll("[data-challenge]");
  if (rows.length === 0) return;
  let [nFixed, nShortest] = [0, 0];
  for (const row of rows) {
    const slug = row.getAttribute("data-challenge") ?? "";
    const [saved, best] = [progress.get(slug), load(`best.${slug}`)?.length];
    if (!saved) continue;
    const note = find(".challenge-progress", HTMLElement, row);
    note.textContent = saved.isDone ? "✓ Fixed" : "Not fixed yet";
    note.dataset.progress = saved.isDone ? "done" : "started";
    if (best) find(".challenge-best", HTMLElement, row).textContent = `Your best: ${best} ·`;
    nFixed += Number(saved.isDone);
    nShortest += Number(String(best) === row.getAttribute("data-fewest"));
  }
  const next = [...rows]
    .map((row) => row.getAttribute("data-challenge") ?? "")
    .find((slug) => !progress.get(slug)?.isDone);
  const link = find("#next-challenge", HTMLAnchorElement);
  link.hidden = !next;
  if (next && nFixed > 0) Object.assign(link, { href: `/challenges/${next}`, textContent: "Play the next challenge" });
  find("#ending", HTMLElement).hidden = nFixed < rows.length;
  find("#ending-score", HTMLElement).textContent = `You found a shortest attack in ${nShortest} of ${rows.length}.`;
}

/**
 * Links to the lesson that the learner is taking, an unfinished one in its track or on the path, or the results.
 * @param {Progress} progress
 * @param {Sequence} sequence
 * @param {string[]} path The slugs of the one-hour path.
 * @param {string[][]} tracks The slugs of each track.
 */
function renderContinue(progress, sequence, path, tracks) {
  const link = document.getElementById("continue");
  if (!link || ![...sequence.keys()].some((slug) => progress.has(slug))) return;
  const last = load("last-lesson");
  const track = tracks.find((slugs) => slugs.includes(last)) ?? [];
  const next = [last, ...track, ...path].find((slug) => sequence.has(slug) && !progress.get(slug)?.isDone);
  link.textContent = next ? "Continue" : "Your results";
  link.setAttribute("href", next ? `/lessons/${next}` : "/progress");
}

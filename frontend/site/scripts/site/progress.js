// Shows saved progress in lesson lists, and turns "Start the course" into "Continue".

import { find } from "./dom.js";
import { load, save } from "./storage.js";

/** @typedef {Map<string, {step: number, of: number}>} Progress By slug. The last step is the debrief. */
/** @typedef {Map<string, string | null>} Sequence Slugs in course order, with each part 2 variant. */

export function trackProgress() {
  /** @type {Sequence} */
  const sequence = new Map(JSON.parse(find(".site-header", HTMLElement).dataset.sequence ?? "[]"));
  const render = () => {
    const progress = loadProgress();
    renderLists(progress);
    renderContinue(progress, sequence);
  };
  const visit = () => {
    const slug = location.pathname.replace("/lessons/", "");
    if (sequence.has(slug)) save("last-lesson", slug);
    render();
  };
  visit();
  addEventListener("pageshow", visit);
  addEventListener("storage", render);
  document.getElementById("lesson-list")?.addEventListener("beforetoggle", render);
}

function loadProgress() {
  /** @type {Progress} */
  const progress = new Map();
  for (const [name, saved] of Object.entries(load("progress") ?? {})) {
    // Former slugs had a numeric prefix (lessons/src/former_names.rs).
    const slug = name.replace(/^\d+-/, "");
    if (saved?.step > (progress.get(slug)?.step ?? 0)) progress.set(slug, saved);
  }
  return progress;
}

/** @param {Progress} progress */
function renderLists(progress) {
  for (const row of document.querySelectorAll("[data-lesson]")) {
    const saved = progress.get(row.getAttribute("data-lesson") ?? "");
    if (!saved) continue;
    const isDone = saved.step >= saved.of;
    const note = find(".entry-note", HTMLElement, row);
    note.textContent = isDone ? "done" : `step ${saved.step} of ${saved.of - 1}`;
    note.dataset.progress = isDone ? "done" : "started";
    note.style.setProperty("--progress", `${(100 * saved.step) / saved.of}%`);
  }
}

/**
 * Links to the first unfinished lesson, counting from the one that was open last.
 * @param {Progress} progress
 * @param {Sequence} sequence
 */
function renderContinue(progress, sequence) {
  const link = document.getElementById("continue");
  const slugs = [...sequence.keys()];
  const furthest = slugs.findLastIndex((slug) => progress.has(slug));
  if (!link || furthest < 0) return;
  const last = slugs.indexOf(load("last-lesson"));
  const next = [...slugs.slice(last < 0 ? furthest : last), ...slugs].find((slug) => {
    const saved = progress.get(slug);
    const [partTwo, finished] = [sequence.get(slug), load(`finished.${slug}`)];
    const lacksPartTwo = partTwo && Array.isArray(finished) && !finished.includes(partTwo);
    return !saved || saved.step < saved.of || lacksPartTwo;
  });
  link.textContent = next ? "Continue" : "Review";
  link.setAttribute("href", next ? `/lessons/${next}` : "/#course");
}

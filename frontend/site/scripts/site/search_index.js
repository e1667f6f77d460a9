// Queries the Pagefind index that xtask/src/build/search.mjs writes. Nothing loads until first use.

/** @typedef {{url: string, title: string, excerpt: string, weighted_locations: {balanced_score: number}[]}} Section */
/** @typedef {{url: string, excerpt: string, meta: {title: string, kind: string}, sub_results: Section[]}} Page */
/** @typedef {{id: string, data(): Promise<Page>}} Result */
/** @typedef {{search(query: string | null, options?: {filters: object}): Promise<{results: Result[]}>}} Pagefind */
/** @typedef {{url: string, title: string, context: string, excerptHtml: string}} Match */

/** @type {Promise<Pagefind> | undefined} */
let pagefind;
let attempts = 0;

async function loadPagefind() {
  // Browsers cache a failed import, so each attempt needs its own URL.
  const url = `/pagefind/pagefind.js?attempt=${attempts++}`;
  const { createInstance } = await import(url);
  const instance = createInstance({
    basePath: "/pagefind/",
    baseUrl: "/",
    noWorker: true,
    excerptLength: 24,
    excerptEllipsis: "…",
  });
  await instance.init();
  return instance;
}

/**
 * @param {string} query
 * @param {number} limit
 * @returns {Promise<{total: number, matches: Match[]}>}
 */
export async function search(query, limit) {
  try {
    pagefind ??= loadPagefind();
    const index = await pagefind;
    const { results } = await index.search(query);
    // Pagefind reports an index chunk that failed to load as having no matches.
    if (results.length === 0 && !navigator.onLine) throw new Error("The browser is offline.");
    const term = query.replaceAll('"', "").toLowerCase();
    const ranked = await exactFirst(index, term, results);
    const pages = await Promise.all(ranked.slice(0, limit).map((result) => result.data()));
    const isTitle = (/** @type {Page} */ page) => Number(page.meta.title.toLowerCase() === term);
    return { total: results.length, matches: pages.toSorted((a, b) => isTitle(b) - isTitle(a)).map(bestMatch) };
  } catch (error) {
    // A new release renames the index files, so the next search starts from scratch.
    pagefind = undefined;
    throw error;
  }
}

/**
 * Pagefind ranks by frequency, so a page that often uses a term's words would outrank its definition.
 * This puts the term's own glossary entry or goal first, and then the entries and pages that have it as a phrase.
 * @param {Pagefind} index
 * @param {string} term
 * @param {Result[]} results
 */
async function exactFirst(index, term, results) {
  const phrase = `"${term}"`;
  const searches = [index.search(null, { filters: { term } })];
  if (term.includes(" ")) searches.push(index.search(phrase, { filters: { kind: "Glossary" } }), index.search(phrase));
  const tiers = (await Promise.all(searches)).map((found) => new Set(found.results.map(({ id }) => id)));
  const tier = (/** @type {Result} */ { id }) => [...tiers, new Set([id])].findIndex((ids) => ids.has(id));
  return results.toSorted((a, b) => tier(a) - tier(b));
}

/** @param {Section} section */
const score = (section) => section.weighted_locations.reduce((sum, word) => sum + word.balanced_score, 0);

/**
 * Links to the page's most relevant section.
 * @param {Page} page
 * @returns {Match}
 */
function bestMatch(page) {
  const { title, kind } = page.meta;
  const section = page.sub_results.toSorted((a, b) => score(b) - score(a)).at(0);
  if (!section || section.title === title)
    return { url: page.url, title, context: kind, excerptHtml: (section ?? page).excerpt };
  return { url: section.url, title, context: `${kind} · ${section.title}`, excerptHtml: section.excerpt };
}

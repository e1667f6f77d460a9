// `<talk-mirror>` shows a speaker window what the audience sees. It copies the page of the window that
// opened this one, so the two cannot disagree, and reveals its alert while that window is hidden.

const REFRESH_MS = 250;
const PAGE = ".lesson-page, .challenge-page";
const SCROLLERS = "main, .prose";

/**
 * The talk's window, unless it has been closed or shows another page.
 * @param {string | undefined} path
 * @returns {Window | undefined}
 */
function findTalk(path) {
  try {
    return !opener.closed && opener.location.pathname.toLowerCase() === path ? opener : undefined;
  } catch {
    // There is no opener, or it has another origin.
    return undefined;
  }
}

class Mirror extends HTMLElement {
  #frame = Object.assign(document.createElement("iframe"), { title: "The audience's screen", inert: true });
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #timer;

  connectedCallback() {
    if (!opener) return;
    // Without a doctype, the copy would be laid out in quirks mode.
    const sheets = [...document.querySelectorAll("link[rel=stylesheet], style")].map((sheet) => sheet.outerHTML);
    this.#frame.srcdoc = `<!doctype html><html lang="en" data-parked data-mirror>${sheets.join("")}<body>`;
    this.append(this.#frame);
    this.#timer = setInterval(() => this.#refresh(), REFRESH_MS);
  }

  disconnectedCallback() {
    clearInterval(this.#timer);
  }

  #refresh() {
    const talk = findTalk(this.dataset.path);
    const [page, body] = [talk?.document.querySelector(PAGE), this.#frame.contentDocument?.body];
    this.querySelector("[role=alert]")?.toggleAttribute("hidden", !talk?.document.hidden);
    if (!talk || !page || !body) return body?.replaceChildren();
    this.#fit(talk);
    body.parentElement?.setAttribute("data-theme", talk.document.documentElement.dataset.theme ?? "");
    if (!page.isEqualNode(body.firstChild)) body.replaceChildren(page.cloneNode(true));
    const copies = body.querySelectorAll(SCROLLERS);
    page.querySelectorAll(SCROLLERS).forEach((scroller, index) => {
      const copy = copies[index];
      copy.scrollTop = (scroller.scrollTop / scroller.scrollHeight) * copy.scrollHeight;
    });
  }

  /**
   * Lays the copy out at the size that presenting.js has scaled the talk from, and shrinks it to fit.
   * @param {Window} talk
   */
  #fit(talk) {
    const scale = Number(talk.document.documentElement.style.getPropertyValue("--window-scale")) || 1;
    const [width, height] = [talk.innerWidth / scale, talk.innerHeight / scale];
    this.style.setProperty("--ratio", String(width / height));
    this.#frame.style.cssText = `width: ${width}px; height: ${height}px; scale: ${this.clientWidth / width}`;
  }
}

customElements.define("talk-mirror", Mirror);

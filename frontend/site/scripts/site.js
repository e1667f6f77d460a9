// Runs on every page and needs no wasm: the header, and the controls in prerendered text.

import { enableClaimFilter } from "./site/claims.js";
import { enableCopyButtons } from "./site/copy.js";
import { revealCurrentEntry } from "./site/docs_menu.js";
import { guardDoubleClicks } from "./site/double_click.js";
import { enableExperiments } from "./site/experiments.js";
import { enableMenus, enableThemePicker } from "./site/header.js";
import { fillOrigin } from "./site/origin.js";
import { trackProgress } from "./site/progress.js";
import { enableSearch } from "./site/search.js";
import { guardSliders } from "./site/sliders.js";

guardDoubleClicks();
guardSliders();
enableMenus();
enableThemePicker();
enableSearch();
enableCopyButtons();
enableClaimFilter();
enableExperiments();
fillOrigin();
revealCurrentEntry();
trackProgress();

// Filters /claims by verdict.

export function enableClaimFilter() {
  const buttons = document.getElementById("verdict-filter")?.querySelectorAll("button") ?? [];
  for (const button of buttons) {
    button.addEventListener("click", () => {
      for (const other of buttons) other.ariaPressed = String(other === button);
      for (const claim of document.querySelectorAll(".claim[data-verdict]")) {
        claim.toggleAttribute("hidden", button.value !== "" && claim.getAttribute("data-verdict") !== button.value);
      }
    });
  }
}
